"""Alerts, and the incidents that group them by actor. As JSON, each is an object with these fields."""

from dataclasses import dataclass
from typing import Literal

from sightline_secops.model.events import ActorKind, Outcome, Source
from sightline_secops.model.techniques import Technique

Severity = Literal["medium", "high", "critical"]
Status = Literal["raised", "shadow", "over-budget", "suppressed"]
"""Only a `raised` incident notifies. The others are kept, so that neither budget nor feedback hides anything."""

MAX_STEPS = 100


@dataclass(frozen=True, slots=True)
class Reason:
    """Why something is suspicious.

    Attributes:
        signal: The detector's signal, such as `first-seen`.
        text: What happened, as a sentence.
        normal: What is normal for this actor, as a sentence.
        share: The part of the score that is lost without this reason's evidence, from 0 to 1.
    """

    signal: str
    text: str
    normal: str
    share: float


@dataclass(frozen=True, slots=True)
class Step:
    """An entry of a timeline: an event, or `count` events of one action and outcome.

    `targets` has the first few of `target_count` different ones. `event_id` and `origin` are those of the first event,
    `parameters` those of the one with the highest score.
    """

    start: float
    end: float
    source: Source
    action: str
    does: str
    outcome: Outcome
    count: int
    targets: tuple[str, ...]
    target_count: int
    place: str
    address: str
    agent: str
    via: tuple[str, ...]
    marks: tuple[str, ...]
    technique: Technique | None
    first_seen: bool
    score: float
    event_id: str
    origin: str
    parameters: str = ""


@dataclass(frozen=True, slots=True)
class Incident:
    """What one actor did that is suspicious.

    Attributes:
        id: Depends only on the events, so that a replay gives the same one.
        revision: Starts at 1, and grows when more events join.
        status: Whether it notifies.
        severity: How urgent it is.
        score: Higher is more suspicious.
        actor: Who did it.
        kind: What the actor is.
        group: The actor's peer group.
        start: The time of the first event, in seconds since 1970.
        end: The time of the last one.
        title: One line that says what happened.
        techniques: The most important first.
        reasons: Three, the strongest first.
        profile: What the actor usually does, when and from where, as sentences.
        next_step: What an analyst should do first.
        timeline: In order of time; of more than `MAX_STEPS`, those with the highest scores.
        event_count: The number of events, also of those that the timeline omits.
        feedback: The IDs of the feedback that lowered the score.
        grave: The grave actions or marks for which it notifies whatever the budget, in order. One that came again
            after an hour's pause is listed again. One that did not succeed ends in `(attempt)`.
    """

    id: str
    revision: int
    status: Status
    severity: Severity
    score: float
    actor: str
    kind: ActorKind
    group: str
    start: float
    end: float
    title: str
    techniques: tuple[Technique, ...]
    reasons: tuple[Reason, ...]
    profile: tuple[str, ...]
    next_step: str
    timeline: tuple[Step, ...]
    event_count: int
    feedback: tuple[str, ...] = ()
    grave: tuple[str, ...] = ()
