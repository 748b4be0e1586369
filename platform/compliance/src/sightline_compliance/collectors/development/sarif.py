"""Reads reports in SARIF 2.1. Messages and snippets are never read, because they can quote secrets."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from sightline_compliance.collectors.development.input_files import parse_time, read_json
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text

if TYPE_CHECKING:
    from datetime import datetime

    from sightline_compliance.project.model import Project

SEVERITIES = ("critical", "high", "medium", "low")
_LEVELS = {"error": "high", "warning": "medium", "note": "low", "none": "low"}
_SCORES = ((9, "critical"), (7, "high"), (4, "medium"), (0, "low"))
"""The bands of CVSS, which GitHub applies to the property `security-severity`."""


@dataclass(frozen=True, slots=True)
class Finding:
    """A result that is not a pass."""

    rule: str
    severity: str
    where: str
    suppressed: bool


@dataclass(frozen=True, slots=True)
class Run:
    """The run of a tool.

    It is `complete` if it has a list of results and reports no failure of its own. `files` is the number of artifacts,
    if it has such a list. Without results it is `blank`, unless it lists artifacts or, lacking that list, rules or
    invocations.
    """

    tool: str
    time: datetime | None
    commits: tuple[str, ...]
    complete: bool
    findings: tuple[Finding, ...]
    files: int | None
    blank: bool


def read_sarif(project: Project, name: str) -> list[Run]:
    """Return the runs of a report.

    Raises:
        SightlineError: It cannot be read, is not SARIF, or has no run.
    """
    document = read_json(project, name)
    runs = pick_list(document, "runs")
    named = all(pick_text(run, "tool", "driver", "name") for run in runs)
    if not (pick_text(document, "version").startswith("2.1") and runs and named):
        raise SightlineError("not a SARIF report", where=name, why="it needs `version` 2.1.0 and `runs` of named tools")
    return [_read_run(run) for run in runs]


def _read_run(run: Any) -> Run:
    driver, invocations = pick(run, "tool", "driver"), pick_list(run, "invocations")
    parts = [driver, *pick_list(run, "tool", "extensions")]
    rules = {pick_text(rule, "id"): rule for part in parts for rule in pick_list(part, "rules")}
    times = [parse_time(pick(call, field)) for call in invocations for field in ("startTimeUtc", "endTimeUtc")]
    failed = any(pick(invocation, "executionSuccessful") is False for invocation in invocations)
    results = [
        result
        for result in pick_list(run, "results")
        if pick_text(result, "kind") not in {"pass", "notApplicable", "informational"}
        and pick(result, "baselineState") != "absent"
    ]
    files = len(pick_list(run, "artifacts")) if isinstance(pick(run, "artifacts"), list) else None
    return Run(
        f"{driver['name']} {pick_text(driver, 'semanticVersion') or pick_text(driver, 'version')}".strip(),
        min(filter(None, times), default=None),
        tuple(pick_text(entry, "revisionId") for entry in pick_list(run, "versionControlProvenance")[:1]),
        isinstance(pick(run, "results"), list) and not failed and all(isinstance(result, dict) for result in results),
        tuple(_read_result(result, rules, pick_list(driver, "rules")) for result in results),
        files,
        not (pick_list(run, "results") or (files if files is not None else rules or invocations)),
    )


def _read_result(result: Any, rules: dict[str, Any], listed: list[Any]) -> Finding:
    name, index = pick_text(result, "ruleId") or pick_text(result, "rule", "id"), pick(result, "ruleIndex")
    rule = rules.get(name) if name else None
    if rule is None and isinstance(index, int) and 0 <= index < len(listed):
        rule = listed[index]
    level = pick_text(result, "level") or pick_text(rule, "defaultConfiguration", "level") or "warning"
    states = [pick_text(entry, "status") or "accepted" for entry in pick_list(result, "suppressions")]
    severity = _rate(result) or _rate(rule) or _LEVELS.get(level, "high")
    return Finding(name or pick_text(rule, "id") or "a rule", severity, _locate(result), set(states) == {"accepted"})


def _rate(owner: Any) -> str:
    try:
        score = float(pick(owner, "properties", "security-severity"))
    except (TypeError, ValueError, OverflowError):
        return ""
    return next((severity for least, severity in _SCORES if score >= least and score), "")


def _locate(result: Any) -> str:
    place = pick(next(iter(pick_list(result, "locations")), None), "physicalLocation")
    line = pick(place, "region", "startLine")
    try:
        # The user and the query of a tested URL can have secrets.
        path = unquote(urlsplit(pick_text(place, "artifactLocation", "uri")).path)
    except ValueError:
        path = ""
    return (path or "no place") + (f":{line}" if isinstance(line, int) else "")
