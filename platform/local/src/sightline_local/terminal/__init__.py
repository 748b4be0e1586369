"""Searches of the backend from the terminal."""
