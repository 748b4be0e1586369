"""Probes: checks without a browser, declared in YAML."""
