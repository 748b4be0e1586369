"""What is signed: an observation for each check, and a record of the run that lists them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date as Day  # noqa: N812 - a field is called `date`
from datetime import datetime
from enum import StrEnum
from typing import Any


class Outcome(StrEnum):
    """How a check ended."""

    PASSED = "passed"
    FAILED = "failed"
    ERROR = "could-not-run"
    NOT_CONFIGURED = "not-configured"


@dataclass(frozen=True, slots=True)
class Definition:
    """A check without its code; `max_age` is in seconds, and `plugin` is its file unless it is built in."""

    id: str
    title: str
    controls: Mapping[str, str]
    fix: str
    max_age: int
    plugin: str


@dataclass(frozen=True, slots=True)
class Observation:
    """What one check found.

    Attributes:
        system: The name of what was examined.
        check: The ID of the check.
        title: What is true if it passes.
        time: When it began.
        outcome: How it ended.
        summary: What was examined, or why nothing was.
        problems: What is wrong.
        facts: Details, as JSON values.
        inputs: The SHA-256 of what it read, by name.
        configuration: The SHA-256 of `compliance.yaml`.
    """

    system: str
    check: str
    title: str
    time: datetime
    outcome: Outcome
    summary: str
    problems: tuple[str, ...]
    facts: Mapping[str, Any]
    inputs: Mapping[str, str]
    configuration: str


@dataclass(frozen=True, slots=True)
class Declared:
    """A declaration, with the SHA-256 that the run found for each document, and those that it is `bound` to."""

    controls: tuple[str, ...]
    owner: str
    statement: str
    date: Day
    expires: Day
    documents: Mapping[str, str]
    # OSCAL's UUID of a declaration is derived from its repr, and must stay.
    bound: Mapping[str, str] = field(default_factory=dict, repr=False)

    def list_changed(self, present: Mapping[str, str]) -> list[str]:
        """Return the bound documents that had another digest in the run, or have another one in `present`."""
        return [
            name
            for name, digest in self.bound.items()
            if self.documents.get(name) != digest or present.get(name, digest) != digest
        ]

    def is_in_force(self, day: Day, present: Mapping[str, str]) -> bool:
        """Whether it counts on a day; `present` is as in `list_changed`."""
        return self.date <= day <= self.expires and not self.list_changed(present)


@dataclass(frozen=True, slots=True)
class Scope:
    """What people stated; `exclusions` and `inclusions` are justifications by control, `switched_off` by check."""

    description: str
    declarations: tuple[Declared, ...]
    exclusions: Mapping[str, str]
    inclusions: Mapping[str, str]
    switched_off: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Run:
    """The record of a run. Digests are the SHA-256 of statements, so line endings of the files do not matter.

    Attributes:
        system: The name of what was examined.
        number: Its place in the evidence folder, from 1.
        time: When it ended.
        previous: The digest of the record before it; empty if there was none.
        configuration: The SHA-256 of `compliance.yaml`.
        tool: The version of Sightline.
        checks: All checks that the project had, also those that did not run.
        observations: The digests of its observations, by check.
        outcomes: How those ended, so that the history of a check can be told from the records alone.
        scope: What people stated at that time.
    """

    system: str
    number: int
    time: datetime
    previous: str
    configuration: str
    tool: str
    checks: tuple[Definition, ...]
    observations: Mapping[str, str]
    outcomes: Mapping[str, Outcome]
    scope: Scope


@dataclass(frozen=True, slots=True)
class SignedFile:
    """A file with a valid signature.

    Attributes:
        path: Its path in the evidence folder.
        content: The DSSE envelope.
        digest: The SHA-256 of the statement in it.
        keyid: The SHA-256 of the public key that signed it.
        signature: The signature, in base64.
    """

    path: str
    content: bytes
    digest: str
    keyid: str
    signature: str
