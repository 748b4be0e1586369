"""Reads what is needed to tell where the growth of a part arises."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from sightline_investigation.history import Periods
from sightline_investigation.model import ChangeEvent, Kind, Window
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.failures import Failures, describe_failures
from sightline_investigation.spans.findings import SUPPORTING_SCORE, Finding, Part
from sightline_investigation.spans.load import Load, find_loads
from sightline_investigation.spans.places import Confinement, Place, confine
from sightline_investigation.triggers import Samples, choose_trigger, is_convincing, locate_onset

_MAX_PARTS = 30
"""Each takes a few queries, and the clearest ones have the symptom."""
_KINDS = """
SELECT coalesce(peer, store), min(coalesce(store_kind, 'external')) FROM spans
WHERE store IS NOT NULL OR peer NOT IN (SELECT service FROM requests) GROUP BY ALL
"""
_CONNECTIONS = """
WITH served AS (
    SELECT service, operation, sum(weight) FILTER (during) / sum(weight) FILTER (NOT during) AS growth FROM requests
    GROUP BY ALL)
SELECT service, callee, coalesce(sum(weight) FILTER (during), 0), coalesce(sum(weight * growth) FILTER (NOT during), 0),
    list(DISTINCT operation)
FROM work JOIN served USING (service, operation) WHERE callee <> '' GROUP BY ALL ORDER BY service, callee
"""
_COURSE = f"""
SELECT start_ns // {MS}, (start_ns + duration_ns) // {MS}, coalesce(bad, false)::INT,
    coalesce(bad OR value > quantile_cont(value, 0.9) FILTER (NOT during) OVER (), false)::INT
FROM ({{observations}}) JOIN spans USING (id) WHERE NOT reference AND during IS NOT NULL ORDER BY id
"""
_NOTHING = "SELECT 0 AS id, 0 AS value, false AS bad WHERE false"


class Connection(NamedTuple):
    """The calls of a service to a callee in the window, and how many its requests would have made before."""

    service: str
    callee: str
    calls: float
    expected: float
    operations: list[str]


@dataclass(frozen=True, slots=True)
class Origin:
    """The finding that explains a part. It is not `certain` if the spans fit another owner, too."""

    finding: Finding
    certain: bool = True
    trigger: ChangeEvent | None = None


@dataclass(frozen=True, slots=True)
class Facts:
    """The parts that grew, and their surroundings.

    Attributes:
        parts: the best finding of each.
        dependencies: the kind of each callee that has no spans of its own.
        loads: by callee.
        pods: the service of each.
        changes: what was done to the system in the window or shortly before it.
        onsets: when each part began to grow; empty without changes.
        starved: the services whose CPU usage rose.
    """

    parts: Mapping[Part, Finding]
    failures: Mapping[Part, Failures]
    confinements: Mapping[Part, Confinement]
    connections: Sequence[Connection]
    dependencies: Mapping[str, Kind]
    loads: Mapping[str, Load]
    pods: Mapping[str, str]
    starved: Collection[str]
    changes: Sequence[ChangeEvent] = ()
    onsets: Mapping[Part, Window] = field(default_factory=dict)

    def give(self, part: Part, owner: str, title: str, *, certain: bool = True) -> Origin:
        """Return a part's finding as that of another owner."""
        finding = self.parts[part]
        change = replace(finding.change, service=owner)
        if owner == part.service and change.signal == "no_answer":
            change = replace(change, signal="errors")  # it is not the caller that does not answer
        return Origin(replace(finding, change=change, title=title), certain)

    def find_trigger(self, part: Part, *direct: str, around: Collection[str] = ()) -> ChangeEvent | None:
        """Return the change with which a part began to grow: see `triggers.choose_trigger`."""
        suspects = [change for change in self.changes if not self._is_cleared(part, change)]
        if part in self.failures and self.failures[part].unfit:
            # A store that says that it cannot serve is believed, unless that began just with a change of its client.
            around = [part.service]
            direct = tuple(name for name in direct if name != part.service)
        return choose_trigger(suspects, self.onsets[part], direct, around) if suspects else None

    def is_convincing(self, part: Part, trigger: ChangeEvent) -> bool:
        """Return whether a trigger fits well in time, or is a release beside which the earlier version is healthy."""
        is_own = trigger.kind == "release" and trigger.service == part.service
        is_proven = is_own and Place("version", trigger.value) in self.confinements[part].proven
        return is_proven or is_convincing(trigger, self.onsets[part])

    def _is_cleared(self, part: Part, change: ChangeEvent) -> bool:
        """Return whether an earlier version ran beside a release of the part's service, and is as bad."""
        if not (change.seen and change.kind == "release" and change.service == part.service):
            return False
        confinement = self.confinements[part]
        is_confined = Place("version", change.value) in confinement.proven | confinement.untested
        return change.ended_at > self.onsets[part].end and not is_confined


def locate_finding(sample: Database, finding: Finding, periods: Periods) -> Window:
    """Return the times between which the spans of a finding became bad."""
    rows = sample.rows(_COURSE.format(observations=finding.observations or _NOTHING), **finding.parameters)
    starts, ends, bad, unusual = np.array(rows, dtype=np.int64).reshape(-1, 4).T
    # A queue or a leak makes spans unusually slow long before they are as slow as in most of the window.
    kinds = (bad, unusual) if finding.change.unit == "ms" else (bad,)
    onsets = [locate_onset(Samples(starts, ends, np.ones_like(marks), marks), periods.window) for marks in kinds]
    start = min(onset.start for onset in onsets)
    # The episode is from all spans, and the sample has none of the time that is left out.
    if periods.earliest is not None and start < periods.earliest <= onsets[0].end:
        start = periods.earliest
    return Window(start, onsets[0].end)


def read_facts(
    sample: Database, findings: Sequence[Finding], changes: Sequence[ChangeEvent], periods: Periods
) -> Facts:
    """Return the facts on the parts of the clearest findings."""
    parts: dict[Part, Finding] = {}
    for finding in sorted(findings, key=lambda item: (-item.change.score, -item.clarity, item.change.text)):
        if finding.part and finding.change.score >= SUPPORTING_SCORE and len(parts) < _MAX_PARTS:
            parts.setdefault(finding.part, finding)
    return Facts(
        parts=parts,
        failures={part: describe_failures(sample, part) for part in parts if part.kind == "failure"},
        confinements={part: confine(sample, finding) for part, finding in parts.items()},
        connections=[Connection(*row) for row in sample.rows(_CONNECTIONS)],
        dependencies=dict(sample.rows(_KINDS)),
        loads=dict(find_loads(sample)) if parts else {},
        pods=dict(sample.rows("SELECT pod, min(service) FROM spans GROUP BY ALL")),
        starved={item.change.service for item in findings if item.change.signal == "cpu" and item.is_clear},
        changes=changes,
        onsets={part: locate_finding(sample, finding, periods) for part, finding in parts.items() if changes},
    )
