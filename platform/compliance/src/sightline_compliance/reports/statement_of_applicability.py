"""The Statement of Applicability of ISO/IEC 27001 (clause 6.1.3 d) as CSV."""

import csv
import io

from sightline_compliance.assessment.model import Assessment, Evidence, State, Status, Verdict, spell
from sightline_core.outputs.log import visible

_HEADER = (
    "Control",
    "Title",
    "Applicable",
    "Justification",
    "Status",
    "Reason",
    "Checks",
    "Declarations",
    "Remains for people",
    "Exceptions",
    "Implemented",
)
_FORMULA = tuple("=+-@\uff1d\uff0b\uff0d\uff20")
"""What spreadsheets take for the start of a formula, also in full width."""


def render_applicability(assessment: Assessment) -> str:
    """Return one row for each control of Annex A. The byte order mark makes Excel read it as UTF-8."""
    out = io.StringIO()
    writer = csv.writer(out, quoting=csv.QUOTE_ALL)
    writer.writerow(_HEADER)
    writer.writerows(map(_escape, _list_cells(verdict)) for verdict in assessment.select("iso27001"))
    return "\ufeff" + out.getvalue()


def _list_cells(verdict: Verdict) -> tuple[str, ...]:
    declarations = (f"{item.owner}, {item.date} to {item.expires}: {item.statement}" for item in verdict.declarations)
    plan = f"planned by {verdict.plan.owner}: {verdict.plan.statement}" if verdict.plan else ""
    return (
        verdict.control.number,
        verdict.control.title,
        "no" if verdict.status is Status.NOT_APPLICABLE else "yes",
        verdict.justification,
        spell(verdict.status),
        verdict.reason,
        " | ".join(map(_describe_check, verdict.evidence)),
        plan or " | ".join(declarations),
        "" if verdict.status is Status.NOT_APPLICABLE else verdict.remains,
        " | ".join(f"{item.check.id}: {risk}" for item in verdict.evidence for risk in item.exceptions),
        spell(verdict.implemented),
    )


def _describe_check(evidence: Evidence) -> str:
    notes = (
        evidence.check.plugin and f"plug-in {evidence.check.plugin}",
        evidence.detail if evidence.state in {State.SWITCHED_OFF, State.ABSENT} else "",
        str(evidence.track) if evidence.track.runs else "",
        evidence.file.path if evidence.file else "",
    )
    listed = ", ".join(filter(None, notes))
    return f"{evidence.check.id}: {spell(evidence.state)}" + (f" ({listed})" if listed else "")


def _escape(cell: str) -> str:
    # Where the separator is a semicolon, a spreadsheet begins a new cell after each.
    parts = visible(" ".join(cell.split())).split(";")
    return ";".join(f"'{part}" if part.lstrip(' "').startswith(_FORMULA) else part for part in parts)
