"""Checks rendered files as they are: by stock tools first, then by rules for what those miss."""
