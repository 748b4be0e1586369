"""Explains SLOs: error budget, alerts in plain words, detection and reset times."""
