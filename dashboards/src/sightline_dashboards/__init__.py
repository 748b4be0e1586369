"""Dashboards as code."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
