"""Proposes the widgets of a service from what it sends. Unlike the rest of the package, this is not public."""
