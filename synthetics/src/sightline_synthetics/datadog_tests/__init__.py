"""Compiles journeys and probes to tests of Datadog Synthetics."""
