"""A report as the JSON of the command and of the console."""

from dataclasses import asdict
from typing import Any

from sightline_investigation.model import Report
from sightline_investigation.output.changes import describe_change_event
from sightline_investigation.output.summary import summarize


def to_fields(report: Report) -> dict[str, Any]:
    """Return the fields of a report, with its `summary` and a `text` for each nearby change."""
    summary = summarize(report)
    nearby = [asdict(change) | {"text": describe_change_event(change)} for change in report.nearby_changes]
    return asdict(report) | {"summary": summary and asdict(summary), "nearby_changes": nearby}
