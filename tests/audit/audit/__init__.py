"""Tests of `sightline audit`."""
