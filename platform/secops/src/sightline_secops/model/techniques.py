"""What is known about an action before any event was seen."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Technique:
    """A technique of MITRE ATT&CK, such as `T1562.008`, and the tactic that it serves here."""

    id: str
    name: str
    tactic: str


@dataclass(frozen=True, slots=True)
class Meaning:
    """The meaning of an action, or of a mark on an event.

    Attributes:
        risk: From 0, of no use to an attacker, to 1, hardly ever harmless.
        does: What it does, to follow the actor's name: "stops a trail".
        technique: None if it has no part in attacks.
        next_step: What an analyst should look at or do first.
    """

    risk: float
    does: str
    technique: Technique | None = None
    next_step: str = ""
