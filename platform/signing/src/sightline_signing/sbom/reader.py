"""Reads SBOMs in the JSON of CycloneDX and SPDX 2: plain, in attestations, or all of a folder."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from packageurl import PackageURL
from packaging.utils import canonicalize_name

from sightline_core.errors import SightlineError
from sightline_core.outputs.urls import remove_login
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.unverified_json import read_documents

_FORMATS = "use the JSON of CycloneDX or SPDX 2, or a Sigstore bundle with it; `syft convert` reads other formats"
_NAMED_SBOM = re.compile(r"bom|cdx|spdx", re.IGNORECASE)
_ORIGINS = ("repository_url", "vcs_url", "download_url")
_LOCATION = re.compile(r"syft:location:[0-9]+:path")
_SOURCE_INFO = re.compile(r"acquired package info from [^:]*: (.+)")


@dataclass(frozen=True, slots=True)
class Component:
    """A package. `key` is its package URL without version and qualifiers, or else its name."""

    key: str
    version: str
    purl: str = ""
    licences: frozenset[str] = frozenset()
    hashes: frozenset[str] = frozenset()
    """Each as `ALGORITHM:HEX`."""
    origins: frozenset[str] = frozenset()
    """The qualifiers of its package URL that say where it is from, each as `NAME=URL`."""
    downloads: frozenset[str] = frozenset()
    """The URLs of its files."""
    locations: frozenset[str] = frozenset()
    """The paths in which syft found it."""
    kind: str = ""
    """Its type in CycloneDX, or its purpose in SPDX, in lower case."""


@dataclass(frozen=True, slots=True)
class Sbom:
    """A document. `root` is what it describes."""

    file: Path
    root: Component | None
    components: tuple[Component, ...]
    attested: bool
    document: dict[str, Any] = field(repr=False)
    files: tuple[Component, ...] = ()
    """The files that are no packages."""


def read_sbom(file: Path) -> Sbom:
    """Return the SBOM of a file. A signature is not verified.

    Raises:
        SightlineError: It has none, several different ones, or an invalid one.
    """
    try:
        documents = read_documents(file)
    except SightlineError as error:
        raise SightlineError(error.message, where=error.where, why=error.why, help=error.help or _FORMATS) from error
    sboms = list(_find_sboms(documents, file))
    if not sboms:
        kind = next(filter(None, (pick_text(document, "predicateType") for document in documents)), "")
        raise SightlineError("not an SBOM", where=str(file), why=kind and f"it attests {kind}", help=_FORMATS)
    if any(sbom.document != sboms[0].document for sbom in sboms):
        raise SightlineError("several SBOMs in one file", where=str(file), help="save the line that you mean as a file")
    return sboms[0]


def read_folder(folder: Path) -> list[Sbom]:
    """Return all SBOMs in a folder and below it.

    Raises:
        SightlineError: There is none, or a file that is named like one has none.
    """
    sboms: list[Sbom] = []
    for file in sorted(path for path in folder.rglob("*.json*") if path.is_file()):
        try:
            sboms += _find_sboms(read_documents(file), file)
        except SightlineError:
            if _NAMED_SBOM.search(file.name):
                raise
    if not sboms:
        raise SightlineError("no SBOM in the folder", where=str(folder), help=_FORMATS)
    return sboms


def parse_purl(text: str) -> PackageURL | None:
    """Return a package URL with PyPI's names in one spelling; None if it is invalid."""
    try:
        purl = PackageURL.from_string(text)
    except ValueError:
        return None
    return purl._replace(name=canonicalize_name(purl.name)) if purl.type == "pypi" else purl


def _find_sboms(documents: list[Any], file: Path) -> Iterator[Sbom]:
    for value in documents:
        attested = bool(pick_text(value, "predicateType"))
        document = pick(value, "predicate") if attested else value
        if pick_text(document, "bomFormat") == "CycloneDX":
            described = pick(document, "metadata", "component")
            root = _read_cyclonedx(described, file) if pick_text(described, "name") else None
            listed = [*_walk(document, file), *_walk(described or {}, file)]
            components = [_read_cyclonedx(entry, file) for entry in listed]
            files = tuple(component for component in components if component.kind == "file" and not component.purl)
            packages = tuple(component for component in components if component.kind != "file" or component.purl)
            yield Sbom(file, root, packages, attested, document, files)
        elif pick_text(document, "spdxVersion").startswith("SPDX-2"):
            named = [entry for entry in pick_list(document, "files") if pick_text(entry, "fileName")]
            files = tuple(_read_spdx({**entry, "name": entry["fileName"]}, file) for entry in named)
            yield Sbom(file, *_split_spdx(document, file), attested, document, files)


