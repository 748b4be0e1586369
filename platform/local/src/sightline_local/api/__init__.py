"""Emulates the parts of Datadog's REST API that Sightline uses."""
