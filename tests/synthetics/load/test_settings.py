"""The settings of a load run."""

from sightline_synthetics.load import settings
from sightline_telemetry import traffic


def test_the_kinds_of_traffic_are_those_of_the_telemetry() -> None:
    """The settings list them again, to avoid importing the telemetry."""
    assert settings._TRAFFIC == traffic.KINDS
