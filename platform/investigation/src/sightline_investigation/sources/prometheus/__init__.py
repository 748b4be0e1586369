"""What a project for Prometheus adds to its traces: SLOs, their counters, and the alerts of Alertmanager."""
