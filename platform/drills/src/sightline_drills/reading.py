"""Reads the text of a file of drills."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostics import has_errors, ordered
from sightline_core.spec import Codes, read_spec_text
from sightline_drills.codes import INVALID
from sightline_drills.spec import VERSION, DrillFile

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_core.diagnostics import Diagnostic
    from sightline_core.spec import Spec
    from sightline_drills.spec import Drill


def read_drills(text: str, file: str) -> tuple[Spec[DrillFile] | None, list[Diagnostic]]:
    """Return the drills, None if they have errors, and the findings."""
    spec, findings = read_spec_text(DrillFile, text, file, Codes(INVALID), version=VERSION)
    if spec is not None:
        names = set()
        for drill in spec.value.drills:
            span = spec.span(drill, "name")
            if drill.name in names:
                spec.report(INVALID, f"duplicate drill `{drill.name}`", span, help="rename one of them")
            names.add(drill.name)
            for name, why in _list_missing_fields(drill):
                spec.report(INVALID, f"missing field `{name}`", span, help=why)
    return None if has_errors(findings) else spec, ordered(findings)


def _list_missing_fields(drill: Drill) -> Iterator[tuple[str, str]]:
    if not drill.start and (drill.stop or drill.fires):
        yield "start", "add the command or request that starts the fault"
    if drill.start and not drill.stop:
        yield "stop", "add the command or request that ends the fault"
    if drill.start and not drill.service:
        yield "service", "name the service at fault"
    if not drill.longest_s:
        yield "for", "without `fires`, say how long the monitors must stay quiet, such as `for: 10m`"
