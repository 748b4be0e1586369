"""An assessment as JSON values."""

from collections.abc import Iterable
from dataclasses import asdict
from typing import Any

from sightline_compliance.assessment.model import Assessment, Evidence, Verdict, list_notices
from sightline_compliance.evidence.model import describe_declaration
from sightline_core.outputs.times import format_timestamp


def describe_overview(assessment: Assessment) -> dict[str, Any]:
    """Return the system, the time, the run and the number of controls with each status."""
    run, record, chain = assessment.run, assessment.record, assessment.chain
    return {
        "system": assessment.system,
        "time": format_timestamp(assessment.time),
        "run": {"number": run.number, "time": format_timestamp(run.time), "digest": record.digest}
        if run and record
        else None,
        "frameworks": {framework.id: assessment.count(framework.id) for framework in assessment.frameworks},
        "warnings": list(assessment.warnings),
        "notices": list(list_notices(assessment)),
        "chain": {
            "runs": chain.runs,
            "since": chain.since and format_timestamp(chain.since),
            "longest_pause_seconds": chain.longest_pause,
            "removed_runs": chain.removed,
            "all_files_verified": chain.thorough,
            "problems": list(chain.problems),
        },
    }


def describe_assessment(assessment: Assessment, verdicts: Iterable[Verdict]) -> dict[str, Any]:
    """Return the overview with some controls and their checks."""
    controls = {verdict.control.id: _describe_verdict(verdict) for verdict in verdicts}
    checks = {
        name: _describe_evidence(evidence)
        for name, evidence in assessment.evidence.items()
        if not controls.keys().isdisjoint(evidence.check.controls)
    }
    return describe_overview(assessment) | {"controls": controls, "checks": checks}


def _describe_verdict(verdict: Verdict) -> dict[str, Any]:
    control = verdict.control
    return {
        "title": control.title,
        "status": verdict.status,
        "reason": verdict.reason,
        "implemented": verdict.implemented,
        "plan": verdict.plan and describe_declaration(verdict.plan),
        "exceptions": [
            asdict(risk) | {"check": item.check.id} for item in verdict.evidence for risk in item.exceptions
        ],
        "switched_off": {item.check.id: item.detail for item in verdict.switched_off},
        "justification": verdict.justification,
        "checks": {
            item.check.id: {"state": item.state, "shows": item.check.controls[control.id]} for item in verdict.evidence
        },
        "declarations": [describe_declaration(declaration) for declaration in verdict.declarations],
        "remains_for_people": verdict.remains,
        "related": list(control.related),
    }


def _describe_evidence(evidence: Evidence) -> dict[str, Any]:
    check, seen, file, expires = evidence.check, evidence.observation, evidence.file, evidence.expires
    track, observation = evidence.track, None
    if seen and file and expires:
        observation = {
            "time": format_timestamp(seen.time),
            "expires": format_timestamp(expires),
            "outcome": seen.outcome,
            "summary": seen.summary,
            "problems": list(seen.problems),
            "declared": list(seen.declared),
            "facts": seen.facts,
            "inputs": seen.inputs,
            "configuration": seen.configuration,
            "file": file.path,
            "digest": file.digest,
            "key": file.keyid,
        }
    return {
        "title": check.title,
        "state": evidence.state,
        "detail": evidence.detail,
        "fix": check.fix,
        "max_age_seconds": check.max_age,
        "controls": list(check.controls),
        "plugin": check.plugin or None,
        "history": asdict(track) | {"last_failed_at": track.last_failed_at and format_timestamp(track.last_failed_at)},
        "observation": observation,
    }
