from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.orders.shop import Shop, open_shop


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Shop]:
    """The orders between their peers; what is left pending is settled only when a test says so."""
    monkeypatch.setattr("sightline_orders.settlement.EVERY_S", 3600.0)
    with open_shop(tmp_path) as opened:
        yield opened
