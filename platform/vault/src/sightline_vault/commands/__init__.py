"""The sub-commands of `sightline vault`, one file each."""
