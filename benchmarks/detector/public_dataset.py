"""The public CloudTrail set of Invictus Incident Response (MIT), with its labels.

The attack tool, Stratus Red Team, writes the ID of each run into its user agent, and the labels come from there.
The *given* labels mark every user agent that begins with the tool's name. The *corrected* ones add those in square
brackets, as S3 logs them, and drop the runs that are one lone check of the login.
"""

import re
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

import msgspec

from sightline_core.errors import SightlineError
from sightline_secops.events.raw_reader import read_records
from sightline_secops.events.stream import EventStream
from sightline_secops.model.events import Event

Half = Literal["first", "second", "whole"]
Record = Mapping[str, Any]

_RUN = re.compile(r"(\[?)stratus-red-team_([0-9a-f-]{36})")
_LOGIN_CHECK = "DescribeAccountAttributes"
_HELP = "name a copy of https://github.com/invictus-ir/aws_dataset"

_TOOL = re.compile("stratus", re.IGNORECASE)
_NAME_PARAMETER = re.compile(
    r"(?:bucket|role|user|function|trail|group|policy|instanceProfile|roleSession|logGroup|table|key)Name"
    r"|name|secretId|dB\w+(?:Identifier|Name)"
)
_AWS_PREFIXES = ("arn:", "AWS", "Amazon", "/aws/")
_MIN_NAME_LENGTH = 6
"""Shorter names may be words of the API as well."""
_FIELDS_WITH_NAMES = ("userIdentity", "requestParameters", "responseElements", "resources", "errorMessage")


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
    values = [record.value for record in read_records([str(logs)])]
    records = sorted((record for record in values if _is_cloudtrail(record)), key=lambda record: record["eventTime"])
    labels = label_records(records)
    if not any(labels["corrected"]):
        why = f"none of its {len(records)} CloudTrail records is of Stratus Red Team"
        raise SightlineError("not the labelled CloudTrail set", where=str(folder), why=why, help=_HELP)
    middle = len(records) // 2
    kept = records[:middle] if half == "first" else records
    index = {record["eventID"]: number for number, record in enumerate(kept)}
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
            "" if sizes[run] == 1 and record.get("eventName") == _LOGIN_CHECK else run
            for run, record in zip(runs, records, strict=True)
        ],
    }


def read_events(records: Sequence[Record]) -> list[Event]:
    """Return the events of raw records, read from a file as `sightline secops replay` would."""
    with tempfile.TemporaryDirectory() as name:
        file = Path(name) / "records.jsonl"
        file.write_bytes(b"".join(msgspec.json.encode(record) + b"\n" for record in records))
        return [event for batch in EventStream([str(file)]).read() for event in batch]


def _is_cloudtrail(record: Record) -> bool:
    return isinstance(record.get("eventTime"), str) and isinstance(record.get("eventID"), str)


def rename(records: Sequence[Record]) -> tuple[list[Record], int]:
    """Return the records with one user agent, other names of resources and no "stratus", and the number of names.

    That removes what reveals the attack tool, and what any attacker chooses freely.
    A name is replaced by the same one everywhere, also in ARNs and policies.
    """
    names = dict.fromkeys(name for record in records for name in _find_names(record))
    new = {name: f"renamed-{number}" for number, name in enumerate(names)}
    choices = "|".join(map(re.escape, sorted(names, key=len, reverse=True))) or "(?!)"
    pattern = re.compile(rf"(?<![A-Za-z0-9])(?:{choices})(?![A-Za-z0-9])")
    renamed = []
    for record in records:
        named = {key: record[key] for key in _FIELDS_WITH_NAMES if key in record}
        changed = {**record, **_map_texts(named, lambda text: pattern.sub(lambda match: new[match[0]], text))}
        renamed.append(_map_texts({**changed, "userAgent": "aws-cli/2.27.0"}, lambda text: _TOOL.sub("cumulus", text)))
    return renamed, len(names)


def _find_names(record: Record) -> Iterator[str]:
    for part in (record.get("requestParameters"), record.get("userIdentity")):
        for key, value in part.items() if isinstance(part, dict) else ():
            if (
                _NAME_PARAMETER.fullmatch(key)
                and isinstance(value, str)
                and len(value) >= _MIN_NAME_LENGTH
                and not value.startswith(_AWS_PREFIXES)
            ):
                yield value


def _map_texts(value: Any, change: Callable[[str], str]) -> Any:
    if isinstance(value, dict):
        return {_TOOL.sub("cumulus", key): _map_texts(item, change) for key, item in value.items()}
    if isinstance(value, list):
        return [_map_texts(item, change) for item in value]
    return change(value) if isinstance(value, str) else value
