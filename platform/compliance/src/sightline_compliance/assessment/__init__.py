"""From verified evidence to the status of each control."""
