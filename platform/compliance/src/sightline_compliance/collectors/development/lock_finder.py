"""Finds the lock files of the source code, and compares the manifests with them."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath
from posixpath import normpath

from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

from sightline_compliance.collectors.development.accepted_problems import Problem
from sightline_compliance.collectors.development.checkout import Source, find_source
from sightline_compliance.collectors.development.input_files import parse_xml, read_content, read_text
from sightline_compliance.collectors.development.locks import Package, is_lock, read_packages
from sightline_compliance.collectors.development.manifests import parse_manifest
from sightline_compliance.collectors.development.package_indexes import parse_version
from sightline_compliance.project.model import Project
from sightline_core.errors import SightlineError

_GRADLE = "gradle/verification-metadata.xml"
_PYTHON = r"(?i)(dependencies|install_requires)\s*=\s*(?!\s|\[\s*\])|dependencies[\]\"]|\[dependency-groups\]"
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
    "requirements.in": ("pypi", r"(?m)^\w"),
    "setup.cfg": ("pypi", _PYTHON),
    "setup.py": ("pypi", _PYTHON),
    ".csproj": ("nuget", r"<PackageReference\b"),
}
"""By name or suffix: the type of its packages, and what shows that it has any."""
_UNREAD = {"Package.swift", "Podfile", "build.sbt", "conanfile.txt", "mix.exs", "pubspec.yaml", "vcpkg.json"}
_LISTS_NOTHING = re.compile(r"\s*(#.*|(-r|-c|--requirement|--constraint|-e\s*\.|\.).*)?")
_INCLUDED = re.compile(r"^[ \t]*(?:-r|--requirement)[ \t=]*(\S+)", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class Locked:
    """The packages by lock file, the files with packages that are not locked, and the manifests that cannot be read."""

    locks: Mapping[str, list[Package]]
    problems: tuple[Problem, ...]
    unread: tuple[str, ...] = ()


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
    compared = list(_compare_manifests(project, source, locks))
    unread = [name for name in own if name.rpartition("/")[2] in _UNREAD] + [name for name, why in compared if not why]
    return Locked(locks, (*problems, *(Problem(name, why) for name, why in compared if why)), tuple(unread))


def is_locked(project: Project, caller: str, kind: str, name: str) -> bool:
    """Whether a lock has the npm program, or pip's list has hashes. Lists beside or above `caller` come first."""
    locks = project.once(find_locked).locks
    if kind == "npm":
        # A lock does not always say which programs a package has, so `@biomejs/biome` stands for `biome`.
        known = (package.name for packages in locks.values() for package in packages if package.kind == kind)
        name = "typescript" if name == "tsc" else name
        return any(name in {package, *package.lstrip("@").split("/")} for package in known)
    # The command may run in any folder.
    files = [file for file in find_source(project).files if f"/{file}".endswith(f"/{normpath(name)}")]
    near = {normpath(folder / name) for folder in (PurePosixPath(), *PurePosixPath(caller).parents)}
    lists = [locks.get(file) for file in near.intersection(files) or files]
    return bool(lists) and all(packages and all(package.pinned for package in packages) for packages in lists)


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


def _compare_manifests(project: Project, source: Source, locks: dict[str, list[Package]]) -> Iterator[tuple[str, str]]:
    """Yield each manifest that the locks of no one folder satisfy, and why; without a reason if it cannot be read."""
    scopes: dict[tuple[str, PurePosixPath], dict[str, list[Package]]] = {}
    for name, packages in locks.items():
        for package in packages:
            scope = scopes.setdefault((package.kind, _find_scope(name)), {})
            scope.setdefault(canonicalize_name(package.name), []).append(package)
    manifests = []
    for path in map(PurePosixPath, source.list_own()):
        if known := _MANIFESTS.get(path.name) or _MANIFESTS.get(path.suffix):
            text = read_text(project, source.locate(str(path)))
            if (manifest := parse_manifest(known[0], path.name, text)) or re.search(known[1], text):
                manifests.append((path, known[0], manifest, bool(re.search(known[1], text))))
    own = {(kind, canonicalize_name(manifest.name)) for _, kind, manifest, _ in manifests if manifest}
    for path, kind, manifest, has_dependencies in manifests:
        near = [scopes[kind, folder] for folder in path.parents if (kind, folder) in scopes]
        if not near and has_dependencies:
            yield str(path), "has dependencies, but no readable lock file is beside or above it"
        elif manifest is None:
            yield str(path), ""
        else:
            needs = [need for need in manifest.needs if (kind, canonicalize_name(need[0])) not in own]
            gaps = [{"".join(need) for need in needs if not _is_locked(scope, *need)} for scope in near or [{}]]
            if missing := min(map(sorted, gaps), key=len):
                more = f" and {len(missing) - 5} more" if missing[5:] else ""
                yield str(path), f"no lock file beside or above it has {', '.join(missing[:5])}{more}"


def _is_locked(scope: Mapping[str, list[Package]], name: str, specifier: str) -> bool:
    versions = [parse_version(package.version, package.kind) for package in scope.get(canonicalize_name(name), ())]
    # `parse_version` drops a local label, such as `+cpu`.
    wanted = SpecifierSet(re.sub(r"\+[\w.-]+", "", specifier), prereleases=True)
    return any(version is None or version in wanted for version in versions)


def _read_gradle(project: Project, name: str) -> Iterator[Package]:
    for component in parse_xml(read_content(project, name), name).iterfind(".//{*}component"):
        kinds = [{one.tag.rpartition("}")[2] for one in file} for file in component]
        pinned = bool(kinds) and all(tags & {"sha256", "sha512", "pgp"} for tags in kinds)
        yield Package(
            "maven", f"{component.get('group')}/{component.get('name')}", component.get("version", ""), pinned
        )
