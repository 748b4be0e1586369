"""Tests of `sightline investigate --watch`."""
