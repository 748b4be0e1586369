"""Monitors and SLOs for journeys and probes."""
