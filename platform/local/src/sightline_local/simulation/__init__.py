"""Evaluates monitors on a simulated clock, as if measured traffic went on. The store is not changed."""
