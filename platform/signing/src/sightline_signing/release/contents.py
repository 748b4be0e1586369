"""Compares a folder with the manifest of its release. Signatures are not looked at."""

import re
from pathlib import Path

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.files import MAX_FILE_BYTES, read_text
from sightline_signing.files import hash_file
from sightline_signing.release import codes
from sightline_signing.release.manifest import SUFFIX, File, Manifest, is_plain_file, list_folder, parse_manifest
from sightline_signing.verification.refusals import make_finding

_BUNDLE = re.compile(r"(.+)\.sigstore\.jsonl?", re.DOTALL)
_MAX_NAMES_SHOWN = 10


def find_manifest(folder: Path) -> Path | Diagnostic:
    """Return the only manifest of a folder, or why there is none.

    Raises:
        SightlineError: The folder cannot be read.
    """
    manifests = [path for path in list_folder(folder) if path.name.endswith(SUFFIX)]
    if len(manifests) > 1:
        return make_finding(codes.NO_MANIFEST, f"{folder} has several manifests", _name_some(manifests))
    if not manifests or not is_plain_file(manifests[0]):
        return make_finding(codes.NO_MANIFEST, f"{folder} has no file NAME{SUFFIX}")
    if manifests[0].stat().st_size > MAX_FILE_BYTES:
        return make_finding(codes.NO_MANIFEST, f"`{manifests[0].name}` is too large for a manifest")
    return manifests[0]


def check_file(folder: Path, file: File, manifest: Manifest) -> Diagnostic | None:
    """Return why the folder does not have this file as it is listed.

    Raises:
        SightlineError: It cannot be read.
    """
    path = folder / file.name
    if not is_plain_file(path):
        there = path.is_symlink() or path.exists()
        return make_finding(codes.MISSING, f"`{file.name}` is {'a link, a folder or a device' if there else 'missing'}")
    size = path.stat().st_size
    # A file of no listed size is not read: it may be huge.
    digest = hash_file(path) if any(listed.size == size for listed in manifest.files) else ""
    if digest == file.digest:
        return None
    if other := next((listed for listed in manifest.files if listed.digest == digest), None):
        return make_finding(codes.ALTERED, f"`{file.name}` has the content of `{other.name}`")
    why = f"it has {size} bytes, not {file.size}" if size != file.size else "it has the same size, but another digest"
    return make_finding(codes.ALTERED, f"`{file.name}` is not the file of {manifest.name} {manifest.release}", why)


def check_unlisted(listing: Path, manifest: Manifest) -> list[Diagnostic]:
    """Return a finding if the folder has anything but the manifest, its files and their bundles."""
    names = {listing.name, *(file.name for file in manifest.files)}
    extra = [path for path in list_folder(listing.parent) if path.name not in names and not _is_bundle(path, names)]
    if not extra:
        return []
    return [make_finding(codes.UNLISTED, f"not part of {manifest.name} {manifest.release}: {_name_some(extra)}")]


def require_complete(folder: Path) -> tuple[Path, Manifest]:
    """Return the manifest of a folder that is about to be signed.

    Raises:
        SightlineError: There is no valid manifest, or the folder does not have exactly its files.
    """
    fix = "write the manifest with --name, --version and --commit, in a folder with one release"
    listing = find_manifest(folder)
    if isinstance(listing, Diagnostic):
        raise SightlineError(listing.message, why=listing.note, help=fix)
    manifest = parse_manifest(read_text(listing).encode(), str(listing))
    findings = [*(check_file(folder, file, manifest) for file in manifest.files), *check_unlisted(listing, manifest)]
    if why := "\n".join(finding.message for finding in findings if finding):
        raise SightlineError("the folder differs from its manifest", where=str(listing), why=why, help=fix)
    return listing, manifest


def _is_bundle(path: Path, names: set[str]) -> bool:
    """Whether it is FILE[.TYPE][.SIGNER].sigstore.json of a listed file."""
    match = _BUNDLE.fullmatch(path.name)
    return bool(match and is_plain_file(path) and any(match[1].rsplit(".", cuts)[0] in names for cuts in range(3)))


def _name_some(paths: list[Path]) -> str:
    more = f" and {len(paths) - _MAX_NAMES_SHOWN} more" if len(paths) > _MAX_NAMES_SHOWN else ""
    return ", ".join(f"`{path.name}`" for path in paths[:_MAX_NAMES_SHOWN]) + more
