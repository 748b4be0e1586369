"""Anomaly detection in audit logs: events in, a few explained incidents out."""
