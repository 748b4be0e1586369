"""The result of an audit."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_project.doctor.findings import Finding, Health, find_worst
from sightline_project.doctor.replay import Replay


@dataclass(frozen=True, slots=True)
class Entry:
    """A monitor or an SLO with its findings, worst first. `url` is empty if the address of the app is unknown."""

    kind: str
    id: str
    name: str
    query: str
    team: str
    url: str
    pages: bool
    findings: tuple[Finding, ...]
    replay: Replay | None = None

    @property
    def health(self) -> Health:
        """Its verdict."""
        return find_worst(self.findings)

    def as_data(self) -> dict[str, Any]:
        """Return it for JSON, without charts."""
        findings = [
            {"verdict": finding.health, "check": finding.check, "evidence": finding.evidence, "fix": finding.fix}
            for finding in self.findings
        ]
        return {"verdict": self.health, **asdict(self), "findings": findings}


@dataclass(frozen=True, slots=True)
class Service:
    """A service in an environment, with its requests of the last day."""

    name: str
    env: str
    requests: int


@dataclass(frozen=True, slots=True)
class Report:
    """All verdicts at the Unix second `at`. It is not complete if a request failed or the run was interrupted."""

    source: str
    at: int
    entries: Sequence[Entry]
    unwatched: Sequence[Service]
    left_out: Sequence[str]
    is_complete: bool

    def by_team(self) -> dict[str, list[Entry]]:
        """Return the entries of each team. The worst teams and entries come first, and pages before others."""
        entries = sorted(self.entries, key=lambda entry: (entry.health.rank, not entry.pages, entry.name, entry.id))
        teams = group_by(entries, lambda entry: entry.team)
        return dict(sorted(teams.items(), key=lambda team: [*count_by_health(team[1]).values()], reverse=True))


def count_by_health(entries: Sequence[Entry]) -> dict[Health, int]:
    """Return the number of entries with each verdict, worst first."""
    counts = Counter(entry.health for entry in entries)
    return {health: counts[health] for health in Health}
