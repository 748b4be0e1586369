"""The command `sightline run`."""
