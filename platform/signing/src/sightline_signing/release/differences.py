"""Explains how two files differ: by the members of archives, the values of JSON, or the first different byte."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass
from itertools import zip_longest
from pathlib import Path
from typing import Any

from sightline_signing.release.archives import Member, UnlistableError, list_members

KINDS = ("missing", "content", "mode", "owner", "attributes", "order", "time", "packing")
"""In the order of the output: first the kinds that say most about the cause."""
_MAX_JSON_BYTES = 4 * 1024**2
_CHUNK_BYTES = 256 * 1024
_MAX_JSON_DEPTH = 20
_ABSENT = object()

Place = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Difference:
    """One difference; `place` leads from the outside in, such as image, layer and file."""

    place: Place
    kind: str
    detail: str


def report_missing(place: Place, *, in_first: bool) -> Difference:
    """Return the difference for something that only one build has."""
    return Difference(place, "missing", f"only in {'A' if in_first else 'B'}")


def compare_files(first: Path, second: Path, place: Place) -> Iterator[Difference]:
    """Yield at least one difference, unless the files have the same bytes."""
    offset = _find_first_difference(first, second)
    if offset is None:
        return
    detail = f"from byte {offset}; {first.stat().st_size} and {second.stat().st_size} bytes"
    try:
        members = list_members(first), list_members(second)
    except UnlistableError as error:
        yield Difference(place, "content", f"{detail}; an archive was not listed: {error}")
        return
    differences: Iterator[Difference]
    if members[0] is not None and members[1] is not None:
        differences = _compare_members(members[0], members[1], place)
        fallback = Difference(place, "packing", f"the members are equal; the compression or headers differ {detail}")
    else:
        differences = compare_values(read_json(first), read_json(second), place)
        fallback = Difference(place, "content", detail)
    yield next(differences, fallback)
    yield from differences


def compare_values(first: Any, second: Any, place: Place, path: str = "", depth: int = 0) -> Iterator[Difference]:
    """Yield the values that differ between two JSON documents; nothing if one is None."""
    if depth == 0 and (first is None or second is None):
        return
    if depth < _MAX_JSON_DEPTH and isinstance(first, dict) and isinstance(second, dict):
        for key in sorted(first.keys() | second.keys()):
            pair = first.get(key, _ABSENT), second.get(key, _ABSENT)
            yield from compare_values(*pair, place, f"{path}.{key[:100]}", depth + 1)
    elif depth < _MAX_JSON_DEPTH and isinstance(first, list) and isinstance(second, list):
        for index, pair in enumerate(zip_longest(first, second, fillvalue=_ABSENT)):
            yield from compare_values(*pair, place, f"{path}[{index}]", depth + 1)
    elif _ABSENT in (first, second):
        yield report_missing((*place, path), in_first=second is _ABSENT)
    elif first != second:
        kind = "time" if path.endswith(".created") else "content"
        yield Difference((*place, path or "."), kind, f"{_show(first)} | {_show(second)}")


def _show(value: Any) -> str:
    return "{…}" if isinstance(value, dict) else "[…]" if isinstance(value, list) else json.dumps(value)[:200]


def read_json(path: Path) -> Any:
    """Return the value of a file; None if it is too large, or is not JSON."""
    try:
        return json.loads(path.read_bytes()) if path.stat().st_size <= _MAX_JSON_BYTES else None
    except ValueError, RecursionError:
        return None


def _find_first_difference(first: Path, second: Path) -> int | None:
    offset = 0
    with first.open("rb") as one, second.open("rb") as other:
        while (piece := one.read(_CHUNK_BYTES)) == (counterpart := other.read(_CHUNK_BYTES)):
            if not piece:
                return None
            offset += len(piece)
    return offset + next(index for index, pair in enumerate(zip_longest(piece, counterpart)) if pair[0] != pair[1])


def _compare_members(first: Mapping[str, Member], second: Mapping[str, Member], place: Place) -> Iterator[Difference]:
    for name in {**first, **second}:
        where = (*place, name[:300])
        if name not in first or name not in second:
            yield report_missing(where, in_first=name in first)
        elif first[name] != second[name]:
            for kind, value in asdict(first[name]).items():
                if value != (other := getattr(second[name], kind)):
                    yield Difference(where, kind, f"{value[:200] or 'none'} | {other[:200] or 'none'}")
    common = (name for name in first if name in second), (name for name in second if name in first)
    if pair := next((pair for pair in zip(*common, strict=True) if pair[0] != pair[1]), None):
        yield Difference(place, "order", f"first at {pair[0][:200]} | {pair[1][:200]}")
