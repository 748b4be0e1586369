"""Sigma rules, run on raw records or converted to Datadog's detection rules."""
