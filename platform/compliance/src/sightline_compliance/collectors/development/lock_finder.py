"""Finds the lock files of the source code, and the manifests that have none."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath

from sightline_compliance.collectors.development.accepted_problems import Problem
from sightline_compliance.collectors.development.checkout import Source, find_source
from sightline_compliance.collectors.development.input_files import parse_xml, read_content, read_text
from sightline_compliance.collectors.development.locks import Package, is_lock, read_packages
from sightline_compliance.project.model import Project
from sightline_core.errors import SightlineError

_GRADLE = "gradle/verification-metadata.xml"
_PYTHON = r"(?i)(dependencies|install_requires)\s*=\s*(?!\s|\[\s*\])|poetry\.dependencies\]|\[dependency-groups\]"
_MANIFESTS = {
    "Cargo.toml": ("cargo", r"dependencies[\].]"),
    "Gemfile": ("gem", r"(?m)^[ \t]*gem"),
    "Pipfile": ("pypi", r"packages\]"),
    "build.gradle": ("maven", r"dependencies\s*\{"),
    "build.gradle.kts": ("maven", r"dependencies\s*\{"),
    "composer.json": ("composer", r'"require(-dev)?"\s*:\s*\{\s*"'),
    "package.json": ("npm", r'"(d|devD|optionalD)ependencies"\s*:\s*\{\s*"'),
    "pom.xml": ("maven", r"<dependency>"),
    "pyproject.toml": ("pypi", _PYTHON),
    "setup.cfg": ("pypi", _PYTHON),
    "setup.py": ("pypi", _PYTHON),
    ".csproj": ("nuget", r"<PackageReference\b"),
}
"""By name or suffix: the type of its packages, and what shows that it has any."""
_LISTS_NOTHING = re.compile(r"\s*(#.*|(-r|-c|--requirement|--constraint|-e\s*\.|\.).*)?")
_INCLUDED = re.compile(r"^[ \t]*(?:-r|--requirement)[ \t=]*(\S+)", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Locked:
    """The packages by lock file, and the files whose packages are unknown."""

    locks: Mapping[str, list[Package]]
    problems: tuple[Problem, ...]


def find_locked(project: Project) -> Locked:
    """Return what the source code locks; call it through `Project.once`.

    Raises:
        SightlineError: The source code is not configured, or cannot be read.
    """
    source = find_source(project)
    own = source.list_own()
    locks: dict[str, list[Package]] = {}
    problems: list[Problem] = []
    for name in own:
        try:
            if name == _GRADLE or name.endswith(f"/{_GRADLE}"):
                locks[name] = list(_read_gradle(project, source.locate(name)))
            elif is_lock(name) and not _can_skip(project, source.locate(name)):
                locks[name] = read_packages(project, source.locate(name))
        except SightlineError as error:
            line = re.search(r":[0-9]+$", error.where)
            problems.append(Problem(name + (line[0] if line else ""), error.message))
    covered = {(package.kind, _find_scope(name)) for name, packages in locks.items() for package in packages}
    return Locked(locks, (*problems, *_find_unlocked(project, source, own, covered)))


def _can_skip(project: Project, name: str) -> bool:
    """Whether it is Helm's file of that name, or a list for pip that only includes lists that are read anyway."""
    if not name.endswith(".txt"):
        return name.endswith("requirements.lock") and read_text(project, name).startswith("dependencies:")
    text = read_text(project, name)
    included = [str(PurePosixPath(name).parent / path) for path in _INCLUDED.findall(text)]
    return all(map(_LISTS_NOTHING.fullmatch, text.split("\n"))) and all(map(is_lock, included))


def _find_scope(name: str) -> PurePosixPath:
    folder = PurePosixPath(name).parent
    return folder.parent if folder.name in {"requirements", "gradle"} else folder


def _find_unlocked(
    project: Project, source: Source, own: list[str], covered: set[tuple[str, PurePosixPath]]
) -> Iterator[Problem]:
    for path in map(PurePosixPath, own):
        kind, sign = _MANIFESTS.get(path.name) or _MANIFESTS.get(path.suffix) or ("", "")
        if not kind or any((kind, folder) in covered for folder in path.parents):
            continue
        if re.search(sign, read_text(project, source.locate(str(path)))):
            yield Problem(str(path), "has dependencies, but no readable lock file is beside or above it")


def _read_gradle(project: Project, name: str) -> Iterator[Package]:

    for component in parse_xml(read_content(project, name), name).iterfind(".//{*}component"):
        kinds = [{one.tag.rpartition("}")[2] for one in file} for file in component]
        pinned = bool(kinds) and all(tags & {"sha256", "sha512", "pgp"} for tags in kinds)
        yield Package(
            "maven", f"{component.get('group')}/{component.get('name')}", component.get("version", ""), pinned
        )
