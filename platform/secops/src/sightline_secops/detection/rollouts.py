"""Roll-outs: several programs begin the same thing. The first cannot be told from an attack; the others can wait."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_secops.detection.clock import MINUTE
from sightline_secops.detection.event_features import name_groups, name_habit
from sightline_secops.detection.evidence import score_event

if TYPE_CHECKING:
    from sightline_secops.detection.cases import Case, Entry
    from sightline_secops.detection.profile_store import ProfileStore
    from sightline_secops.detection.volume import Excess

ROLL_OUT_SPAN, ROLL_OUT_WAIT = 60 * MINUTE, 15 * MINUTE
"""For this span after an incident about a change, further changes wait before they are raised.

In a roll-out, several programs begin the same action, and the first cannot be distinguished from an attack.
"""

_MAX_CHANGE_KNOWLEDGE = 10.0
_MIN_ADOPTERS = 3
_BULK_CALLS, _BULK_GAP = 30, 5.0
"""More calls than this, with fewer seconds between them on average, are bulk use."""


def is_change(entry: Entry) -> bool:
    """Whether a deployment could explain an entry: a program's new action, not a high-risk one, from its own network."""
    evidence = entry.finding.evidence
    usual = entry.worst.kind == "workload" and evidence.network <= 1.5
    return usual and evidence.first_seen > 1 and evidence.knowledge < _MAX_CHANGE_KNOWLEDGE


def excuse_changes(case: Case, memory: ProfileStore) -> None:
    """Take the novelty from the changes in a case that other programs have made since, too."""
    excused = [entry for entry in case.entries.values() if is_change(entry) and _is_rolled_out(entry, memory)]
    for entry in excused:
        volume = entry.finding.evidence.volume if _is_bulk(entry.finding.excess) else 1.0
        evidence = entry.finding.evidence._replace(first_seen=1.0, peers=1.0, place=1.0, hour=1.0, volume=volume)
        entry.finding, entry.score = entry.finding._replace(evidence=evidence), score_event(evidence)
        memory.excuse(entry.worst)
    if excused:
        case.top = max(entry.score for entry in case.entries.values())


def _is_bulk(excess: Excess) -> bool:
    """Whether a roll-out does not explain an excess: many targets, or many calls at once."""
    return excess.kind == "spread" or (excess.count > _BULK_CALLS and excess.span < _BULK_GAP * excess.count)


def _is_rolled_out(entry: Entry, memory: ProfileStore) -> bool:
    everybody = memory.groups.get(name_groups(entry.worst)[1])
    edge = everybody.actions.get(name_habit(entry.worst)) if everybody else None
    if edge is None:
        return False
    # The window in which the first began may have closed since.
    return edge.adopters + (edge.members if edge.windows <= 1 else -edge.members / 2) >= _MIN_ADOPTERS
