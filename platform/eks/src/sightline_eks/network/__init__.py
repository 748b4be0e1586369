"""Namespaces and network policies, derived from what the components declare."""
