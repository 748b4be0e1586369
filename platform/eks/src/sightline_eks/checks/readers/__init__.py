"""Reads the files of a rendered environment, with the place of each value."""
