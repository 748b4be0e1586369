"""The JSON format of all commands."""

from sightline_core.formats.report import Report
from sightline_core.json_output import dumps, envelope

NAME = "json"
QUIET = True


def render(report: Report) -> str:
    """Return the report as JSON."""
    return dumps(envelope(report.data, report.findings))
