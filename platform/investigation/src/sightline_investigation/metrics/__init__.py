"""Finds changes in trace metrics, which count every request but do not say who made it. No I/O."""
