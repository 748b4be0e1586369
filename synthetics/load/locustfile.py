"""The shop's load test for `locust -f`; `sightline load run` runs the same. See docs/synthetics/load-reference.md."""

from sightline_synthetics.load.locustfile import Customer

__all__ = ["Customer"]
