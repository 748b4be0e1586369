"""Writes the reports of a run to a directory: a self-contained HTML page, JSON and CSV."""

import csv
import io
import os
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import log
from sightline_synthetics.load import report
from sightline_synthetics.load.launcher import REPORT_FILES, REPORT_FOLDER
from sightline_synthetics.load.report_page import format_page
from sightline_synthetics.load.verdict import Run, Verdict

if TYPE_CHECKING:
    from sightline_synthetics.load.settings import LoadSettings

_ENDPOINT = (
    "method", "name", "requests", "failures", "fail_ratio", "p50_ms", "p95_ms", "p99_ms", "mean_ms", "max_ms",
    "slowest_trace_id",
)  # fmt: skip
_INTERVAL = ("second", "asked_rate", "visit_rate", "requests", "failures", "mean_ms", "max_ms", "late_visits", "p95_ms")


def require_folder(settings: LoadSettings) -> None:
    """Create the directory of the reports, if any, so that a long run does not end without them.

    Raises:
        SightlineError: it cannot be written.
    """
    if not settings.report:
        return
    try:
        Path(settings.report).mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise _refuse(settings, str(error)) from error
    if not os.access(settings.report, os.W_OK | os.X_OK):
        raise _refuse(settings, "permission denied")


def remove_reports(settings: LoadSettings) -> None:
    """Delete those of an earlier run, unless they are the baseline. Only locust knows a locustfile's directory."""
    if settings.report:
        for file in REPORT_FOLDER.find_reports(Path(settings.report), filter(None, [settings.baseline])):
            with suppress(OSError):
                file.unlink()


def write_reports(run: Run, verdict: Verdict) -> None:
    """Write `REPORT_FILES`, if the settings name a directory.

    Raises:
        SightlineError: one cannot be written.
    """
    if not run.settings.report:
        return
    data = {**report.as_json(run, verdict), "timeline": report.list_intervals(run)}
    texts = (
        format_page(run, verdict, data),
        dumps(envelope(data)),
        as_csv(_ENDPOINT, data["endpoints"]),
        as_csv(_INTERVAL, data["timeline"]),
    )
    try:
        for name, text in zip(REPORT_FILES, texts, strict=True):
            atomic_files.write_bytes(Path(run.settings.report, name), text.encode(errors="replace"))
    except OSError as error:
        raise _refuse(run.settings, str(error)) from error


def as_csv(columns: Sequence[str], rows: Iterable[dict[str, Any]]) -> str:
    """Return a table with a header. A text that a spreadsheet would run as a formula gets a leading `'`."""
    text = io.StringIO()
    writer = csv.writer(text)
    writer.writerow(columns)
    writer.writerows([_as_cell(row[column]) for column in columns] for row in rows)
    return text.getvalue()


def _as_cell(value: object) -> object:
    if not isinstance(value, str):
        return value
    text = log.visible(value)
    return f"'{text}" if text.lstrip().startswith(("=", "+", "-", "@")) else text


def _refuse(settings: LoadSettings, why: str) -> SightlineError:
    return SightlineError("cannot write the reports", where=settings.report, why=why, help="use another directory")
