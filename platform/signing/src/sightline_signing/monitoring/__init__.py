"""Monitors and SLOs of admission, for Datadog."""
