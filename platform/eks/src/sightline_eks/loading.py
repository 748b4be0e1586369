"""Reads a folder of specs, and checks what only the parts that use them can judge."""

from __future__ import annotations

from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING

from sightline_core.diagnostics import has_errors, ordered
from sightline_eks.model.reading import Reading, read_fleet

if TYPE_CHECKING:
    from pathlib import Path


def load(folder: Path) -> Reading:
    """Return the fleet of a folder, if it can be rendered, and all findings.

    Raises:
        SightlineError: A file cannot be read, or the folder has no spec.
    """
    reading = read_fleet(folder)
    if reading.fleet is None:
        return reading
    findings = list(reading.findings)
    for part in ("vault", "access", "gitops", "infrastructure"):
        if find_spec(f"sightline_eks.{part}") and find_spec(f"sightline_eks.{part}.validation"):
            findings += import_module(f"sightline_eks.{part}.validation").validate(reading.fleet)
        if has_errors(findings):
            break
    return Reading(None if has_errors(findings) else reading.fleet, ordered(findings), reading.sources)
