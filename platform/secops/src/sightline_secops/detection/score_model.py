"""The arithmetic of scores. Everything that an incident's score depends on is in its `Evidence`."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

__all__ = ["remove_signal", "score_evidence"]

NOTABLE = 1.0
"""Events with a lower score are routine, and join no incident."""


class Evidence(NamedTuple):
    """What each signal says about an event, as a factor; 1 says nothing.

    `rarity` is at most 1: it is the discount for a habit. `tactic` is that of the event's technique.
    """

    knowledge: float = 1.0
    rarity: float = 1.0
    first_seen: float = 1.0
    peers: float = 1.0
    network: float = 1.0
    place: float = 1.0
    role: float = 1.0
    target: float = 1.0
    hour: float = 1.0
    volume: float = 1.0
    crowd: float = 1.0
    denials: float = 1.0
    sequence: float = 1.0
    tactic: str = ""


SIGNALS = tuple(name.replace("_", "-") for name in Evidence._fields if name not in {"rarity", "tactic"})


def weigh_risk(risk: float) -> float:
    """Return the factor of a risk from the tables: 0.2 for none, 1.5 for 0.1, 7 for 0.5, 55 for 1."""
    return math.exp(4 * risk) * min(1.0, 0.2 + 8 * risk)


def score_event(evidence: Evidence) -> float:
    """Return the score of one event. A habit excuses the action, but not what is unusual about its circumstances."""
    knowledge, rarity, first, peers, network, place, role, target, hour, volume, crowd, denials, sequence, _ = evidence
    unusual = first * peers * network * place * role * target * hour * volume * crowd
    return knowledge * denials * sequence * (rarity + unusual - 1)


def find_tactics(evidence: Sequence[Evidence]) -> list[str]:
    """Return the tactics of the steps that are no routine and have a tenth of the highest score, in their order."""
    scores = [score_event(step) for step in evidence]
    least = max(3 * NOTABLE, max(scores, default=0.0) / 10)
    tactics = (
        step.tactic
        for step, score in zip(evidence, scores, strict=True)
        if score >= least and (step.rarity >= 0.5 or step.volume >= 2)
    )
    return [tactic for tactic in dict.fromkeys(tactics) if tactic]


def score_evidence(evidence: Sequence[Evidence]) -> float:
    """Return the score of an incident from the evidence of its steps.

    The n-th strongest step counts 1/n^1.5, so that no amount of small things outweighs a grave one by much. Each tactic
    after the first adds a quarter.
    """
    scores = sorted(map(score_event, evidence), reverse=True)
    progress = 1 + min(4, max(0, len(find_tactics(evidence)) - 1)) / 4
    return progress * sum(score / (rank * math.sqrt(rank)) for rank, score in enumerate(scores, 1))


def remove_signal(evidence: Sequence[Evidence], signal: str) -> tuple[Evidence, ...]:
    """Return the evidence as it would be if one signal had said nothing."""
    at = Evidence._fields.index(signal.replace("-", "_"))
    tactics = signal not in {"knowledge", "sequence"}
    return tuple(Evidence._make((*step[:at], 1.0, *step[at + 1 : -1], step.tactic * tactics)) for step in evidence)
