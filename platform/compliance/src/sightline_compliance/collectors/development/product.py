"""Compares what a report names with the product: its commit, repository, files, packages and names."""

import re
from collections.abc import Collection, Iterable
from urllib.parse import unquote

from sightline_compliance.collectors.development.binding import Subject
from sightline_compliance.collectors.development.checkout import find_source, list_remotes
from sightline_compliance.collectors.development.input_files import expand
from sightline_compliance.collectors.development.lock_finder import find_locked
from sightline_compliance.collectors.development.locks import Package, read_packages
from sightline_compliance.project.model import Project

Versioned = tuple[str, str]
"""A package URL without a version, and the version."""


def is_checked_out(project: Project, commits: Iterable[str]) -> bool:
    """Whether one of some commits is that of the source code."""
    source = find_source(project) if project.development.source else None
    named = tuple(commit.strip().lower() for commit in commits if len(commit.strip()) >= 7)
    return bool(source and (source.commit.startswith(named) or source.revision.startswith(named)))


def compare_repository(project: Project, address: str, commits: Iterable[str] = ()) -> Subject:
    """Compare the owner and name with `github.repository` and the remotes. A mirror is known by its commit."""
    if is_checked_out(project, commits):
        return Subject(own=True)
    name = _name_repository(address)
    known = project.once(_list_repositories) if "/" in name and not address.startswith("file:") else ()
    return Subject(name in known, f"the repository {name}") if known else Subject()


def compare_remotes(project: Project) -> Subject:
    """Return that `github.repository` is the product, unless the source code has only other remotes."""
    github, remotes = project.development.github, set(map(_name_repository, project.once(list_remotes)))
    return Subject(not (github and remotes) or github.repository.lower() in remotes or None)


def compare_files(project: Project, paths: Collection[str]) -> Subject:
    """Compare files by their folder and name, as tools write paths from many roots. Most must be the source's."""
    if not (paths and project.development.source):
        return Subject()
    source = find_source(project)
    folder, tracked = (project.root / source.folder).resolve(), set(source.files)
    known = {(folder / name).parts[-length:] for name in tracked for length in (1, 2)}
    own = 0
    for path in paths:
        parts = tuple(part for part in re.split(r"[/\\]", path) if part != ".") or ("",)
        # An absolute path, or that of a Go module, ends with the name of a file at the top.
        own += parts[-2:] in known or (not re.fullmatch(r"[\w-]+", parts[0]) and parts[-1] in tracked)
    if not own:
        return Subject(own=False, other=f"files that the source code does not have, such as {min(paths)[:200]}")
    return Subject(2 * own > len(paths) or None)


def list_shipped(project: Project) -> dict[str, list[Package]]:
    """Return the packages of each lock in `shipped`, or else in the source code; call it through `Project.once`."""
    if shipped := expand(project, project.development.dependencies.shipped):
        return {name: read_packages(project, name) for name in shipped}
    locks = project.once(find_locked).locks if project.development.source else {}
    return {name: packages for name, packages in locks.items() if packages}


def list_missing(locked: Iterable[Package], listed: Iterable[Versioned]) -> list[Package]:
    """Return the packages of a lock that a report does not have in that version."""
    known = {(unquote(key).lower(), form) for key, version in listed for form in ("", version.lstrip("v"))}
    return [item for item in locked if (f"pkg:{item.kind}/{item.name}".lower(), item.version.lstrip("v")) not in known]


def compare_packages(project: Project, listed: Collection[Versioned], *, whole: bool = False) -> Subject:
    """Compare packages: the product has all of one lock, or with `whole` of every lock; another has none of any."""
    locks = [packages for packages in project.once(list_shipped).values() if packages] if listed else []
    shares = [len(list_missing(packages, listed)) / len(packages) for packages in locks]
    if shares and min(shares) == 1:
        return Subject(own=False, other="another product or version: it has none of the locked packages")
    return Subject((max if whole else min)(shares, default=1) == 0 or None)


def is_named(project: Project, name: str, product: str = "") -> bool:
    """Whether a package URL, an image or a name means a key of `scans`; without one, any part of the system."""
    settings = project.development
    products = [*settings.vulnerabilities.scans]
    if not product:
        names = [project.system, *products, *settings.releases.images, *project.once(_list_repositories)]
    elif any(_is_same(name, other) for other in products):
        return _is_same(name, product)
    else:
        names = []
    return any(_is_same(name, other) for other in (*names, *settings.aliases))


def _is_same(*names: str) -> bool:
    """Compare names without their versions, and their namespaces if both have one."""
    bare = (re.sub(r"^pkg:[^/]+/|(?<=[^/])[@?].*|:[^/]*$", "", unquote(name).lower()) for name in names)
    parts = (reversed(re.sub(r"[-_. ]+", "-", name.lstrip("@")).split("/")[-2:]) for name in bare)
    return all(first == second for first, second in zip(*parts, strict=False))


def _list_repositories(project: Project) -> set[str]:
    github = project.development.github
    return set(map(_name_repository, [*([github.repository] if github else []), *project.once(list_remotes)]))


def _name_repository(address: str) -> str:
    return "/".join(re.split("[/:@]", address.lower().partition("?")[0].rstrip("/").removesuffix(".git"))[-2:])
