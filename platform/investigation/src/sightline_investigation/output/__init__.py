"""Writes a report for terminals and as Markdown."""
