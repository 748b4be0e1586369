"""Invalid settings are reported at the start."""

from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_telemetry.settings import from_env


@pytest.mark.parametrize("text", ["", "soon", "nan", "inf", "0", "-1", "1e9"])
def test_an_invalid_interval_is_refused(text: str) -> None:
    """The variable and its value are in the error, not a traceback of `float`."""
    with pytest.raises(SightlineError) as caught:
        from_env("x", {"SIGHTLINE_METRICS_INTERVAL": text})
    assert caught.value.where == f"SIGHTLINE_METRICS_INTERVAL={text}"


def test_a_valid_interval_is_used() -> None:
    """Fractions of a second are allowed."""
    assert from_env("x", {"SIGHTLINE_METRICS_INTERVAL": "0.5"}).metrics_interval_s == 0.5


def test_an_unknown_mode_lists_the_valid_ones() -> None:
    """The error lists the modes."""
    with pytest.raises(SightlineError, match="unknown telemetry mode") as caught:
        from_env("x", {"SIGHTLINE_TELEMETRY": "otlp"})
    assert "otel" in caught.value.why


def test_the_traffic_key_is_read_from_its_file(tmp_path: Path) -> None:
    """As the service reads it."""
    (tmp_path / "key").write_text("hunter2\n")
    assert from_env("orders", {"SIGHTLINE_TRAFFIC_KEY_FILE": str(tmp_path / "key")}).traffic_key == "hunter2"
