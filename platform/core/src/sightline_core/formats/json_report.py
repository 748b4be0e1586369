"""The JSON format of all commands."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_core.formats.report import Report

NAME = "json"
QUIET = True


def render(report: Report) -> str:
    """Return the report as JSON."""
    return dumps(envelope(report.data, report.findings))
