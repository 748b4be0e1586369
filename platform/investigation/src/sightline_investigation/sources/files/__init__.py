"""Investigates OTLP JSON lines, as the file exporter of the OpenTelemetry Collector writes them."""

from __future__ import annotations

import tempfile
from dataclasses import replace
from typing import TYPE_CHECKING

import duckdb

from sightline_core.errors import SightlineError
from sightline_investigation.sources.files.loading import load
from sightline_investigation.spans import analysis

if TYPE_CHECKING:
    from pathlib import Path

    from sightline_investigation.model import Question, Report

_CONFIG = {"memory_limit": "700MB", "autoinstall_known_extensions": False, "autoload_known_extensions": False}
_MAX_THREADS = 4
"""Each takes its own memory."""


def investigate(question: Question, files: Path, baseline_files: Path | None = None) -> Report:
    """Return the report, whose `missing` also names what could not be read.

    Raises:
        SightlineError: a path has no OTLP JSON, or the temporary folder is full.
    """
    with (
        tempfile.TemporaryDirectory(prefix="sightline-investigate-") as spill,
        duckdb.connect(config={**_CONFIG, "threads": _MAX_THREADS, "temp_directory": spill}) as connection,
    ):
        connection.execute("SET enable_progress_bar = false")
        try:
            skipped = load(connection, files, baseline_files)
            report = analysis.investigate(connection, question)
        except (duckdb.OutOfMemoryException, duckdb.IOException) as error:
            raise SightlineError(
                "the files need more memory or temporary space",
                where=str(files),
                why=str(error).partition("\n")[0],
                help="name a folder with only the files around the incident, or set TMPDIR to a larger disk",
            ) from error
    return replace(report, missing=(*skipped, *report.missing))
