"""What the OSCAL documents share: identifiers, metadata, properties and text."""

import re
import uuid
from typing import TYPE_CHECKING, Any

from trestle.oscal import OSCAL_VERSION

from sightline_core.identifiers import IDENTIFIER_BASE
from sightline_core.outputs.log import visible
from sightline_core.outputs.times import format_timestamp

if TYPE_CHECKING:
    from sightline_compliance.assessment.model import Assessment

Json = dict[str, Any]
NAMESPACE = f"{IDENTIFIER_BASE}/ns/oscal"
PROFILE = "profiles/sightline/profile.json"
SECURITY_PLAN = "system-security-plans/sightline/system-security-plan.json"
PLAN = "assessment-plans/sightline/assessment-plan.json"
RESULTS = "assessment-results/sightline/assessment-results.json"
POAM = "plan-of-action-and-milestones/sightline/plan-of-action-and-milestones.json"

_MARKUP = re.compile(r"[\\`*_\[\]<>~^{}|&]|^[#+-]")


def identify(assessment: Assessment, *names: str) -> str:
    """Return the UUID of something in a system; it is the same in every report."""
    named = uuid.uuid5(uuid.NAMESPACE_URL, "\n".join((NAMESPACE, assessment.system, *names)))
    # OSCAL allows versions 4 and 5, but trestle follows only links to version 4.
    return str(uuid.UUID(bytes=named.bytes, version=4))


def identify_revision(assessment: Assessment, name: str) -> str:
    """Return the UUID of something that changes with the evidence and the time, as OSCAL requires of documents."""
    digest = assessment.record.digest if assessment.record else ""
    reasons = (verdict.reason for verdict in assessment.verdicts.values())
    return identify(assessment, name, digest, format_timestamp(assessment.time), *reasons)


def begin_document(assessment: Assessment, title: str) -> Json:
    """Return the UUID and the metadata of a document."""
    metadata = {
        "title": escape(f"{title}: {assessment.system}"),
        "last-modified": assessment.time,
        "version": str(assessment.run.number if assessment.run else 0),
        "oscal-version": OSCAL_VERSION,
    }
    return {"uuid": identify_revision(assessment, title), "metadata": metadata}


def name_control(control: str) -> str:
    """Return the ID of a control or group as a token: `iso27001-a.8.13`."""
    return control.replace(":", "-").lower()


def name_statement(control: str) -> str:
    """Return the ID of a control's statement, which findings refer to."""
    return f"{name_control(control)}_smt"


def refer(path: str) -> str:
    """Return the address of a document, relative to any other."""
    return f"../../{path}"


def refer_in_workspace(path: str) -> str:
    """Return the address of a profile or catalogue. trestle would resolve a relative one from the working folder."""
    return f"trestle://{path}"


def list_properties(**values: str) -> list[Json]:
    """Return properties in our namespace."""
    return [
        {"ns": NAMESPACE, "name": name.replace("_", "-"), "value": visible(" ".join(value.split()))}
        for name, value in values.items()
    ]


def escape(text: str) -> str:
    """Return a text on one line, and escaped, because OSCAL's titles and descriptions are Markdown."""
    return _MARKUP.sub(r"\\\g<0>", visible(" ".join(text.split()))) or "none"


def drop_empty(value: Any) -> Any:
    """Return a value without empty lists and mappings, which OSCAL forbids, and without None."""
    if isinstance(value, list):
        return [drop_empty(item) for item in value]
    if isinstance(value, dict):
        pairs = ((key, drop_empty(item)) for key, item in value.items())
        return {key: item for key, item in pairs if item not in ([], {}, None) or key == "include-all"}
    return value
