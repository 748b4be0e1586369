"""Runs a detector over logs: its state folder, the journal of feedback, and the delivery of what it finds."""
