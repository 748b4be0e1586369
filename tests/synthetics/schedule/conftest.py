from collections.abc import Iterator

import pytest

from tests.synthetics.schedule.world import World


@pytest.fixture
def world(database_url: str) -> Iterator[World]:
    made = World(database_url)
    yield made
    for link in made.links.values():
        link.close()
