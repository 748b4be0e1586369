"""Runs drills on a sample shop of their own."""
