"""The checks of `sightline doctor`, which only read."""
