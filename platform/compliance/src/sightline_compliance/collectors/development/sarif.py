"""Reads reports in SARIF 2.1. Messages and snippets are never read, because they can quote secrets."""

from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from sightline_compliance.collectors.development.input_files import parse_time, read_json
from sightline_core.errors import SightlineError
from sightline_core.typed_values import dig, mapping, pick, pick_list, pick_text

if TYPE_CHECKING:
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

    `failure` says how it did not finish. `files` and `hosts` are what it names; `covered` counts them, and is None
    if it names nothing but has results, rules or invocations.
    """

    tool: str
    time: datetime | None
    commits: tuple[str, ...]
    failure: str
    findings: tuple[Finding, ...]
    repository: str
    files: frozenset[str]
    hosts: frozenset[str]
    covered: int | None


def read_sarif(project: Project, name: str) -> list[Run]:
    """Return the runs of a report.

    Raises:
        SightlineError: It cannot be read, is not SARIF, or has no run.
    """
    document = read_json(project, name)
    runs = pick_list(document, "runs")
    named = all(pick_text(run, "tool", "driver", "name") for run in runs)
    if not (pick_text(document, "version").startswith("2.1") and runs and named):
        why = "it needs `version` 2.1.0 and `runs` of named tools"
        fix = "name OCSF in `operations.cloud.findings`, and Scorecard's JSON in `development.scorecard.results`"
        raise SightlineError("not a SARIF report", where=name, why=why, help=fix)
    return [_read_run(run) for run in runs]


def _read_run(run: Any) -> Run:
    driver, invocations = pick(run, "tool", "driver"), pick_list(run, "invocations")
    parts = [driver, *pick_list(run, "tool", "extensions")]
    rules = {pick_text(rule, "id"): rule for part in parts for rule in pick_list(part, "rules")}
    times = [parse_time(pick(call, field)) for call in invocations for field in ("startTimeUtc", "endTimeUtc")]
    results = [
        result
        for result in pick_list(run, "results")
        if pick_text(result, "kind") not in {"pass", "notApplicable", "informational"}
        and pick(result, "baselineState") != "absent"
    ]
    # Bandit lists its files among its metrics.
    metrics = mapping(pick(run, "properties", "metrics"))
    uris = [name for name in metrics if name != "_totals" and pick(metrics[name], "loc")]
    uris += [pick_text(artifact, "location", "uri") for artifact in pick_list(run, "artifacts")]
    uris += [pick_text(_find_place(result), "artifactLocation", "uri") for result in pick_list(run, "results")]
    places = {_split_uri(uri) for uri in uris if uri}
    has_list = "_totals" in metrics or isinstance(pick(run, "artifacts"), list)
    has_run = pick_list(run, "results") or (not has_list and (rules or invocations))
    return Run(
        f"{driver['name']} {pick_text(driver, 'semanticVersion') or pick_text(driver, 'version')}".strip(),
        min(filter(None, times), default=None),
        tuple(pick_text(entry, "revisionId") for entry in pick_list(run, "versionControlProvenance")[:1]),
        _find_failure(run, invocations),
        tuple(_read_result(result, rules, pick_list(driver, "rules")) for result in results),
        pick_text(dig(run, ("versionControlProvenance", 0)), "repositoryUri"),
        frozenset(path for host, path in places if not host),
        frozenset(host for host, _ in places if host),
        len(places) or (None if has_run else 0),
    )


def _find_failure(run: Any, invocations: list[Any]) -> str:
    results, kinds = pick(run, "results"), ("toolExecutionNotifications", "toolConfigurationNotifications")
    notes = [note for call in invocations for kind in kinds for note in pick_list(call, kind)]
    if errors := [note for note in notes if pick(note, "level") == "error"]:
        return f"reports an error of its own at {_locate(errors[0])}; remove the cause, or exclude the file"
    failed = any(pick(call, "executionSuccessful") is False for call in invocations)
    listed = isinstance(results, list) and all(isinstance(result, dict) for result in results)
    return "" if listed and not failed else "did not finish"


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
    except TypeError, ValueError, OverflowError:
        return ""
    return next((severity for least, severity in _SCORES if score >= least and score), "")


def _find_place(result: Any) -> Any:
    return dig(result, ("locations", 0, "physicalLocation"))


def _split_uri(uri: str) -> tuple[str, str]:
    """Return the host of a web address, and the path. The user and the query can have secrets."""
    try:
        parts = urlsplit(uri)
    except ValueError:
        return "", ""
    return (parts.hostname or "") if parts.scheme.startswith("http") else "", unquote(parts.path)


def _locate(result: Any) -> str:
    place = _find_place(result)
    line, (_, path) = pick(place, "region", "startLine"), _split_uri(pick_text(place, "artifactLocation", "uri"))
    return (path or "no place") + (f":{line}" if isinstance(line, int) else "")
