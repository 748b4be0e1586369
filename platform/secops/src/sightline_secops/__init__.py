"""Anomaly detection in audit logs: events in, a few explained incidents out."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
