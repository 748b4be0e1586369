"""The arithmetic of scores. Everything that an incident's score depends on is in its `Evidence`."""

import math
from collections.abc import Sequence
from typing import Any, NamedTuple

__all__ = ["remove_signal", "score_evidence"]

NOTABLE = 1.0
"""Events with a lower score are routine, and join no incident."""

MAX_NOVELTY = 30.0
"""No incident scores more if all of its steps are merely new."""

HIGH = 100.0
CRITICAL = 400.0
"""The scores from which an incident has these severities."""


class Evidence(NamedTuple):
    """What each signal says about an event, as a factor; 1 says nothing.

    `rarity` is at most 1: it is the discount for a habit. `tactic` is that of the event's technique. `danger`
    is the weight that a step gets in an incident; below 1, the step is merely new.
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
    danger: float = 1.0


SIGNALS = tuple(name.replace("_", "-") for name in Evidence._fields if name not in {"rarity", "tactic", "danger"})


def weigh_risk(risk: float) -> float:
    """Return the factor of a risk from the tables: 0.2 for none, 1.5 for 0.1, 7 for 0.5, 55 for 1."""
    return math.exp(4 * risk) * min(1.0, 0.2 + 8 * risk)


def make_grave(evidence: Evidence) -> Evidence:
    """Return the evidence of a grave action: it is at least `HIGH`, and no habit excuses it."""
    return evidence._replace(knowledge=max(evidence.knowledge, HIGH), rarity=1.0)


def is_grave(evidence: Evidence) -> bool:
    """Whether evidence is from `make_grave`. No risk in the tables has such a factor."""
    return evidence.knowledge >= HIGH


def score_event(evidence: Evidence) -> float:
    """Return the score of one event. A habit excuses the action, but not what is unusual about its circumstances."""
    knowledge, rarity, first, peers, network, place, role, target, hour, volume, crowd, denials, sequence, _, danger = (
        evidence
    )
    unusual = first * peers * network * place * role * target * hour * volume * crowd
    return danger * knowledge * denials * sequence * (rarity + unusual - 1)


def find_tactics(evidence: Sequence[Evidence]) -> list[str]:
    """Return the tactics of the steps that show danger, are no routine and have a tenth of the highest score."""
    scores = [score_event(step) for step in evidence]
    least = max(3 * NOTABLE, max(scores, default=0.0) / 10)
    tactics = (
        step.tactic
        for step, score in zip(evidence, scores, strict=True)
        if score >= least and step.danger >= 1 and (step.rarity >= 0.5 or step.volume >= 2)
    )
    return [tactic for tactic in dict.fromkeys(tactics) if tactic]


def score_evidence(evidence: Sequence[Evidence]) -> float:
    """Return the score of an incident from the evidence of its steps.

    The n-th strongest step counts 1/n^1.5, so that no amount of small things outweighs a big one by much. Each tactic
    after the first adds a quarter. The steps that are merely new count as one, which stays below `MAX_NOVELTY`.
    """
    novelty = _add_scores([score_event(step) for step in evidence if step.danger < 1])
    scores = [score_event(step) for step in evidence if step.danger >= 1]
    scores.append(MAX_NOVELTY * math.tanh(novelty / MAX_NOVELTY))
    progress = 1 + min(4, max(0, len(find_tactics(evidence)) - 1)) / 4
    return progress * _add_scores(scores)


def _add_scores(scores: Sequence[float]) -> float:
    return sum(score / (rank * math.sqrt(rank)) for rank, score in enumerate(sorted(scores, reverse=True), 1))


def remove_signal(evidence: Sequence[Evidence], signal: str) -> tuple[Evidence, ...]:
    """Return the evidence as it would be if one signal had said nothing."""
    neutral: dict[str, Any] = {signal.replace("-", "_"): 1.0}
    if signal in {"knowledge", "sequence"}:
        neutral["tactic"] = ""
    return tuple(step._replace(**neutral) for step in evidence)
