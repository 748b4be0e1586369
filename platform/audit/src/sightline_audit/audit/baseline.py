"""Reads the faults of an earlier JSON report, and says what has become of them."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from sightline_audit.audit.model import Changes, EarlierEntry, Entry
from sightline_audit.health.findings import RECORD, Health
from sightline_audit.health.record import read_time
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.json_output import VERSION
from sightline_core.typed_values import pick_list

_HOW = "write one with `sightline audit -o FILE.json`"
_SHOWN_BY_RECORD = frozenset({"data", "logs", "query", "delay", "full window"})
"""The record shows that a monitor is dead, and these checks why. Which one finds it can change from week to week."""


@dataclass(frozen=True, slots=True)
class Baseline:
    """The monitors and SLOs, by kind and ID, that had faults which no tag accepted at the Unix second `at`."""

    source: str
    at: int
    entries: Mapping[tuple[str, str], EarlierEntry]

    def list_known(self, kind: str, identifier: str) -> frozenset[str]:
        """Return the checks whose faults are not new for a monitor or SLO."""
        earlier = self.entries.get((kind, identifier))
        checks = frozenset(earlier.checks if earlier else ())
        if RECORD in checks:
            return checks | _SHOWN_BY_RECORD
        return checks | {RECORD} if checks & _SHOWN_BY_RECORD else checks

    def compare(self, entries: Sequence[Entry], is_deleted: Callable[[EarlierEntry], bool | None]) -> Changes:
        """Return the earlier faults that are no longer reported. `is_deleted` is None if the list was not read."""
        verdicts = {(entry.kind, entry.id): entry.health for entry in entries}
        mended = []
        deleted = []
        unchecked = []
        for key, earlier in self.entries.items():
            if verdicts.get(key) is Health.NO_FAULT:
                mended.append(earlier)
            elif verdicts.get(key) is Health.NOT_CHECKED or (key not in verdicts and is_deleted(earlier) is None):
                unchecked.append(earlier)
            elif is_deleted(earlier):
                deleted.append(earlier)
        return Changes(self.at, mended, deleted, unchecked)


def read_baseline(path: Path) -> Baseline:
    """Read a report. The faults that it could not check again count as its own.

    Raises:
        SightlineError: the file cannot be read, or is not a report of `audit`.
    """
    try:
        document = json.loads(read_text(path, help=f"for the first run, leave --baseline out and {_HOW}"))
    except (ValueError, RecursionError) as error:
        raise SightlineError("the baseline is not JSON", where=str(path), why=str(error), help=_HOW) from error
    try:
        if document["version"] > VERSION:
            raise SightlineError("the baseline is from a later version", where=str(path), help="upgrade Sightline")
        data = document["data"]
        entries = [_parse_entry(entry) for entry in data["entries"]]
        entries += [_parse_carried(entry) for entry in pick_list(data, "baseline", "not_checked")]
        faulty = {(entry.kind, entry.id): entry for entry in entries if entry.checks}
        return Baseline(str(data["source"]), read_time(data["at"]), faulty)
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        why = f"it lacks the field {error}" if isinstance(error, KeyError) else "a field has another form"
        raise SightlineError("the baseline is not a report of `audit`", where=str(path), why=why, help=_HOW) from error


def _parse_entry(entry: Any) -> EarlierEntry:
    faults = [found for found in entry["findings"] if Health(found["verdict"]).is_fault and not found.get("accepted")]
    is_dead_page = bool(entry["pages"]) and Health(entry["verdict"]).is_dead
    return _parse_carried({"dead_page": is_dead_page, **entry, "checks": [fault["check"] for fault in faults]})


def _parse_carried(entry: Any) -> EarlierEntry:
    checks = tuple(dict.fromkeys(map(str, entry["checks"])))
    return EarlierEntry(str(entry["kind"]), str(entry["id"]), str(entry["name"]), checks, bool(entry["dead_page"]))
