"""The settings of a load run."""

from sightline_synthetics.load import settings
from sightline_synthetics.load.launcher import describe_target
from sightline_telemetry import traffic_tokens


def test_the_kinds_of_traffic_are_those_of_the_telemetry() -> None:
    """The settings list them again, to avoid importing the telemetry."""
    assert settings._TRAFFIC == traffic_tokens.KINDS


def test_a_password_that_begins_like_a_port_is_not_shown():
    assert describe_target("http://me:80# pw@shop") == "http://***@shop"
