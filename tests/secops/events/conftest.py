import pytest

from sightline_secops.events import reorder_buffer, stream


@pytest.fixture
def small_buffer(monkeypatch):
    """A reorder buffer of about 100 events, and batches of 40."""
    monkeypatch.setattr(reorder_buffer, "BUFFER_BYTES", 30_000)
    monkeypatch.setattr(stream, "_BATCH", 40)
