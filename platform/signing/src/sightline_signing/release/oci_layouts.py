"""Compares two OCI layouts by their images: index, manifests, configurations and layers."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import zip_longest
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_signing.files import hash_file
from sightline_signing.registry.references import DIGEST
from sightline_signing.release.differences import (
    Difference,
    Place,
    compare_files,
    compare_values,
    read_json,
    report_missing,
)

_PARTS = ("manifests", "config", "layers")
_DEEPEST = 4

Document = dict[str, Any]


def is_layout(folder: Path) -> bool:
    """Whether a folder is an OCI layout."""
    return (folder / "oci-layout").is_file()


def compare_layouts(first: Path, second: Path, place: Place) -> Iterator[Difference]:
    """Yield at least one difference, unless both have the same digests. Tags and unused blobs do not count.

    Raises:
        SightlineError: A layout is invalid or empty, or a blob is missing or does not have its digest.
    """
    indexes = _read(first / "index.json"), _read(second / "index.json")
    for layout, index in zip((first, second), indexes, strict=True):
        if not _list_parts(layout, index, "manifests"):
            raise _invalid(layout, "it has no image")
        _check_blobs(layout, index, set(), 0)
    yield from _compare_parts((first, second), indexes, place, set())


def _check_blobs(layout: Path, document: Document, seen: set[tuple[str, Path]], depth: int) -> None:
    """Equal digests in two indexes prove nothing about blobs that were changed later."""
    if depth > _DEEPEST:
        raise _invalid(layout, "its indexes are nested too deeply")
    for part in _PARTS:
        for blob in _list_parts(layout, document, part):
            if (part, blob) in seen:
                continue
            seen.add((part, blob))
            if not blob.is_file() or hash_file(blob) != f"sha256:{blob.name}":
                raise _invalid(blob, "the blob is missing, or does not have its digest")
            if part == "manifests":
                _check_blobs(layout, _read(blob), seen, depth + 1)


def _compare_parts(
    layouts: tuple[Path, Path], documents: tuple[Document, Document], place: Place, seen: set[tuple[Path, Path]]
) -> Iterator[Difference]:
    for part in _PARTS:
        blobs = [_list_parts(layout, each, part) for layout, each in zip(layouts, documents, strict=True)]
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
    documents = _read(first), _read(second)
    found = _compare_parts(layouts, documents, place, seen)
    if difference := next(found, None):
        yield difference
        yield from found
        rest = [{key: value for key, value in document.items() if key not in _PARTS} for document in documents]
        yield from compare_values(rest[0], rest[1], (*place, "manifest"))
    else:
        yield from compare_files(first, second, (*place, "manifest"))


def _list_parts(layout: Path, document: Document, part: str) -> list[Path]:
    listed = document.get(part) or []
    blobs = []
    for each in listed if isinstance(listed, list) else [listed]:
        digest = each.get("digest") if isinstance(each, dict) else None
        if not isinstance(digest, str) or not DIGEST.fullmatch(digest):
            raise _invalid(layout, f"an entry of `{part}` has no SHA-256 digest")
        blobs.append(layout / "blobs" / digest.replace(":", "/"))
    return blobs


def _read(path: Path) -> Document:
    document = read_json(path) if path.is_file() else None
    if not isinstance(document, dict):
        raise _invalid(path, "it is missing, too large, or not a JSON object")
    return document


def _invalid(path: Path, why: str) -> SightlineError:
    fix = "write it again, such as with `crane pull --format oci IMAGE FOLDER`"
    return SightlineError("invalid OCI layout", where=str(path), why=why, help=fix)
