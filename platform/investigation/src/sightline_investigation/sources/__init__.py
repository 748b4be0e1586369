"""Reads telemetry: a question in, a report out."""
