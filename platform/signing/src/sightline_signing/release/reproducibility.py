"""Compares two builds: files, folders, releases, or the images of OCI layouts."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_signing.files import hash_file
from sightline_signing.registry.references import DIGEST
from sightline_signing.release.differences import (
    KINDS,
    Difference,
    Place,
    compare_files,
    compare_values,
    read_json,
    report_missing,
)
from sightline_signing.release.manifest import EVIDENCE, SUFFIX, is_plain_file, list_folder

_MAX_DIFFERENCES_PER_KIND = 20
_MAX_FOLDER_DEPTH = 100

_PARTS = ("manifests", "config", "layers")
_MAX_INDEX_DEPTH = 4

Document = dict[str, Any]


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
            if counts[difference.kind] <= _MAX_DIFFERENCES_PER_KIND:
                kept.append(difference)
    except OSError as error:
        raise SightlineError("cannot read a file", where=str(error.filename), why=error.strerror or "") from error
    if not compared and not counts:
        raise SightlineError("nothing to compare", why="neither folder has a file", help="name the builds' output")
    kept.sort(key=lambda difference: KINDS.index(difference.kind))
    return Comparison(dict(compared), {kind: counts[kind] for kind in KINDS if counts[kind]}, tuple(kept))


def _compare(first: Path, second: Path, place: Place, compared: Counter[str]) -> Iterator[Difference]:
    if first.is_file():
        compared["file"] += 1
        yield from compare_files(first, second, place)
    elif _is_layout(first) and _is_layout(second):
        compared["layout"] += 1
        yield from _compare_layouts(first, second, place)
    elif len(place) > _MAX_FOLDER_DEPTH:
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


def _is_layout(folder: Path) -> bool:
    """Whether a folder is an OCI layout."""
    return (folder / "oci-layout").is_file()


def _compare_layouts(first: Path, second: Path, place: Place) -> Iterator[Difference]:
    """Yield at least one difference, unless both have the same digests. Tags and unused blobs do not count.

    Raises:
        SightlineError: A layout is invalid or empty, or a blob is missing or does not have its digest.
    """
    indexes = _read_document(first / "index.json"), _read_document(second / "index.json")
    for layout, index in zip((first, second), indexes, strict=True):
        if not _list_parts(layout, index, "manifests"):
            raise _invalid(layout, "it has no image")
        _check_blobs(layout, index, set(), 0)
    yield from _compare_parts((first, second), indexes, place, set())


def _check_blobs(layout: Path, document: Document, seen: set[tuple[str, Path]], depth: int) -> None:
    """Equal digests in two indexes prove nothing about blobs that were changed later."""
    if depth > _MAX_INDEX_DEPTH:
        raise _invalid(layout, "its indexes are nested too deeply")
    for part in _PARTS:
        for blob in _list_parts(layout, document, part):
            if (part, blob) in seen:
                continue
            seen.add((part, blob))
            if not blob.is_file() or hash_file(blob) != f"sha256:{blob.name}":
                raise _invalid(blob, "the blob is missing, or does not have its digest")
            if part == "manifests":
                _check_blobs(layout, _read_document(blob), seen, depth + 1)


def _compare_parts(
    layouts: tuple[Path, Path], documents: tuple[Document, Document], place: Place, seen: set[tuple[Path, Path]]
) -> Iterator[Difference]:
    for part in _PARTS:
        blobs = [_list_parts(layout, document, part) for layout, document in zip(layouts, documents, strict=True)]
        for number, (first, second) in enumerate(zip_longest(*blobs), 1):
            single = part == "manifests" and max(map(len, blobs)) == 1
            where = place if single else (*place, part if part == "config" else f"{part[:-1]} {number}")
            if first is None or second is None:
                yield report_missing(where, in_first=second is None)
            elif first.name != second.name and (first, second) not in seen:
                seen.add((first, second))
                if part == "manifests":
                    yield from _compare_manifests(layouts, first, second, where, seen)
                else:
                    yield from compare_files(first, second, where)


def _compare_manifests(
    layouts: tuple[Path, Path], first: Path, second: Path, place: Place, seen: set[tuple[Path, Path]]
) -> Iterator[Difference]:
    documents = _read_document(first), _read_document(second)
    differences = _compare_parts(layouts, documents, place, seen)
    if difference := next(differences, None):
        yield difference
        yield from differences
        rest = [{key: value for key, value in document.items() if key not in _PARTS} for document in documents]
        yield from compare_values(rest[0], rest[1], (*place, "manifest"))
    else:
        yield from compare_files(first, second, (*place, "manifest"))


def _list_parts(layout: Path, document: Document, part: str) -> list[Path]:
    listed = document.get(part) or []
    blobs = []
    for entry in listed if isinstance(listed, list) else [listed]:
        digest = entry.get("digest") if isinstance(entry, dict) else None
        if not isinstance(digest, str) or not DIGEST.fullmatch(digest):
            raise _invalid(layout, f"an entry of `{part}` has no SHA-256 digest")
        blobs.append(layout / "blobs" / digest.replace(":", "/"))
    return blobs


def _read_document(path: Path) -> Document:
    document = read_json(path) if path.is_file() else None
    if not isinstance(document, dict):
        raise _invalid(path, "it is missing, too large, or not a JSON object")
    return document


def _invalid(path: Path, why: str) -> SightlineError:
    fix = "write it again, such as with `crane pull --format oci IMAGE FOLDER`"
    return SightlineError("invalid OCI layout", where=str(path), why=why, help=fix)