def _list_objects(parent: Any, name: str, file: Path) -> list[Any]:
    listed = pick(parent, name) or []
    if not isinstance(listed, list) or not all(pick_text(entry, "name") for entry in listed):
        raise SightlineError("invalid SBOM", where=str(file), why=f"`{name}` must be a list of objects with a `name`")
    return listed


def _walk(parent: Any, file: Path) -> Iterator[Any]:
    waiting = [parent]
    while waiting:
        children = _list_objects(waiting.pop(), "components", file)
        waiting += children
        yield from children


def _read_cyclonedx(component: Any, file: Path) -> Component:
    licences = [
        pick_text(entry, "expression") or pick_text(entry, "license", "id") or pick_text(entry, "license", "name")
        for entry in pick_list(component, "licenses")
    ]
    files = [ref for ref in pick_list(component, "externalReferences") if pick(ref, "type") == "distribution"]
    hashes = [
        (pick_text(entry, "alg"), pick_text(entry, "content"))
        for owner in (component, *files)
        for entry in pick_list(owner, "hashes")
    ]
    name = "/".join(filter(None, [pick_text(component, "group"), component["name"]]))
    paths = [entry for entry in pick_list(component, "properties") if _LOCATION.fullmatch(pick_text(entry, "name"))]
    return replace(
        _make_component(name, component.get("version"), component.get("purl"), licences, hashes, file=file),
        downloads=frozenset(_clean_url(url) for ref in files if "://" in (url := pick_text(ref, "url"))),
        locations=frozenset(pick_text(entry, "value") for entry in paths),
        kind=pick_text(component, "type"),
    )


def _split_spdx(document: Any, file: Path) -> tuple[Component | None, tuple[Component, ...]]:
    described = pick_list(document, "documentDescribes") + [
        pick(relationship, "relatedSpdxElement")
        for relationship in pick_list(document, "relationships")
        if pick(relationship, "relationshipType") == "DESCRIBES"
    ]
    packages = _list_objects(document, "packages", file)
    roots = [package for package in packages if package.get("SPDXID") in described]
    root = roots[0] if len(roots) == 1 else None
    return root and _read_spdx(root, file), tuple(_read_spdx(item, file) for item in packages if item is not root)


def _read_spdx(package: Any, file: Path) -> Component:
    references = pick_list(package, "externalRefs")
    purl = next((pick(ref, "referenceLocator") for ref in references if pick(ref, "referenceType") == "purl"), "")
    stated = [pick_text(package, name) for name in ("licenseConcluded", "licenseDeclared")]
    licences = [text for text in stated if text not in {"", "NOASSERTION", "NONE"}][:1]
    sums = pick_list(package, "checksums")
    hashes = [(pick_text(entry, "algorithm"), pick_text(entry, "checksumValue")) for entry in sums]
    url, source = pick_text(package, "downloadLocation"), _SOURCE_INFO.fullmatch(pick_text(package, "sourceInfo"))
    return replace(
        _make_component(package["name"], package.get("versionInfo"), purl, licences, hashes, file=file),
        downloads=frozenset([_clean_url(url)] if "://" in url else []),
        locations=frozenset(source[1].split(", ") if source else []),
        kind=pick_text(package, "primaryPackagePurpose").lower().replace("_", "-"),
    )


def _clean_url(url: str) -> str:
    return remove_login(url).partition("?")[0].rstrip("/")


def _make_component(
    name: str, version: Any, purl: Any, licences: list[str], hashes: list[tuple[str, str]], *, file: Path
) -> Component:
    if not isinstance(version or "", str) or not isinstance(purl or "", str):
        why = f"the version and the package URL of {name[:80]} must be strings"
        raise SightlineError("invalid SBOM", where=str(file), why=why)
    digests = frozenset(f"{kind.lower().replace('-', '')}:{value.lower()}" for kind, value in hashes if value)
    named = frozenset(filter(None, licences))
    if (parsed := parse_purl(purl or "")) is None:
        return Component(name, version or "", "", named, digests)
    qualifiers = parsed.to_dict()["qualifiers"] or {}
    # A package from a URL may have no other version.
    version = version or parsed.version or qualifiers.get("vcs_url") or qualifiers.get("download_url") or ""
    if qualifiers.get("epoch") and ":" not in version:
        version = f"{qualifiers['epoch']}:{version}"
    key = PackageURL(parsed.type, parsed.namespace, parsed.name, subpath=parsed.subpath).to_string()
    origins = frozenset(f"{name}={_clean_url(qualifiers[name])}" for name in _ORIGINS if name in qualifiers)
    return Component(key, version, purl, named, digests, origins)
