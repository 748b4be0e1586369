"""All files that an auditor gets."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_compliance.assessment.model import Assessment
from sightline_compliance.reports.html_report import render_page
from sightline_compliance.reports.json_report import describe_assessment
from sightline_compliance.reports.oscal.workspace import render_oscal
from sightline_compliance.reports.statement_of_applicability import render_applicability
from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_compliance.project_loader import TrustedKey


def render_bundle(assessment: Assessment, keys: Sequence[TrustedKey]) -> dict[str, str]:
    """Return the texts by path: the report, its data, and the signed files and public keys that it relies on."""
    files = {
        "report.html": render_page(assessment, keys),
        "status.json": dumps(envelope(describe_assessment(assessment, assessment.verdicts.values()))),
    }
    if assessment.select("iso27001"):
        files["statement-of-applicability.csv"] = render_applicability(assessment)
    files |= {f"oscal/{path}": text for path, text in render_oscal(assessment).items()}
    signed = filter(None, (assessment.record, *(evidence.file for evidence in assessment.evidence.values())))
    files |= {f"signed/{file.path}": file.content.decode() for file in signed}
    return files | {f"signed/{key.verifier.keyid[:16]}.pub": key.pem for key in keys}
