from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING

import pytest

from tests.synthetics.load.kit import Desk

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path


@pytest.fixture
def desk(tmp_path: Path) -> Iterator[Desk]:
    with closing(Desk(tmp_path)) as made:
        yield made
