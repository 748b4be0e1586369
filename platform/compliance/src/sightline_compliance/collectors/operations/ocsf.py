"""Reads the results of Prowler's and Security Hub's checks in OCSF. Messages are never read: they can quote secrets."""

import re
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sightline_compliance.collectors.development.input_files import parse_epoch, parse_time, read_text
from sightline_compliance.frameworks import load_controls
from sightline_compliance.project.model import Project
from sightline_core.errors import SightlineError
from sightline_core.typed_values import dig, pick, pick_list, pick_text
from sightline_signing.unverified_json import parse_json, split_documents

_FORMATS = "use `prowler --output-formats json-ocsf` or `aws securityhub get-findings-v2`"
_VERDICTS = {"pass": True, "passed": True, "fail": False, "failed": False}
_ISO = re.compile(r"ISO\D*27001\W2022\W+(A\.[0-9]+\.[0-9]+)")
"""The edition of 2013 gives the same numbers to other controls."""


@dataclass(frozen=True, slots=True)
class Finding:
    """The result of a rule for a resource. `passed` is None if the tool could not decide, or leaves that to people."""

    tool: str
    rule: str
    account: str
    resource: str
    time: datetime | None
    severity: str
    passed: bool | None
    suppressed: bool
    controls: tuple[str, ...]


def read_findings(project: Project, name: str) -> tuple[list[Finding], bool]:
    """Return the current results of checks in a list, JSON Lines or responses of the API, and whether more follow.

    Raises:
        SightlineError: The file cannot be read, or is not OCSF.
    """
    pages = [parse_json(text, where) for where, text in split_documents(read_text(project, name), name)]
    lists = [page.get("Findings", page) if isinstance(page, dict) else page for page in pages]
    events = [event for listed in lists for event in (listed if isinstance(listed, list) else [listed])]
    if not all(isinstance(pick(event, "class_uid"), int) for event in events):
        raise SightlineError("not findings in OCSF", where=name, why="each needs a `class_uid`", help=_FORMATS)
    findings = [
        _read_finding(event)
        for event in events
        # Prowler writes detection findings. Those of others, and vulnerabilities, are not results of checks.
        if (pick(event, "compliance") or (event["class_uid"] == 2004 and pick(event, "status_code")))
        and pick_text(event, "status") not in {"Archived", "Deleted"}
        and pick(event, "unmapped", "RecordState") != "ARCHIVED"
    ]
    return findings, bool(pick(pages[-1], "NextToken"))


def _read_finding(event: Any) -> Finding:
    numbers = pick_list(event, "unmapped", "compliance", "ISO27001-2022")
    numbers = [*numbers, *_ISO.findall(str(pick_list(event, "compliance", "requirements")))]
    seen = pick(event, "finding_info", "last_seen_time_dt")
    return Finding(
        tool=pick_text(event, "metadata", "product", "name") or "an unnamed tool",
        rule=pick_text(event, "metadata", "event_code") or pick_text(event, "compliance", "control") or "a rule",
        account=pick_text(event, "cloud", "account", "uid") or pick_text(event, "unmapped", "provider_uid"),
        resource=pick_text(dig(event, ("resources", 0)) or pick(event, "resource"), "uid"),
        time=parse_time(seen)
        or parse_epoch(pick(event, "time"))
        or parse_time(pick(event, "time_dt") or pick(event, "event_time")),
        severity=pick_text(event, "severity").lower() or "unknown",
        passed=_VERDICTS.get((pick_text(event, "compliance", "status") or pick_text(event, "status_code")).lower()),
        suppressed=pick(event, "status") == "Suppressed",
        controls=tuple(name for number in numbers if (name := f"iso27001:{number}") in load_controls()),
    )
