"""Fixtures of the dashboards' tests."""

from pathlib import Path

import pytest

from sightline_datadog import session
from tests.datadog.remote import Remote


@pytest.fixture
def remote(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Remote:
    """Replace the API by one in memory."""
    made = Remote()
    monkeypatch.setattr(session, "ClientTransport", lambda *_, **__: made)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    return made
