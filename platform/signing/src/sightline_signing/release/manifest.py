"""The manifest of a release: `NAME.release.json` lists its files and images, so that one signature binds them."""

import json
import re
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Annotated

from sightline_core.errors import SightlineError
from sightline_core.spec import Codes, Pattern, Range, read_spec_text, spec_class
from sightline_signing.files import hash_file, write_file
from sightline_signing.policy.spec import Digest, Name
from sightline_signing.release import codes

VERSION = "sightline/release/v1"
SUFFIX = ".release.json"
EVIDENCE = (".sigstore.json", ".sigstore.jsonl")


@spec_class
class File:
    """A file beside the manifest."""

    name: Annotated[
        str, Pattern(r"[A-Za-z0-9_][A-Za-z0-9_.+~-]{0,199}", help="use a name of letters, digits and _.+~-, no path")
    ]
    digest: Digest
    size: Annotated[int, Range(least=0)]


@spec_class
class Manifest:
    """What belongs to one version of a product."""

    name: Name
    release: Annotated[str, Pattern("[0-9][0-9A-Za-z.+-]{0,63}", help="write a version, such as 1.2.0")]
    commit: Annotated[str, Pattern("[0-9a-f]{40}|[0-9a-f]{64}", help="write the whole hash of the commit")]
    files: tuple[File, ...] = ()
    images: tuple[
        Annotated[
            str,
            Pattern(
                r"[a-z0-9.-]{1,253}(:[0-9]{1,5})?/[a-z0-9._/-]{1,255}@sha256:[0-9a-f]{64}",
                help="write REGISTRY/REPOSITORY@sha256:…, without a tag",
            ),
        ],
        ...,
    ] = ()


class InvalidManifestError(SightlineError):
    """A text is not a manifest."""


def parse_manifest(content: bytes, where: str) -> Manifest:
    """Read a manifest.

    Raises:
        InvalidManifestError: A field is wrong, a name is a path or is listed twice, or nothing is listed.
    """
    spec, findings = read_spec_text(
        Manifest, content.decode(errors="replace"), where, Codes(codes.INVALID), version=VERSION
    )
    if spec is None:
        first = next(finding for finding in findings if finding.is_error)
        raise InvalidManifestError("invalid manifest", where=where, why=first.message[:300], help=first.help)
    manifest, seen = spec.value, set()
    if not manifest.files and not manifest.images:
        raise InvalidManifestError("invalid manifest", where=where, why="it lists no file and no image")
    for file in manifest.files:
        # The file systems of macOS and Windows ignore case.
        if file.name.lower() in seen or file.name.endswith((SUFFIX, *EVIDENCE)):
            why = f"`{file.name}` is listed twice, or has the name of a manifest or a bundle"
            raise InvalidManifestError("invalid manifest", where=where, why=why, help="rename the file")
        seen.add(file.name.lower())
    return manifest


def write_manifest(folder: Path, *, name: str, release: str, commit: str, images: Sequence[str] = ()) -> Path:
    """List the folder's files, without their evidence, in a manifest. The same input gives the same bytes.

    Raises:
        SightlineError: A value is invalid, the folder has anything but files, or it cannot be written to.
    """
    target = folder / f"{name}{SUFFIX}"
    files = []
    for path in list_folder(folder):
        if path == target or path.name.endswith(EVIDENCE):
            continue
        if not is_plain_file(path):
            fix = "pack a folder into an archive, and replace a link by its file"
            raise SightlineError("a release can have only files", where=str(path), help=fix)
        files.append(File(path.name, hash_file(path), path.stat().st_size))
    manifest = Manifest(name, re.sub("^v", "", release), commit, tuple(files), tuple(sorted(set(images))))
    text = json.dumps({"version": VERSION, **asdict(manifest)}, indent=2) + "\n"
    parse_manifest(text.encode(), str(folder))
    write_file(target, text.encode())
    return target


def list_folder(folder: Path) -> list[Path]:
    """Return the entries of a folder by name.

    Raises:
        SightlineError: It cannot be read.
    """
    try:
        return sorted(folder.iterdir())
    except OSError as error:
        fix = "name the folder with the files of the release"
        raise SightlineError("cannot read a folder", where=str(folder), why=error.strerror or "", help=fix) from error


def is_plain_file(path: Path) -> bool:
    """Whether it is a file, and no link, folder, pipe or device."""
    return not path.is_symlink() and path.is_file()
