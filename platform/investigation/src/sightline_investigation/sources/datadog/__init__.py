"""Investigates with Datadog's API, which it only reads."""

from sightline_investigation.sources.datadog.investigation import investigate

__all__ = ["investigate"]
