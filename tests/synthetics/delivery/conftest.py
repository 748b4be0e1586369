"""A clock, an intake and the path of a spool."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.synthetics.delivery.kit import Clock, Intake, serve_intake


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def intake(clock: Clock) -> Iterator[Intake]:
    with serve_intake(clock) as running:
        yield running


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "spool.db"
