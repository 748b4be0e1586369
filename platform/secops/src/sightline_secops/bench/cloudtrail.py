"""The public CloudTrail set of Invictus Incident Response (MIT), with its labels.

The attack tool, Stratus Red Team, writes the ID of each run into its user agent, and the labels come from there.
The *given* labels mark every user agent that begins with the tool's name. The *corrected* ones add those in square
brackets, as S3 logs them, and drop the runs that are one lone check of the login.
"""

from __future__ import annotations

import re
import tempfile
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

import orjson

from sightline_core.errors import SightlineError
from sightline_secops.events.records import read_records
from sightline_secops.events.stream import EventStream
from sightline_secops.model.events import Event

Half = Literal["first", "second", "whole"]
Record = Mapping[str, Any]

_RUN = re.compile(r"(\[?)stratus-red-team_([0-9a-f-]{36})")
_LOGIN_CHECK = "DescribeAccountAttributes"
_HELP = "name a copy of https://github.com/invictus-ir/aws_dataset"


@dataclass(frozen=True, slots=True)
class LabelledSet:
    """Events in order of time, of which those from `start` on are evaluated; the earlier ones are their past.

    Attributes:
        records: The raw record of each event.
        events: What a detector reads.
        labels: For `given` and `corrected`, the attack run of each event; empty if it is benign.
        start: The index of the first event that is evaluated.
    """

    records: tuple[Record, ...]
    events: tuple[Event, ...]
    labels: Mapping[str, tuple[str, ...]]
    start: int = 0


def load(folder: Path, half: Half) -> LabelledSet:
    """Read the set. It is halved by count, in order of time; records of one second keep the order of the files.

    Raises:
        SightlineError: the folder has no CloudTrail records, or none of the attack tool.
    """
    logs = folder / "CloudTrail" if (folder / "CloudTrail").is_dir() else folder
    found = [record.value for record in read_records([str(logs)])]
    records = sorted((each for each in found if _is_cloudtrail(each)), key=lambda each: each["eventTime"])
    labels = label_records(records)
    if not any(labels["corrected"]):
        why = f"none of its {len(records)} CloudTrail records is of Stratus Red Team"
        raise SightlineError("not the labelled CloudTrail set", where=str(folder), why=why, help=_HELP)
    middle = len(records) // 2
    kept = records[:middle] if half == "first" else records
    index = {each["eventID"]: number for number, each in enumerate(kept)}
    # The stream orders the events of one second in its own way, which must not move any across the middle.
    events = sorted(read_events(kept), key=lambda event: index[event.id] >= middle)
    order = [index[event.id] for event in events]
    return LabelledSet(
        tuple(kept[number] for number in order),
        tuple(events),
        {name: tuple(runs[number] for number in order) for name, runs in labels.items()},
        sum(number < middle for number in order) if half == "second" else 0,
    )


def label_records(records: Sequence[Record]) -> dict[str, list[str]]:
    """Return the attack run of each record by the given and by the corrected labels."""
    matches = [_RUN.match(str(record.get("userAgent", ""))) for record in records]
    runs = [match[2] if match else "" for match in matches]
    sizes = Counter(runs)
    return {
        "given": [match[2] if match and not match[1] else "" for match in matches],
        "corrected": [
            "" if sizes[run] == 1 and each.get("eventName") == _LOGIN_CHECK else run
            for run, each in zip(runs, records, strict=True)
        ],
    }


def read_events(records: Sequence[Record]) -> list[Event]:
    """Return the events of raw records, read from a file as `sightline secops replay` would."""
    with tempfile.TemporaryDirectory() as name:
        file = Path(name) / "records.jsonl"
        file.write_bytes(b"".join(orjson.dumps(record) + b"\n" for record in records))
        return [event for batch in EventStream([str(file)]).read() for event in batch]


def _is_cloudtrail(record: Record) -> bool:
    return isinstance(record.get("eventTime"), str) and isinstance(record.get("eventID"), str)
