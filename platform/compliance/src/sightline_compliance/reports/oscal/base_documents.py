"""The documents that results refer to: catalogues, a profile, a system security plan and an assessment plan."""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from sightline_compliance.assessment.model import Assessment, Implemented, Status, Verdict
from sightline_compliance.reports.oscal import common
from sightline_compliance.reports.oscal.common import Json, escape, identify, list_properties, name_control, refer

if TYPE_CHECKING:
    from sightline_compliance.frameworks import Control, Framework

_UNKNOWN = "Not described here: this plan only says which controls apply, and which are implemented."
_STATES = {
    Implemented.YES: "implemented",
    Implemented.PARTLY: "partial",
    Implemented.PLANNED: "planned",
    Implemented.NOT_APPLICABLE: "not-applicable",
}
"""OSCAL has no `implementation-status` for "no" and "unknown" (https://pages.nist.gov/OSCAL-Reference/)."""


def name_catalogue(framework: Framework) -> str:
    """Return the path of a framework's catalogue."""
    return f"catalogs/{framework.id}/catalog.json"


def describe_catalogue(assessment: Assessment, framework: Framework) -> Json:
    """Return a framework's controls in our wording."""
    controls = [verdict.control for verdict in assessment.select(framework.id)]
    document = common.begin_document(assessment, framework.name)
    document["metadata"] |= {"title": escape(framework.name), "remarks": escape(framework.source)}
    groups = [
        {
            "id": name_control(f"{framework.id}:{group}"),
            "title": escape(title),
            "controls": [_describe_control(control) for control in controls if control.group == group],
        }
        for group, title in framework.groups.items()
    ]
    return document | {"groups": groups}


def describe_profile(assessment: Assessment) -> Json:
    """Return the selection of all controls of the frameworks in scope."""
    imports = [
        {"href": common.refer_in_workspace(name_catalogue(framework)), "include-all": {}}
        for framework in assessment.frameworks
    ]
    return common.begin_document(assessment, "Frameworks in scope") | {"imports": imports, "merge": {"as-is": True}}


def describe_security_plan(assessment: Assessment) -> Json:
    """Return the least that OSCAL requires of a system security plan, with the applicability of each control."""
    title, description = escape(assessment.system), escape(assessment.scope.description or assessment.system)
    status = {"state": "other", "remarks": _UNKNOWN}
    system = identify(assessment, "system")
    return common.begin_document(assessment, "System security plan") | {
        "import-profile": {"href": common.refer_in_workspace(common.PROFILE)},
        "system-characteristics": {
            "system-ids": [{"identifier-type": "http://ietf.org/rfc/rfc4122", "id": system}],
            "system-name": " ".join(assessment.system.split()),
            "description": description,
            "system-information": {"information-types": [{"title": "Not categorised", "description": _UNKNOWN}]},
            "status": status,
            "authorization-boundary": {"description": description},
        },
        "system-implementation": {
            "components": [
                {"uuid": system, "type": "this-system", "title": title, "description": description, "status": status}
            ]
        },
        "control-implementation": {
            "description": "Which controls apply, and why. Their status is in the assessment results.",
            "implemented-requirements": [
                _describe_requirement(assessment, verdict) for verdict in assessment.verdicts.values()
            ],
        },
    }


def describe_plan(assessment: Assessment) -> Json:
    """Return the assessment plan, with an activity for each check."""
    activities = [
        {
            "uuid": identify(assessment, "activity", name),
            "title": name,
            "description": escape(evidence.check.title),
            "props": [
                {"name": "method", "value": "TEST"},
                *list_properties(max_age_seconds=str(evidence.check.max_age)),
            ],
            "related-controls": select_controls(assessment.list_affected(name)),
        }
        for name, evidence in assessment.evidence.items()
        if assessment.list_affected(name)
    ]
    return common.begin_document(assessment, "Assessment plan") | {
        "import-ssp": {"href": refer(common.SECURITY_PLAN)},
        "local-definitions": {"activities": activities},
        "reviewed-controls": select_controls(assessment.verdicts),
    }


def select_controls(names: Iterable[str]) -> Json:
    """Return a selection of at least one control."""
    return {"control-selections": [{"include-controls": [{"control-id": name_control(name)} for name in names]}]}


def _describe_control(control: Control) -> Json:
    name = name_control(control.id)
    texts = [{"id": common.name_statement(control.id), "name": "statement", "prose": escape(control.title)}]
    if control.declare:
        texts.append({"id": f"{name}_gdn", "name": "guidance", "prose": escape(control.declare)})
    return {
        "id": name,
        "title": escape(control.title),
        "props": [{"name": "label", "value": control.number}],
        "parts": texts,
    }


def _describe_requirement(assessment: Assessment, verdict: Verdict) -> Json:
    excluded = verdict.status is Status.NOT_APPLICABLE
    component = {
        "component-uuid": identify(assessment, "system"),
        "uuid": identify(assessment, "implementation", verdict.control.id),
        "description": escape(verdict.plan.statement if verdict.plan else verdict.reason),
        "implementation-status": {"state": _STATES.get(verdict.implemented)},
    }
    return {
        "uuid": identify(assessment, "requirement", verdict.control.id),
        "control-id": name_control(verdict.control.id),
        "props": list_properties(applicable="no" if excluded else "yes", implemented=verdict.implemented),
        "by-components": [component],
        "remarks": escape(verdict.justification) if verdict.justification else None,
    }
