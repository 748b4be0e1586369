"""Replays recorded requests to Datadog against the local backend."""
