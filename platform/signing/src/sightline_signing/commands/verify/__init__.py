"""The commands of `sightline verify`, one in each module."""
