"""Reads the SBOMs, and binds them to the product by its locks."""

import os
from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING
from urllib.parse import unquote

from sightline_compliance.collectors.development.accepted_problems import Objection, OwnWord
from sightline_compliance.collectors.development.binding import Origin, Subject, bind
from sightline_compliance.collectors.development.input_files import expand, parse_time, read_content
from sightline_compliance.collectors.development.locks import is_lock
from sightline_compliance.collectors.development.product import Versioned, compare_packages, is_named
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text

if TYPE_CHECKING:
    from sightline_signing.sbom.reader import Component, Sbom

_NO_PACKAGES = frozenset({"file", "operating-system"})


def read_sboms(project: Project) -> dict[str, Sbom]:
    """Return the SBOMs by file; call it through `Project.once`. The errors are those of `load_sbom`."""
    patterns = require(project.development.dependencies.sboms, "development.dependencies.sboms")
    return {name: load_sbom(project, name) for name in expand(project, patterns)}


def load_sbom(project: Project, name: str) -> Sbom:
    """Return an SBOM with only its packages; raise a `SightlineError` if it is missing, invalid or has none."""
    from sightline_signing.sbom.reader import read_sbom

    read_content(project, name)
    sbom = read_sbom(project.root / name)
    if not (packages := _list_packages(sbom)):
        raise SightlineError("the SBOM has no components", where=name, help="create it with `sightline sbom`")
    return replace(sbom, components=tuple(packages))


def list_versions(*sboms: Sbom) -> list[Versioned]:
    """Return the packages of SBOMs."""
    return [(component.key, component.version) for sbom in sboms for component in sbom.components]


def bind_sboms(project: Project) -> Iterator[Objection]:
    """Yield why the SBOMs prove nothing. Together they describe the product, so their packages are compared as one."""
    sboms = project.once(read_sboms)
    locked = compare_packages(project, list_versions(*sboms.values()))
    for name, sbom in sboms.items():
        subject, document = locked, sbom.document
        advice = "create it from the product's locks, and name those in `development.dependencies.shipped`"
        if sbom.root and locked.own is not False and not is_path(project, sbom.root.key):
            subject = Subject(is_named(project, sbom.root.key) or None)
            advice = f"if {sbom.root.key} is the product, add that name to `development.aliases`"
        parts = pick_list(document, "compositions")
        partial = any(pick_text(part, "aggregate") == "incomplete" and pick(part, "assemblies") for part in parts)
        time = parse_time(pick(document, "metadata", "timestamp") or pick(document, "creationInfo", "created"))
        # A reproducible SBOM has no date; it is current as long as it agrees with the locks.
        if not (time or locked.own):
            yield OwnWord(f"{name} has no date, and agrees with no lock of `development.dependencies.shipped`")
        time = time or project.now
        failure = "it says that it is incomplete" if partial else ""
        for problem in bind(project, Origin(name, time, subject, len(sbom.components), advice, failure)):
            yield OwnWord(f"{problem}: create it again") if locked.own and isinstance(problem, str) else problem


def is_path(project: Project, name: str) -> bool:
    """Whether what a scanner calls its subject is only the place where it looked."""
    return name.startswith((".", "/")) or os.path.lexists(project.root / name)


def _list_packages(sbom: Sbom) -> list[Component]:
    """Leave out the entries that scanners add for files, for the distribution, and for lock files."""
    return [
        replace(item, key=unquote(item.key))
        for item in sbom.components
        if item.purl or not (item.kind in _NO_PACKAGES or (item.kind == "application" and is_lock(item.key)))
    ]
