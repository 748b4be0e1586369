"""Drills: start a fault, and see whether the right monitors alert in time."""
