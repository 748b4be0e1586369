"""Replaces what gives the attack tool away, and what any attacker chooses freely, in raw CloudTrail records."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from sightline_secops.bench.cloudtrail import Record

_TOOL = re.compile("stratus", re.IGNORECASE)
_NAME_PARAMETER = re.compile(
    r"(?:bucket|role|user|function|trail|group|policy|instanceProfile|roleSession|logGroup|table|key)Name"
    r"|name|secretId|dB\w+(?:Identifier|Name)"
)
_AWS_PREFIXES = ("arn:", "AWS", "Amazon", "/aws/")
_MIN_NAME_LENGTH = 6
"""Shorter names may be words of the API as well."""
_FIELDS_WITH_NAMES = ("userIdentity", "requestParameters", "responseElements", "resources", "errorMessage")


def rename(records: Sequence[Record]) -> tuple[list[Record], int]:
    """Return the records with one user agent, other names of resources and no "stratus", and the number of names.

    A name is replaced by the same one everywhere, also in ARNs and policies.
    """
    names = dict.fromkeys(name for record in records for name in _find_names(record))
    new = {name: f"renamed-{number}" for number, name in enumerate(names)}
    choices = "|".join(map(re.escape, sorted(names, key=len, reverse=True))) or "(?!)"
    pattern = re.compile(rf"(?<![A-Za-z0-9])(?:{choices})(?![A-Za-z0-9])")
    renamed = []
    for record in records:
        named = {key: record[key] for key in _FIELDS_WITH_NAMES if key in record}
        changed = {**record, **_map_texts(named, lambda text: pattern.sub(lambda found: new[found[0]], text))}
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
        return {_TOOL.sub("cumulus", key): _map_texts(each, change) for key, each in value.items()}
    if isinstance(value, list):
        return [_map_texts(each, change) for each in value]
    return change(value) if isinstance(value, str) else value
