"""Writes a generated run as the files that its four sources would have written, with a truth file."""

from __future__ import annotations

import datetime as dt
import gzip
from itertools import groupby
from typing import TYPE_CHECKING, Any

import orjson

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_secops.bench.company.roster import HOUR
from sightline_secops.bench.ground_truth import LOGS, TRUTH, format_truth

if TYPE_CHECKING:
    from pathlib import Path

    from sightline_secops.bench.generator import Run


def write_run(run: Run, folder: Path) -> int:
    """Write a gzip file for each source and hour, and last the truth. Return the number of events.

    CloudTrail's files have a list of `Records`, the others have JSON lines.

    Raises:
        SightlineError: the folder is not empty, or cannot be written.
    """
    count = 0
    try:
        if folder.exists() and any(folder.iterdir()):
            raise SightlineError("the folder is not empty", where=str(folder), help="name a new folder")
        for hour, entries in groupby(run.records(), key=lambda entry: int(entry[0] // HOUR)):
            by_source: dict[str, list[dict[str, Any]]] = {}
            for _, source, record in entries:
                by_source.setdefault(source, []).append(record)
                count += 1
            began = dt.datetime.fromtimestamp(hour * HOUR, dt.UTC)
            for name, records in by_source.items():
                _write_file(folder / LOGS / name / f"{began:%Y/%m/%d}" / f"{began:%Y%m%dT%H%MZ}", name, records)
        atomic_files.write_bytes(folder / TRUTH, format_truth(run.episodes))
    except OSError as error:
        raise SightlineError("cannot write the logs", where=str(folder), why=error.strerror or "") from error
    return count


def _write_file(stem: Path, source: str, records: list[dict[str, Any]]) -> None:
    if source == "cloudtrail":
        suffix, content = ".json.gz", orjson.dumps({"Records": records})
    else:
        suffix, content = ".jsonl.gz", b"".join(orjson.dumps(record) + b"\n" for record in records)
    stem.parent.mkdir(parents=True, exist_ok=True)
    stem.with_suffix(suffix).write_bytes(gzip.compress(content, compresslevel=4, mtime=0))
