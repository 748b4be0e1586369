"""The result of checking one part."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_core.project.model import Part


@dataclass(frozen=True, slots=True)
class PartResult:
    """A checked part; `counts` says what it has, by singular nouns such as `test`."""

    part: Part
    findings: Sequence[Diagnostic]
    sources: Mapping[str, str] = field(default_factory=dict)
    counts: Mapping[str, int] = field(default_factory=dict)
    env: str = ""
