"""Datadog as code: queries, monitor and SLO semantics, plan and apply."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
