"""The assessment results and the plan of action and milestones."""

import hashlib
from collections.abc import Sequence
from datetime import UTC, datetime, time
from typing import TYPE_CHECKING

from sightline_compliance.assessment.model import (
    ADVERSE,
    PASSING,
    Assessment,
    Evidence,
    State,
    Status,
    Verdict,
    list_notices,
    spell,
)
from sightline_compliance.reports.oscal import common
from sightline_compliance.reports.oscal.base_documents import select_controls
from sightline_compliance.reports.oscal.common import Json, escape, identify, list_properties, refer

if TYPE_CHECKING:
    from sightline_compliance.evidence.model import Declared, SignedFile

_TO_DO = {
    Status.PARTLY_PROVEN: "Configure and run its other checks, prove what is only declared, or declare the rest.",
    Status.DECLARED: "Prove what is only declared, or let an owner declare the whole control.",
    Status.NO_EVIDENCE: "Configure and run its checks, or declare it.",
}
_RESULTS = (
    (
        "Checked",
        "What is open, and what signed evidence proves: the checked parts, not what remains for people.",
        False,
    ),
    ("Declared", "What rests on the project's own word. Do not add it to what is proven.", True),
)


def describe_results(assessment: Assessment) -> Json:
    """Return the results: one for checked and open controls, and another for the declared ones."""
    results: list[Json] = []
    files = []
    applicable = [verdict for verdict in assessment.verdicts.values() if verdict.status is not Status.NOT_APPLICABLE]
    for title, description, declared in _RESULTS:
        verdicts = [item for item in applicable if declared != (item.is_open or item.status is Status.PROVEN)]
        if verdicts or not results:
            content, used = _describe_findings(assessment, verdicts, declared=declared)
            files += used
            result = {
                "uuid": common.identify_revision(assessment, f"result {title}"),
                "title": title,
                "description": description,
                "start": assessment.time,
                "reviewed-controls": select_controls(
                    [verdict.control.id for verdict in verdicts] or assessment.verdicts
                ),
                "remarks": "\n\n".join(map(escape, [*assessment.warnings, *list_notices(assessment)])) or None,
            }
            results.append(result | content)
    return common.begin_document(assessment, "Assessment results") | {
        "import-ap": {"href": refer(common.PLAN)},
        "results": results,
        "back-matter": _describe_files(assessment, files),
    }


def describe_poam(assessment: Assessment) -> Json | None:
    """Return an item for each adverse check, exception and control that lacks evidence; None if there is none."""
    exceptions = assessment.list_exceptions()
    excepted = {name for controls in exceptions.values() for name in controls}
    verdicts = [verdict for name, verdict in assessment.verdicts.items() if verdict.is_open or name in excepted]
    if not verdicts:
        return None
    items = [
        {
            "uuid": identify(assessment, "item", evidence.check.id),
            "title": escape(f"{evidence.check.id}: {spell(evidence.state)}"),
            "description": escape(evidence.remedy),
            "related-findings": _refer_to_findings(assessment, assessment.list_affected(evidence.check.id)),
            "related-observations": [{"observation-uuid": _identify_observation(assessment, evidence)}],
            "related-risks": [{"risk-uuid": identify(assessment, "risk", evidence.check.id)}],
        }
        for evidence in assessment.list_adverse()
    ]
    items += [
        {
            "uuid": identify(assessment, "item", verdict.control.id),
            "title": escape(f"{verdict.control.id}: {spell(verdict.status)}"),
            "description": escape(
                f"Planned by {verdict.plan.owner}, due on {verdict.plan.expires}: {verdict.plan.statement}"
                if verdict.plan
                else f"{_TO_DO[verdict.status]} Remains for people: {verdict.remains}"
            ),
            "related-findings": _refer_to_findings(assessment, [verdict.control.id]),
        }
        for verdict in verdicts
        if verdict.plan or (verdict.is_open and verdict.status in _TO_DO)
    ]
    content, files = _describe_findings(assessment, verdicts, declared=False)
    for (check, risk), controls in exceptions.items():
        uuid, item = (identify(assessment, kind, check, repr(risk)) for kind in ("risk", "item"))
        text = {"title": escape(f"{check}: accepted risk"), "description": escape(str(risk))}
        deadline = datetime.fromisoformat(f"{risk.expires}T23:59:59Z") if risk.expires else None
        status = "open" if deadline and deadline < assessment.time else "deviation-approved"
        statement = escape(f"An exception to {', '.join(controls)}")
        content["risks"].append({"uuid": uuid, **text, "statement": statement, "status": status, "deadline": deadline})
        findings = _refer_to_findings(assessment, controls)
        items.append({"uuid": item, **text, "related-findings": findings, "related-risks": [{"risk-uuid": uuid}]})
    return common.begin_document(assessment, "Plan of action and milestones") | {
        "import-ssp": {"href": refer(common.SECURITY_PLAN)},
        **content,
        "poam-items": items,
        "back-matter": _describe_files(assessment, files),
    }


