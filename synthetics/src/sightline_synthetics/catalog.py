"""Loads the journeys and probes of a directory, and selects among them."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, ordered, page
from sightline_core.errors import SightlineError
from sightline_core.project.discovery import find_folder
from sightline_core.shop import shop_path
from sightline_core.suggest import suggestion
from sightline_synthetics.checks import Catalog, Check
from sightline_synthetics.codes import UNUSABLE
from sightline_synthetics.journeys.discovery import JourneyFiles
from sightline_synthetics.probes.loading import load_probes

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

VARIABLE = "SIGHTLINE_JOURNEYS"


def find_directory(environ: Mapping[str, str], given: Path | None = None) -> Path:
    """Return the directory of the journeys: as given, else SIGHTLINE_JOURNEYS, else the project's, else the shop's."""
    if given is not None:
        return given
    if environ.get(VARIABLE):
        return Path(environ[VARIABLE])
    if declared := find_folder("journeys"):
        return declared.resolve()
    here = Path.cwd() / "synthetics" / "journeys"
    return here if here.is_dir() else shop_path("synthetics/journeys")


def load_catalog(directory: Path) -> Catalog:
    """Return the checks of a directory. What is wrong in a file is a finding, and concerns only that file.

    Raises:
        SightlineError: the directory is missing.
    """
    if not directory.is_dir():
        raise SightlineError(
            "directory of journeys not found", where=str(directory), help=f"use --dir, or set {VARIABLE}"
        )
    files = JourneyFiles(directory)
    with files.importing():
        journeys, findings = files.find_journeys()
    loaded = load_probes(directory)
    findings += loaded.findings
    found: list[Check] = [*journeys, *loaded.probes]
    checks: dict[str, Check] = {}
    for check in found:
        first = checks.setdefault(check.name, check)
        if first is not check:
            message = f"duplicate name `{check.name}`, also in {first.span}"
            fix = "rename one; until then, only the first one runs"
            findings.append(Diagnostic(UNUSABLE, Severity.ERROR, message, check.span, help=fix, url=page(UNUSABLE)))
    return Catalog(checks, tuple(ordered(findings)), {**files.sources, **loaded.sources})


def select_checks(catalog: Catalog, names: Sequence[str] = (), tags: Sequence[str] = ()) -> list[Check]:
    """Return the named checks (default: all) that have all of the tags.

    Raises:
        SightlineError: a name is unknown.
    """
    for name in names:
        if name not in catalog.checks:
            raise SightlineError(
                f"unknown journey `{name}`",
                why="\n".join(finding.message for finding in catalog.findings),
                help=suggestion(name, catalog.checks, f"available: {', '.join(catalog.checks) or 'none'}"),
            )
    named = [catalog.checks[name] for name in dict.fromkeys(names or catalog.checks)]
    return [check for check in named if set(tags) <= set(check.tags)]
