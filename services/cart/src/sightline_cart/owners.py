"""Records which customer owns a cart or a session. It is here because the storefront's replicas share no database."""

from typing import TYPE_CHECKING

from flask import Blueprint
from flask.typing import ResponseReturnValue
from sqlalchemy import Column, MetaData, String, Table, delete, insert, select

from sightline_service import body

if TYPE_CHECKING:
    from sightline_service.database import Database

METADATA = MetaData()
OWNER = Table("owner", METADATA, Column("id", String(64), primary_key=True), Column("name", String(64), nullable=False))


def blueprint(database: Database) -> Blueprint:
    """Return the routes under /owners. The first owner of an ID stays until it is deleted."""
    database.prepare(METADATA)
    owners = Blueprint("owners", __name__, url_prefix="/owners")

    @owners.get("/<id:owned_id>")
    def show(owned_id: str) -> ResponseReturnValue:
        with database.read() as connection:
            return {"name": connection.execute(select(OWNER.c.name).where(OWNER.c.id == owned_id)).scalar()}

    @owners.post("/<id:owned_id>")
    def claim(owned_id: str) -> ResponseReturnValue:
        name = body.text(body.json_object("name"), "name", longest=64)
        with database.write() as connection:
            database.serialise(connection, owned_id)
            if connection.execute(select(OWNER).where(OWNER.c.id == owned_id)).first() is None:
                connection.execute(insert(OWNER).values(id=owned_id, name=name))
        return "", 204

    @owners.delete("/<id:owned_id>")
    def release(owned_id: str) -> ResponseReturnValue:
        with database.write() as connection:
            connection.execute(delete(OWNER).where(OWNER.c.id == owned_id))
        return "", 204

    return owners
