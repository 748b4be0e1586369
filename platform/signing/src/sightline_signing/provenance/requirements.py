"""The requirements of a track of SLSA, and the level that follows from them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from sightline_signing.policy.patterns import matches

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sightline_core.codes import Code
    from sightline_signing.policy.spec import Builder
    from sightline_signing.verification.results import Claim

State = Literal["met", "missing", "unchecked"]
"""A requirement is unchecked if it depends on one that is missing."""
Outcome = tuple[State, str]
UNCHECKED: Outcome = ("unchecked", "")
_LONGEST = 1024


@dataclass(frozen=True, slots=True)
class Requirement:
    """What a level needs; `why` says how it is met, or what is wrong."""

    level: int
    name: str
    code: Code
    state: State
    why: str


@dataclass(frozen=True, slots=True)
class Track:
    """The Build or the Source track, with its requirements from the lowest level."""

    name: str
    requirements: tuple[Requirement, ...]

    @property
    def level(self) -> int:
        """The highest level whose requirements, and all below, are met."""
        unmet = [requirement.level for requirement in self.requirements if requirement.state != "met"]
        return min(unmet) - 1 if unmet else self.requirements[-1].level


def find_cap(systems: Iterable[Builder], name: str, claim: Claim) -> int:
    """Return the highest level that the policy gives this id together with the claim's signer; 0 if it gives none."""
    return max((each.max_level for each in find_named(systems, name) if {*each.signers} & {*claim.signers}), default=0)


def find_named(systems: Iterable[Builder], name: str) -> list[Builder]:
    """Return the entries of the policy whose pattern matches an id."""
    return [system for system in systems if 0 < len(name) <= _LONGEST and matches(system.id, name)]
