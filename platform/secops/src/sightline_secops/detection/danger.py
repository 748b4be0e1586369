"""Tells the steps of a case that show danger from those that are merely new. Most honest work is new once."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_secops.detection.cases import MIN_HARVEST
from sightline_secops.detection.event_features import find_meaning
from sightline_secops.detection.recent_commands import is_new_namespace
from sightline_secops.detection.score_model import HIGH, score_event
from sightline_secops.knowledge.controllers import classify_work
from sightline_secops.knowledge.marks import MARKS
from sightline_secops.model.events import split_actor

if TYPE_CHECKING:
    from collections.abc import Collection

    from sightline_secops.detection.cases import Entry
    from sightline_secops.detection.score_model import Evidence
    from sightline_secops.detection.snapshots import State

# The weights of a step: merely new, perhaps more than that, and many reads of others' data.
_NOVELTY = 1 / 6
_DOUBTFUL = 1 / 2
_HARVEST = 2.0

_MAX_ORDINARY_RISK = 0.55
_MIN_MARK_RISK = 0.5
_MIN_EVASION_RISK = 0.4
_MIN_DOUBTFUL_RISK = 0.2
_MIN_USEFUL_RISK = 0.1

# From these factors on, a circumstance counts, a step reaches beyond the actor's own, and any call is used in bulk.
_UNUSUAL = 1.5
_FAR = 2.0
_BULK = 4.0

_MIN_SCAN = 25
"""Fewer new actions in a row are what `kubectl get all` or a new chart needs."""

_MIN_LIVE_WINDOWS = 3
"""A namespace that was used in fewer windows is no loss to anybody."""

_TAKING = frozenset({"credential-access", "collection", "exfiltration"})
_BUILDING = frozenset({"execution", "persistence", "privilege-escalation"})
_CREATING = frozenset({"create kv/*", "create secrets", "create configmaps"})
_ENTERING = frozenset(
    {"create pods/exec", "create pods/attach", "create pods/portforward", "create serviceaccounts/token"}
    | {"update kv/*", "patch kv/*", "delete kv/*"}
)
"""Writes that reach into what somebody else runs or keeps."""


def weigh_entries(entries: Collection[Entry], state: State) -> list[Entry]:
    """Return copies of a case's entries, in whose evidence and score `danger` counts."""
    creations = [entry for entry in entries if entry.worst.outcome == "ok" and entry.worst.action in _CREATING]
    created = {target for entry in creations for target in entry.targets}
    takes_data = any(_reads_data(entry) and not entry.finding.windows for entry in entries)
    weighed = []
    for entry in entries:
        event = entry.worst
        evidence = entry.finding.evidence
        is_sweep = entry.finding.excess.kind == "sweep"
        has_own_targets = bool(entry.targets) and not entry.more_targets and created.issuperset(entry.targets)
        if has_own_targets or is_new_namespace(state.commands, event):
            # What was just created is nobody else's.
            evidence = evidence._replace(place=1.0, target=1.0)
        step = _Step(entry, evidence, find_meaning(event).risk, 1.0 if is_sweep else evidence.volume, state)
        evidence = evidence._replace(danger=step.weigh(takes_data=takes_data))
        if evidence.danger < 1:
            evidence = evidence._replace(place=math.sqrt(evidence.place))
            if is_sweep and not _looks_around(entry):
                # Whoever builds something needs many new actions in a row.
                evidence = evidence._replace(volume=1.0)
        weighed.append(replace(entry, finding=entry.finding._replace(evidence=evidence), score=score_event(evidence)))
    return weighed


def _reads_data(entry: Entry) -> bool:
    return entry.finding.evidence.tactic in _TAKING and not entry.worst.writes


def _looks_around(entry: Entry) -> bool:
    return entry.worst.outcome == "ok" and not entry.worst.writes and entry.finding.evidence.tactic in {"", "discovery"}


@dataclass(frozen=True, slots=True)
class _Step:
    """An entry with the risk of its action, and `bulk`, the factor for using one action far more than usual."""

    entry: Entry
    evidence: Evidence
    risk: float
    bulk: float
    state: State

    def weigh(self, *, takes_data: bool) -> float:
        """Return its `danger`. `takes_data` is whether any step of the case is a new way to read secrets or data."""
        event = self.entry.worst
        evidence = self.evidence
        is_far = evidence.place * evidence.role * evidence.target * self.bulk >= _FAR
        reads_data = _reads_data(self.entry)
        if reads_data and is_far and event.outcome == "ok" and len(self.entry.targets) >= MIN_HARVEST:
            return _HARVEST
        intrudes = (is_far or takes_data) and (event.action in _ENTERING or self._destroys())
        if reads_data or intrudes or self._is_risky() or self._is_stranger() or self._is_out_of_role():
            return 1.0
        # In AWS, an account or a role is a boundary of trust, and an unused region is a hiding place.
        if event.source == "cloudtrail" and evidence.place * evidence.role >= _FAR:
            return 1.0
        is_harmful = evidence.tactic in {*_TAKING, "impact"} and event.action not in _CREATING
        if self.risk >= _MIN_USEFUL_RISK and self.bulk >= (_FAR if is_harmful else _BULK):
            return 1.0
        if self._destroys() or (evidence.hour > _UNUSUAL and self.risk >= _MIN_DOUBTFUL_RISK):
            return _DOUBTFUL
        return max(_NOVELTY, self.risk / 2)

    def _destroys(self) -> bool:
        event = self.entry.worst
        if self.evidence.tactic != "impact" or self.risk < _MIN_DOUBTFUL_RISK:
            return False
        if event.source != "kubernetes":
            return True
        return self.state.memory.count_namespace_windows(event.place, self.state.clock) >= _MIN_LIVE_WINDOWS

    def _is_risky(self) -> bool:
        """Whether the action is grave or dangerous in itself, weakens a defence, or has a risky mark."""
        if self.evidence.knowledge >= HIGH or self.risk > _MAX_ORDINARY_RISK:
            return True
        if self.evidence.tactic == "defense-evasion" and self.risk >= _MIN_EVASION_RISK:
            return True
        return any(MARKS[mark].risk >= _MIN_MARK_RISK for mark in self.entry.worst.marks if mark in MARKS)

    def _is_stranger(self) -> bool:
        """Whether the credentials may be in other hands: a new network, a denial, guessed passwords or a scan."""
        evidence = self.evidence
        excess = self.entry.finding.excess
        if excess.kind == "pages" or (
            excess.kind == "sweep" and excess.count >= _MIN_SCAN and _looks_around(self.entry)
        ):
            return True
        return evidence.network > _UNUSUAL or evidence.denials > 1 or evidence.crowd > 1 or evidence.sequence > _FAR

    def _is_out_of_role(self) -> bool:
        """Whether a program begins what programs of its sort do not. Only one that deploys is likely to build more."""
        event = self.entry.worst
        tactic = self.evidence.tactic
        if event.kind == "person" or self.entry.finding.windows or self.risk < _MIN_USEFUL_RISK:
            return False
        if event.kind == "service" and event.source == "kubernetes":
            # The controllers that delete have that job only while they finish a command, which is in no case.
            return tactic == "impact" or not classify_work(split_actor(event)[1], event.action)
        actor = self.state.memory.actors.get(event.actor)
        if actor is None or self.evidence.first_seen <= 1:
            return False
        if tactic in _TAKING or tactic == "discovery":
            return True
        return bool(tactic) and not any(habit.windows and habit.tactic in _BUILDING for habit in actor.actions.values())
