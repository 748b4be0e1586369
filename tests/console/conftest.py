"""A backend with data for the console's tests, and a browser that reports what goes wrong in a page."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, expect

from tests.console import hostile
from tests.console.backend import running_at_now
from tests.console.desk import DEADLINE_MS, Desk
from tests.console.world import World, build


@pytest.fixture(autouse=True)
def _patient_expect() -> Iterator[None]:
    """The option is global, and the tests of journeys in other folders rely on its default."""
    expect.set_options(timeout=DEADLINE_MS)
    yield
    expect.set_options(timeout=None)


@pytest.fixture(scope="package")
def world(tmp_path_factory) -> Iterator[World]:
    """Tests share it in any order: what one sends must neither be needed by another nor disturb it."""
    with running_at_now(tmp_path_factory.mktemp("console") / "data") as backend:
        made = build(backend)
        hostile.build(backend)
        yield made


@pytest.fixture
def desk(chromium: Browser, world: World) -> Iterator[Desk]:
    made = Desk(chromium, world)
    yield made
    made.close()
    assert made.trouble == []
