"""Fixtures of the local backend's tests."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from sightline_local.store import Store
from tests.local.kit import Clock, Running, running


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def store(tmp_path: Path, clock: Clock) -> Iterator[Store]:
    opened = Store.open(tmp_path / "data", clock=clock)
    yield opened
    opened.close()


@pytest.fixture(scope="module")
def backend(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    with running(tmp_path_factory.mktemp("backend")) as found:
        yield found
