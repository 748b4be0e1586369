"""Reads audit logs from files, S3 and standard input, and gives events in order of time. See docs/secops/sources.md."""
