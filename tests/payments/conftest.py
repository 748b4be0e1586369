from collections.abc import Iterator
from pathlib import Path

import pytest

from sightline_payments.app import create
from tests.support.service import Service, running


@pytest.fixture
def payments(tmp_path: Path) -> Iterator[Service]:
    """The service on a SQLite file."""
    with running("payments", create, tmp_path) as service:
        yield service
