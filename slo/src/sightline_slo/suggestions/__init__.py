"""Suggests SLOs from the trace metrics of services; `services.suggest` is the entry point."""
