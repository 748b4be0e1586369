"""The commands of `sightline slsa`, one in each module."""
