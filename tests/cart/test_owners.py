"""The record of who owns a cart or a session."""

import pytest

from sightline_cart.app import create
from sightline_cart.store import Store
from sightline_service.database import Database
from tests.support.service import BAD_BODIES, require_problem, running

pytestmark = pytest.mark.slow


def test_the_first_owner_stays_until_released(carts):
    client = carts.service.client
    url = f"/owners/{carts.new()}"
    assert client.get(url).json == {"name": None}
    for name in ("user-17", "user-18"):
        assert client.post(url, json={"name": name}).status_code == 204
    assert client.get(url).json == {"name": "user-17"}
    assert client.delete(url).status_code == 204
    assert client.get(url).json == {"name": None}


@pytest.mark.parametrize("name", BAD_BODIES)
def test_a_bad_body_is_refused(carts, name):
    require_problem(carts.service.client.post("/owners/c1", **BAD_BODIES[name]))


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.costly)])
def test_a_database_without_owners_keeps_its_carts_and_then_its_owners(carts, tmp_path, request, kind):
    """The table is added at the start, and a restart keeps its rows."""
    url = f"sqlite:///{tmp_path}/cart.db"
    if kind == "postgres":
        url = request.getfixturevalue("postgres_url")
    database = Database(url)
    cart_id = Store(database).create()
    database.dispose()
    for name in ("user-17", "user-18"):
        with running("cart", create, tmp_path, peers={"catalog": carts.catalog.url}, database_url=url) as service:
            service.client.post(f"/owners/{cart_id}", json={"name": name})
            assert service.client.get(f"/owners/{cart_id}").json == {"name": "user-17"}
            assert service.client.get(f"/carts/{cart_id}").json["state"] == "open"
