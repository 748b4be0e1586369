"""Loads the journeys and probes of a directory, and selects among them."""

import os
import uuid
from collections.abc import Mapping, Sequence
from contextlib import closing
from pathlib import Path
from typing import cast

from sightline_core.diagnostics import ordered
from sightline_core.errors import SightlineError
from sightline_core.installation import require_extra
from sightline_core.project.discovery import find_folder
from sightline_core.shop_files import shop_path
from sightline_core.suggestions import suggestion
from sightline_synthetics.check_model import Catalog, Check
from sightline_synthetics.journeys.discovery import JourneyFiles, report_unusable
from sightline_synthetics.journeys.model import Suite
from sightline_synthetics.journeys.worker_messages import Collect, Collected
from sightline_synthetics.journeys.worker_pool import START_SILENCE_S, Setup, WorkerLostError, WorkerProcess
from sightline_synthetics.probes.loader import load_probes
from sightline_synthetics.suites.layout import read_layout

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


def load_catalog(directory: Path, target: str = "") -> Catalog:
    """Return the checks of a directory. What is wrong in a file is a finding, and concerns only that file.

    `target` is the base URL with which pytest collects tests; default: SIGHTLINE_TARGET.

    Raises:
        SightlineError: the directory is missing.
    """
    if not directory.is_dir():
        raise SightlineError(
            "directory of journeys not found", where=str(directory), help=f"use --dir, or set {VARIABLE}"
        )
    files = JourneyFiles(directory)
    layout = read_layout(files.directory)
    with files.importing():
        journeys, findings = files.find_journeys(layout.declaring)
    loaded = load_probes(directory)
    findings += loaded.findings
    tests = _collect(files.directory, target, [*journeys, *loaded.probes]) if layout.has_suite else Collected()
    findings += [finding for finding in tests.findings if finding not in findings]
    declared: list[Check] = [*journeys, *tests.journeys, *loaded.probes]
    checks: dict[str, Check] = {}
    for check in declared:
        first = checks.setdefault(check.name, check)
        if first is not check:
            message = f"duplicate name `{check.name}`, also in {first.span}"
            fix = "rename one; until then, only the first one runs"
            findings.append(report_unusable(message, check.span, fix))
    return Catalog(
        checks, tuple(ordered(findings)), {**files.sources, **tests.sources, **loaded.sources}, tests.imported
    )


def _collect(directory: Path, target: str, others: Sequence[Check]) -> Collected:
    """Ask a worker, since a suite's imports and hooks may do anything, and cannot be undone for the next revision."""
    require_extra("browser", "pytest_playwright", what="a pytest suite")
    suite, taken = Suite(directory, uuid.uuid4().hex), frozenset(check.name for check in others)
    try:
        with closing(WorkerProcess(os.environ, Setup(suite=suite))) as worker:
            worker.send(Collect(suite, target or os.environ.get("SIGHTLINE_TARGET", ""), taken))
            return cast("Collected", worker.receive())
    except WorkerLostError:
        message = f"pytest crashed, or took more than {START_SILENCE_S} s to collect {directory}"
        return Collected(findings=(report_unusable(message, None, "try `python -m pytest --collect-only` there"),))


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
