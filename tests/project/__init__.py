"""Tests of the commands for a whole project."""
