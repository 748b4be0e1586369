"""Compares two builds: files, folders, OCI layouts or releases."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_signing.release.differences import KINDS, Difference, Place, compare_files, report_missing
from sightline_signing.release.manifest import EVIDENCE, SUFFIX, is_plain_file, list_folder
from sightline_signing.release.oci_layouts import compare_layouts, is_layout

_KEPT = 20
_DEEPEST = 100


@dataclass(frozen=True, slots=True)
class Comparison:
    """How many files and layouts were compared, the number of differences of each kind, and the first of each."""

    compared: Mapping[str, int]
    counts: Mapping[str, int]
    differences: tuple[Difference, ...]


def compare_builds(first: Path, second: Path) -> Comparison:
    """Compare two files or two folders.

    In folders only names and content count, because a download keeps no times or modes. Links in them are not
    followed. The bundles beside the manifest of a release are left out: no two signatures are equal.

    Raises:
        SightlineError: They cannot be read, are of different kinds, or are both empty.
    """
    if not ((first.is_file() and second.is_file()) or (first.is_dir() and second.is_dir())):
        raise SightlineError("cannot compare these", where=f"{first}, {second}", help="give two files or two folders")
    compared: Counter[str] = Counter()
    counts: Counter[str] = Counter()
    kept = []
    try:
        for difference in _compare(first, second, (), compared):
            counts[difference.kind] += 1
            if counts[difference.kind] <= _KEPT:
                kept.append(difference)
    except OSError as error:
        raise SightlineError("cannot read a file", where=str(error.filename), why=error.strerror or "") from error
    if not compared and not counts:
        raise SightlineError("nothing to compare", why="neither folder has a file", help="name the builds' output")
    kept.sort(key=lambda each: KINDS.index(each.kind))
    return Comparison(dict(compared), {kind: counts[kind] for kind in KINDS if counts[kind]}, tuple(kept))


def _compare(first: Path, second: Path, place: Place, compared: Counter[str]) -> Iterator[Difference]:
    if first.is_file():
        compared["file"] += 1
        yield from compare_files(first, second, place)
    elif is_layout(first) and is_layout(second):
        compared["layout"] += 1
        yield from compare_layouts(first, second, place)
    elif len(place) > _DEEPEST:
        raise SightlineError("the folders are nested too deeply", where=str(first))
    else:
        kinds = _list_kinds(first), _list_kinds(second)
        for name in sorted(kinds[0].keys() | kinds[1].keys()):
            one, other = kinds[0].get(name), kinds[1].get(name)
            if one is None or other is None:
                yield report_missing((*place, name), in_first=other is None)
            elif one != other:
                yield Difference((*place, name), "content", f"{one} | {other}")
            elif one in {"a file", "a folder"}:
                yield from _compare(first / name, second / name, (*place, name), compared)


def _list_kinds(folder: Path) -> dict[str, str]:
    paths = list_folder(folder)
    if any(path.name.endswith(SUFFIX) for path in paths):
        paths = [path for path in paths if not (path.name.endswith(EVIDENCE) and is_plain_file(path))]
    return {path.name: _describe(path) for path in paths}


def _describe(path: Path) -> str:
    if path.is_symlink():
        return f"a link to {path.readlink()}"
    return "a file" if path.is_file() else "a folder" if path.is_dir() else "a device or a pipe"
