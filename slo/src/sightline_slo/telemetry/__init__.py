"""Queries for SLIs that count the metrics of Sightline's telemetry, or Datadog's trace metrics."""
