"""Tells the steps of a case that show danger from those that are merely new. Most honest work is new once.

A merely new step keeps more of its score if it is risky or destroys something. It keeps nearly all at an hour that is
odd for its actor, because honest one-off work can usually wait for working hours.
"""

import math
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_secops.detection.cases import MIN_HARVEST, Entry
from sightline_secops.detection.event_features import find_meaning, is_guess
from sightline_secops.detection.recent_commands import is_new_namespace
from sightline_secops.detection.score_model import Evidence, is_grave, score_event
from sightline_secops.knowledge.controllers import classify_work, is_controller
from sightline_secops.knowledge.marks import MARKS
from sightline_secops.model.events import split_actor

if TYPE_CHECKING:
    from sightline_secops.detection.snapshots import State

# The weights of a step. All that are below 1 count as merely new.
_NOVELTY = 1 / 6
_DESTRUCTION = 0.5
_ODD_HOUR = 0.9
_HARVEST = 2.0

_OFF_JOB = 4.0
"""The factor `first_seen` of a controller without a history. Its job is known all the same."""

# Risks, as knowledge/data/README.md explains them.
_MAX_ORDINARY_RISK = 0.55
_MIN_MARK_RISK = 0.5
_MIN_EVASION_RISK = 0.4
_MIN_USEFUL_RISK = 0.2
_MIN_CHANGE_RISK = 0.1

# From these factors on, a circumstance is unusual, a step reaches far beyond the actor's own, and calls are in bulk.
_UNUSUAL = 1.5
_FAR = 2.0
_BULK = 4.0

_MIN_SCAN = 25
"""Fewer new actions in a row are what `kubectl get all` or a new chart needs."""
_MIN_LIVE_WINDOWS = 3
"""A namespace that was used in fewer windows is no loss to anybody."""

_TAKING = frozenset({"credential-access", "collection", "exfiltration"})
_BUILDING = frozenset({"execution", "persistence", "privilege-escalation"})
_CREATING = frozenset({"create kv/*", "create secrets"})
_ENTERING = frozenset(
    {"create pods/exec", "create pods/attach", "create pods/portforward", "create serviceaccounts/token"}
)
_OVERWRITING = frozenset({"update kv/*", "patch kv/*", "delete kv/*", "delete secrets"})


def weigh_entries(entries: Collection[Entry], state: State) -> list[Entry]:
    """Return copies of a case's entries, in whose evidence and score `danger` counts."""
    creations = [entry for entry in entries if entry.worst.outcome == "ok" and entry.worst.action in _CREATING]
    created = {target for entry in creations for target in entry.targets}
    takes_data = any(_reads_data(entry) and not entry.finding.windows for entry in entries)
    denials = sum(len(entry.targets) or 1 for entry in entries if entry.worst.outcome == "denied")
    weighed = []
    for entry in entries:
        evidence = entry.finding.evidence
        has_own_targets = bool(entry.targets) and not entry.more_targets and created.issuperset(entry.targets)
        if has_own_targets or is_new_namespace(state.commands, entry.worst):
            # What was just created is nobody else's.
            evidence = evidence._replace(place=1.0, target=1.0)
        step = _Step(entry, evidence, find_meaning(entry.worst).risk, takes_data, denials >= MIN_HARVEST, state)
        evidence = step.weigh()
        weighed.append(replace(entry, finding=entry.finding._replace(evidence=evidence), score=score_event(evidence)))
    return weighed


def _reads_data(entry: Entry) -> bool:
    return entry.worst.outcome == "ok" and not entry.worst.writes and entry.finding.evidence.tactic in _TAKING


