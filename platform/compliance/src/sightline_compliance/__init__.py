"""Compliance by evidence: a control is satisfied because something was checked."""
