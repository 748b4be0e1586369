"""A backend with data for the console's tests, and a browser that reports what goes wrong in a page."""

from __future__ import annotations

import time
from contextlib import closing
from typing import TYPE_CHECKING

import pytest

from tests.console import hostile
from tests.console.backend import running
from tests.console.desk import Desk
from tests.console.world import World, build, keep_failing

if TYPE_CHECKING:
    from collections.abc import Iterator

    from playwright.sync_api import Browser


# About 300 s after its last span, the analysis finds that the shop is silent. A test must end well before that.
MAX_WORLD_AGE_S = 150


@pytest.fixture(scope="session")
def _worlds(tmp_path_factory):
    def generate():
        while True:
            with running(tmp_path_factory.mktemp("console") / "data") as backend:
                current = build(backend)
                hostile.build(backend)
                while time.time() - current.now < MAX_WORLD_AGE_S:
                    yield current

    with closing(generate()) as worlds:
        yield worlds


@pytest.fixture
def world(_worlds) -> World:
    """Tests share it while it is recent, so none can rely on what another one has sent."""
    return next(_worlds)


@pytest.fixture
def desk(chromium: Browser, world: World) -> Iterator[Desk]:
    keep_failing(world)
    made = Desk(chromium, world)
    yield made
    made.close()
    assert made.trouble == []
