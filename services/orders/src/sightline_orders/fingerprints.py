"""Fingerprints of checkout requests, which tell a repeated request from another one with the same idempotency key.

Card numbers are not stored, and a plain hash of one can be reversed by trying all numbers: hence a secret key.
"""

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy import bindparam, select, update

from sightline_orders.store import ORDER
from sightline_service.database import Database
from sightline_service.secret_key import load_secret_key, sign

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

BATCH_SIZE = 1000
_PREFIX = "g:"
"""Marks the fingerprints that are signed with a generated key."""


def prepare_fingerprints(settings: ServiceSettings, database: Database) -> Callable[[str], str]:
    """Return the function that fingerprints a request. With a generated key, first migrate the stored fingerprints."""
    secret = load_secret_key(settings)
    if settings.traffic_key:
        return partial(sign, secret)
    _migrate(database, secret)
    # Earlier versions stored `sign("", request)`. Signing that again lets it be migrated without the card number.
    return lambda request: _protect(secret, sign("", request))


def _protect(secret: str, fingerprint: str) -> str:
    return _PREFIX + sign(secret, fingerprint)[len(_PREFIX) :]  # the column has the length of a signature


def _migrate(database: Database, secret: str) -> None:
    """Sign the stored fingerprints. May be interrupted, and may run in several processes at the same time."""
    unprotected = select(ORDER.c.id, ORDER.c.fingerprint).where(~ORDER.c.fingerprint.startswith(_PREFIX))
    replace = update(ORDER).where(ORDER.c.id == bindparam("order_id"))
    last_id = ""
    while True:
        with database.write(traced=False) as connection:
            batch = unprotected.where(ORDER.c.id > last_id).order_by(ORDER.c.id).limit(BATCH_SIZE)
            rows = connection.execute(batch).all()
            if not rows:
                return
            values = [{"order_id": row.id, "fingerprint": _protect(secret, row.fingerprint)} for row in rows]
            connection.execute(replace, values)
        last_id = rows[-1].id
