"""The commands of `sightline sign`, one in each module."""
