"""Finds the cause of an incident by comparing a window of telemetry with a baseline."""