@dataclass(frozen=True, slots=True)
class _Step:
    """An entry in its case.

    Attributes:
        risk: That of its action or mark.
        takes_data: Whether any step of the case reads secrets or data by an action that is new for the actor.
        probes: Whether the actor was denied several different things.
    """

    entry: Entry
    evidence: Evidence
    risk: float
    takes_data: bool
    probes: bool
    state: State

    @property
    def is_sweep(self) -> bool:
        """Whether its `volume` counts new actions in a row, and not the uses of one action."""
        return self.entry.finding.excess.kind == "sweep"

    @property
    def bulk(self) -> float:
        """The factor for using its action far more than usual."""
        return 1.0 if self.is_sweep else self.evidence.volume

    @property
    def reach(self) -> float:
        """The factor for going beyond the actor's own places, roles, targets and numbers."""
        return self.evidence.place * self.evidence.role * self.evidence.target * self.bulk

    def weigh(self) -> Evidence:
        """Return its evidence with `danger`."""
        evidence = self.evidence
        if evidence.first_seen == 1 and self._leaves_job():
            evidence = evidence._replace(first_seen=_OFF_JOB)
        if _reads_data(self.entry) and (self.reach >= _FAR or not self.entry.finding.windows):
            is_harvest = self.reach >= _FAR and len(self.entry.targets) >= MIN_HARVEST
            return evidence._replace(danger=_HARVEST if is_harvest else 1.0)
        signs = (self._is_risky, self._is_stranger, self._is_probe, self._intrudes, self._is_bulk, self._leaves_role)
        if any(sign() for sign in signs):
            return evidence
        # Whoever builds something goes to a new place, and needs many new actions in a row.
        evidence = evidence._replace(place=math.sqrt(evidence.place))
        if self.is_sweep and not self._looks_around():
            evidence = evidence._replace(volume=1.0)
        if evidence.hour > _UNUSUAL and self.risk >= _MIN_CHANGE_RISK:
            # Chores can wait for working hours.
            return evidence._replace(danger=_ODD_HOUR, hour=evidence.hour**2)
        return evidence._replace(danger=_DESTRUCTION if self._destroys() else max(_NOVELTY, self.risk / 2))

    def _is_risky(self) -> bool:
        """Whether the action is grave or dangerous in itself, weakens a defence, or has a risky mark."""
        if is_grave(self.evidence) or self.risk > _MAX_ORDINARY_RISK:
            return True
        if self.evidence.tactic == "defense-evasion" and self.risk >= _MIN_EVASION_RISK:
            return True
        return any(MARKS[mark].risk >= _MIN_MARK_RISK for mark in self.entry.worst.marks if mark in MARKS)

    def _is_stranger(self) -> bool:
        """Whether the credentials may be in other hands: a new network, or a guessed password."""
        return self.evidence.network > _UNUSUAL or self.evidence.crowd > 1 or self.evidence.sequence > _FAR

    def _is_probe(self) -> bool:
        """Whether it scans, or tries what is not allowed. People are denied a harmless thing now and then."""
        event = self.entry.worst
        excess = self.entry.finding.excess
        if excess.kind == "pages" or (self.is_sweep and excess.count >= _MIN_SCAN and self._looks_around()):
            return True
        is_slip = event.kind == "person" and self.risk < _MIN_USEFUL_RISK and not self.probes and not is_guess(event)
        return self.evidence.denials > 1 and not is_slip

    def _intrudes(self) -> bool:
        """Whether it reaches into what somebody else runs or keeps."""
        event = self.entry.worst
        if event.action in _ENTERING:
            return self.takes_data or self.reach >= _UNUSUAL
        # In AWS, an account or a role is a boundary of trust, and an unused region is a hiding place.
        if event.source == "cloudtrail" and self.evidence.place * self.evidence.role >= _FAR:
            return True
        return self.reach >= _FAR and ((event.action in _OVERWRITING and event.outcome == "ok") or self._destroys())

    def _is_bulk(self) -> bool:
        """Whether it does much of what an attacker needs. Changing many settings is a script's ordinary job."""
        tactic = self.evidence.tactic
        is_harmful = tactic in _TAKING or (tactic == "impact" and self.entry.worst.source == "cloudtrail")
        if self.risk < (_MIN_CHANGE_RISK if is_harmful or tactic == "discovery" else _MIN_USEFUL_RISK):
            return False
        return self.bulk >= (_FAR if is_harmful else _BULK)

    def _leaves_role(self) -> bool:
        """Whether a program begins what programs of its sort do not. Only one that deploys is likely to build more."""
        event = self.entry.worst
        tactic = self.evidence.tactic
        if event.kind == "person" or self.entry.finding.windows or self.risk < _MIN_CHANGE_RISK:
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

    def _leaves_job(self) -> bool:
        """Whether one of Kubernetes' controllers does something new that no command explains."""
        event = self.entry.worst
        actor = split_actor(event)[1]
        if self.entry.finding.windows or self.risk < _MIN_CHANGE_RISK or not is_controller(actor):
            return False
        return self._is_risky() or self._leaves_role()

    def _looks_around(self) -> bool:
        event = self.entry.worst
        return event.outcome == "ok" and not event.writes and self.evidence.tactic in {"", "discovery"}

    def _destroys(self) -> bool:
        event = self.entry.worst
        if self.evidence.tactic != "impact" or self.risk < _MIN_USEFUL_RISK:
            return False
        if event.source != "kubernetes":
            return True
        return self.state.memory.count_namespace_windows(event.place, self.state.clock) >= _MIN_LIVE_WINDOWS
