"""Reads the packages in the lock files of Python, JavaScript, Go, Rust, Ruby, PHP and .NET."""

from __future__ import annotations

import re
import tomllib
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Any

from packaging.utils import canonicalize_name

from sightline_compliance.collectors.development import javascript_locks
from sightline_compliance.collectors.development.inputs import read_text
from sightline_compliance.collectors.development.packages import Package, has_hash
from sightline_core.errors import SightlineError
from sightline_signing.sbom.locks import read_lock
from sightline_signing.unverified_json import parse_json, pick, pick_list, pick_text

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from sightline_compliance.project.model import Project

_PIP = re.compile(r"(.+[-_.])?requirements([-_.].+)?\.(txt|lock)")
_PYLOCK = re.compile(r"pylock(\.[^.]+)?\.toml")


def is_lock(name: str) -> bool:
    """Whether a path has the name of a lock file."""
    path = PurePosixPath(name)
    in_folder = path.parent.name == "requirements" and path.suffix == ".txt"
    return bool(path.name in _READERS or _PYLOCK.fullmatch(path.name) or _PIP.fullmatch(path.name) or in_folder)


def read_packages(project: Project, name: str) -> list[Package]:
    """Return the packages of a lock, without the project's own. A file of an unknown name has pip's format.

    Raises:
        SightlineError: It cannot be read, or is invalid.
    """
    text, base = read_text(project, name), PurePosixPath(name).name
    if base == "go.mod":
        sums = name.removesuffix("mod") + "sum"
        return list(_read_go(text, read_text(project, sums) if (project.root / sums).is_file() else ""))
    reader = _read_python if _PYLOCK.fullmatch(base) else _READERS.get(base)
    if reader is None:
        pins = read_lock(project.root / name).pins
        return [Package("pypi", pin.name, pin.version, bool(pin.hashes or has_hash(pin.url))) for pin in pins]
    try:
        return list(dict.fromkeys(reader(text, name)))
    except (ValueError, TypeError, KeyError, AttributeError, IndexError, RecursionError) as error:
        # No quotation: a lock can have the password of a registry.
        raise SightlineError("invalid lock file", where=name, help="let its package manager write it again") from error


def _read_python(text: str, _name: str) -> Iterator[Package]:
    document = tomllib.loads(text)
    if not document.keys() & {"package", "packages", "metadata"}:
        raise ValueError("no packages")
    for each in document.get("package") or document.get("packages") or ():
        source = each.get("source", {})
        if source.keys() & {"editable", "virtual", "directory"} or source.get("type") == "directory":
            continue
        if each.keys() & {"directory", "path"}:
            continue
        files = [
            *each.get("wheels", ()),
            *each.get("files", ()),
            *filter(None, [each.get("sdist"), each.get("archive")]),
        ]
        files += pick_list(document, "metadata", "files", each["name"])
        hashed = bool(files) and all(has_hash(file.get("hash"), file.get("hashes")) for file in files)
        commit = has_hash(source.get("git"), source.get("resolved_reference"), each.get("vcs"), each.get("revision"))
        yield Package("pypi", canonicalize_name(each["name"]), str(each.get("version", "")), hashed or commit)


def _read_pipenv(text: str, name: str) -> Iterator[Package]:
    document = parse_json(text, name)
    for group in {"default", *document} - {"_meta"}:
        for package, each in document[group].items():
            if "path" not in each:
                pinned = has_hash(each.get("hashes"), each.get("ref"))
                yield Package("pypi", canonicalize_name(package), each.get("version", "").lstrip("="), pinned)


def _read_go(text: str, sums: str = "") -> Iterator[Package]:
    known = {(words[0], words[1].removesuffix("/go.mod")) for line in sums.split("\n") if (words := line.split())[2:]}
    directives: dict[str, list[list[str]]] = {"require": [], "replace": []}
    block = ""
    for line in text.split("\n"):
        words = line.partition("//")[0].replace('"', "").replace("(", " ( ").split()
        if words[-1:] in (["("], [")"]):
            block = words[0] if words[-1] == "(" else ""
        elif words:
            directive, *rest = [block, *words] if block else words
            directives.get(directive, []).append(rest)
    replaced = {each[0]: each[each.index("=>") + 1 :] for each in directives["replace"] if "=>" in each}
    for each in filter(None, directives["require"]):
        used = replaced.get(each[0], each)
        if len(used) == 2:
            yield Package("golang", used[0], used[1], (used[0], used[1]) in known)


def _read_cargo(text: str, _name: str) -> Iterator[Package]:
    for each in tomllib.loads(text)["package"]:
        if "source" in each:
            pinned = bool(each.get("checksum")) or has_hash(each["source"].partition("#")[2])
            yield Package("cargo", str(each["name"]), str(each["version"]), pinned)


def _read_bundler(text: str, _name: str) -> Iterator[Package]:
    sections = [each.strip("\n").partition("\n")[::2] for each in re.split(r"\n(?=[A-Z])", text)]
    if "DEPENDENCIES" not in dict(sections):
        raise ValueError("no dependencies")
    hashed = set(re.findall(r"^  (\S+) \((\S+)\) sha256=", dict(sections).get("CHECKSUMS", ""), re.MULTILINE))
    for title, body in sections:
        for each in re.findall(r"^    (\S+) \((\S+)\)", body, re.MULTILINE) if title in {"GEM", "GIT"} else ():
            yield Package("gem", each[0], each[1].partition("-")[0], title == "GIT" or each in hashed)


def _read_composer(text: str, name: str) -> Iterator[Package]:
    document = parse_json(text, name)
    for each in [*document["packages"], *pick_list(document, "packages-dev")]:
        if pick(each, "dist", "type") != "path" and each.get("type") != "metapackage":
            pinned = has_hash(*(pick_text(each, a, b) for a in ("dist", "source") for b in ("shasum", "reference")))
            yield Package("composer", str(each["name"]), str(each["version"]), pinned)


def _read_nuget(text: str, name: str) -> Iterator[Package]:
    targets: dict[str, Any] = parse_json(text, name)["dependencies"]
    for target in targets.values():
        for package, each in target.items():
            if each["type"] != "Project":
                yield Package("nuget", package, str(each["resolved"]), bool(each.get("contentHash")))


_READERS: dict[str, Callable[[str, str], Iterator[Package]]] = {
    "Cargo.lock": _read_cargo,
    "Gemfile.lock": _read_bundler,
    "Pipfile.lock": _read_pipenv,
    "bun.lock": javascript_locks.read_bun,
    "composer.lock": _read_composer,
    "go.mod": _read_go,
    "npm-shrinkwrap.json": javascript_locks.read_npm,
    "package-lock.json": javascript_locks.read_npm,
    "packages.lock.json": _read_nuget,
    "pdm.lock": _read_python,
    "pnpm-lock.yaml": javascript_locks.read_pnpm,
    "poetry.lock": _read_python,
    "uv.lock": _read_python,
    "yarn.lock": javascript_locks.read_yarn,
}
