"""Tests of what `sightline signing render` writes."""
