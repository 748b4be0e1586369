"""Turns a fleet into files."""
