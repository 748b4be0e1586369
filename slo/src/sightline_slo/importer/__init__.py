"""Converts SLOs of Pyrra and Datadog to `sightline/v1` specs."""
