"""The commands of `sightline eks`, one in each module."""
