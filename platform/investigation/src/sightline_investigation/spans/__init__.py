"""Finds changes in spans and their logs, with DuckDB."""
