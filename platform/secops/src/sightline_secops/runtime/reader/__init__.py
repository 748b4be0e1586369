"""Reads the logs in a second process, while the first one detects."""
