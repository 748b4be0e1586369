"""A package of a lock file."""

from __future__ import annotations

import re
from dataclasses import dataclass

_PINNED = re.compile(r"sha(?:256|384|512)\W{1,4}[\w+/]{40}|(?<![0-9a-f])[0-9a-f]{40}(?![0-9a-f])|sha1-[\w+/]{27}=")
"""A hash of the content, or a whole commit."""


@dataclass(frozen=True, slots=True)
class Package:
    """A third-party package; `kind` is the type of its package URL. It is `pinned` by a hash or a commit."""

    kind: str
    name: str
    version: str
    pinned: bool

    def __str__(self) -> str:
        return f"{self.name}@{self.version}" if self.version else self.name


def has_hash(*values: object) -> bool:
    """Whether a hash or a whole commit is among some values of a lock."""
    return bool(_PINNED.search(str(values)))
