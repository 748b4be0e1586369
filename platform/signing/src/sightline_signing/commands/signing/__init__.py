"""The commands of `sightline signing`, one in each module."""
