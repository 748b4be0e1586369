from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from tests.synthetics.schedule.world import World

if TYPE_CHECKING:
    from collections.abc import Iterator


@pytest.fixture
def world(database_url: str) -> Iterator[World]:
    made = World(database_url)
    yield made
    for link in made.links.values():
        link.close()