def _describe_findings(
    assessment: Assessment, verdicts: Sequence[Verdict], *, declared: bool
) -> tuple[Json, list[SignedFile]]:
    """Return findings with their observations and risks, and the signed files that those refer to."""
    observations: dict[str, Json] = {}
    files, findings = [], []
    adverse = [] if declared else assessment.list_adverse()
    for verdict in verdicts:
        if declared:
            own = [_describe_declaration(assessment, declaration) for declaration in verdict.declarations]
            checks = [item for item in verdict.evidence if item.state in PASSING]
            # The other result may have the same observations, and a document has each UUID once.
            own += [
                _describe_observation(assessment, item) | {"uuid": identify(assessment, "declared", item.check.id)}
                for item in checks
            ]
            files += [item.file for item in checks if item.file]
            files += [assessment.record] if assessment.record and verdict.declarations else []
        else:
            evidence = [
                assessment.evidence[item.check.id] for item in verdict.evidence if item.state is not State.NOT_RUN
            ]
            own = [_describe_observation(assessment, item) for item in evidence]
            files += [item.file for item in evidence if item.file]
        observations |= {observation["uuid"]: observation for observation in own}
        failed = {item.check.id for item in verdict.evidence if item.state in ADVERSE}
        risks = [identify(assessment, "risk", item.check.id) for item in adverse if item.check.id in failed]
        related = {
            "related-observations": [{"observation-uuid": observation["uuid"]} for observation in own],
            "related-risks": [{"risk-uuid": risk} for risk in risks],
        }
        findings.append(_describe_finding(assessment, verdict) | related)
    described = [_describe_risk(assessment, item) for item in adverse]
    return {"observations": list(observations.values()), "risks": described, "findings": findings}, files


def _describe_finding(assessment: Assessment, verdict: Verdict) -> Json:
    control = verdict.control
    reason = {Status.PROVEN: "pass", Status.NOT_SATISFIED: "fail"}.get(verdict.status, "other")
    status = {"state": "not-satisfied" if verdict.is_open else "satisfied", "reason": reason}
    remarks = [
        *(
            f"{item.check.id} ({spell(item.state)}) is about: {item.check.controls[control.id]}"
            for item in verdict.evidence
        ),
        f"Remains for people: {verdict.remains}",
        *(
            f"Declared by {declaration.owner} until {declaration.expires}, and not checked: {declaration.statement}"
            for declaration in verdict.declarations
        ),
    ]
    return {
        "uuid": identify(assessment, "finding", control.id),
        "title": escape(f"{control.id}: {spell(verdict.status)} {verdict.caveat}".strip()),
        "description": escape(verdict.reason),
        "props": list_properties(status=verdict.status, implemented=verdict.implemented),
        "target": {"type": "statement-id", "target-id": common.name_statement(control.id), "status": status},
        "remarks": "\n\n".join(map(escape, remarks)),
    }


def _describe_observation(assessment: Assessment, evidence: Evidence) -> Json:
    origin = f"plug-in {evidence.check.plugin}" if evidence.check.plugin else "built in"
    return {
        "uuid": _identify_observation(assessment, evidence),
        "title": escape(evidence.check.title),
        "description": _describe_problems(evidence),
        "props": list_properties(
            check=evidence.check.id, state=evidence.state, origin=origin, history=str(evidence.track)
        ),
        "methods": ["UNKNOWN" if evidence.state in {State.SWITCHED_OFF, State.ABSENT} else "TEST"],
        "subjects": [{"subject-uuid": identify(assessment, "system"), "type": "component"}],
        "relevant-evidence": _refer_to_file(assessment, evidence.file),
        "collected": evidence.observation.time if evidence.observation else assessment.time,
        "expires": evidence.expires,
    }


def _describe_declaration(assessment: Assessment, declared: Declared) -> Json:
    documents = [{"description": escape(f"{name}, sha256:{digest}")} for name, digest in declared.documents.items()]
    return {
        "uuid": identify(assessment, "declaration", repr(declared)),
        "title": escape(f"Declaration of {declared.owner}"),
        "description": escape(declared.statement),
        "methods": ["UNKNOWN"],
        "relevant-evidence": _refer_to_file(assessment, assessment.record) + documents,
        "collected": datetime.combine(declared.date, time.min, UTC),
        "expires": datetime.combine(declared.expires, time(23, 59, 59), UTC),
    }


def _describe_risk(assessment: Assessment, evidence: Evidence) -> Json:
    name = evidence.check.id
    remedy = {"lifecycle": "recommendation", "title": "To do", "description": escape(evidence.remedy)}
    return {
        "uuid": identify(assessment, "risk", name),
        "title": escape(f"{name}: {spell(evidence.state)}"),
        "description": _describe_problems(evidence),
        "statement": escape(f"Not satisfied: {', '.join(assessment.list_affected(name))}"),
        "status": "open",
        "remediations": [{"uuid": identify(assessment, "remedy", name), **remedy}],
        "related-observations": [{"observation-uuid": _identify_observation(assessment, evidence)}],
    }


def _describe_problems(evidence: Evidence) -> str:
    lines = (*evidence.problems, *evidence.declared, *map(str, evidence.exceptions))
    return "\n".join([escape(evidence.detail), "", *(f"- {escape(line)}" for line in lines)]).strip()


def _describe_files(assessment: Assessment, files: Sequence[SignedFile]) -> Json:
    resources = [
        {
            "uuid": identify(assessment, "file", file.digest),
            "title": file.path,
            "props": list_properties(statement_sha256=file.digest, key=file.keyid),
            "rlinks": [
                {
                    "href": f"../../../signed/{file.path}",
                    "media-type": "application/vnd.dsse.envelope.v1+json",
                    "hashes": [{"algorithm": "SHA-256", "value": hashlib.sha256(file.content).hexdigest()}],
                }
            ],
        }
        for file in dict.fromkeys(files)
    ]
    return {"resources": resources}


def _identify_observation(assessment: Assessment, evidence: Evidence) -> str:
    return identify(assessment, "observation", evidence.check.id, evidence.file.digest if evidence.file else "")


def _refer_to_file(assessment: Assessment, file: SignedFile | None) -> list[Json]:
    if file is None:
        return []
    return [{"href": f"#{identify(assessment, 'file', file.digest)}", "description": "The signed in-toto statement."}]


def _refer_to_findings(assessment: Assessment, controls: Sequence[str]) -> list[Json]:
    return [{"finding-uuid": identify(assessment, "finding", name)} for name in controls]
