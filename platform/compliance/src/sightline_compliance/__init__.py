"""Compliance by evidence: a control is satisfied because something was checked."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
