"""Verifies images and files against a policy."""
