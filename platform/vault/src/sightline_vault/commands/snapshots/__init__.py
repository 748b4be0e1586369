"""The sub-commands of `sightline vault snapshot`, one file each."""
