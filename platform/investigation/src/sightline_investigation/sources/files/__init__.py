"""Investigates OTLP JSON, such as the file exporter of the OpenTelemetry Collector writes."""

from dataclasses import replace
from pathlib import Path

import duckdb

from sightline_core.errors import SightlineError
from sightline_investigation.journeys.questions import add_failed_run, choose_period
from sightline_investigation.model import Question, Report
from sightline_investigation.sources.files.loader import load
from sightline_investigation.spans import analysis
from sightline_investigation.spans.duckdb_tables import Database, open_scratch
from sightline_investigation.spans.journey_runs import find_failed_run


def investigate(question: Question, files: Path, baseline_files: Path | None = None) -> Report:
    """Return the report, whose `missing` also names what could not be read.

    Raises:
        SightlineError: a path has no OTLP JSON, or the temporary folder is full.
    """
    with open_scratch("500MB") as connection:
        try:
            skipped = load(connection, files, baseline_files)
            report = analysis.investigate(connection, question)
            if not question.services:
                period = choose_period(question, report.window.end)
                report = add_failed_run(report, find_failed_run(Database(connection), report.env, period), question)
        except (duckdb.OutOfMemoryException, duckdb.IOException) as error:
            raise SightlineError(
                "the files need more memory or temporary space",
                where=str(files),
                why=str(error).partition("\n")[0],
                help="name a folder with only the files around the incident, or set TMPDIR to a larger disk",
            ) from error
    return replace(report, missing=(*skipped, *report.missing))
