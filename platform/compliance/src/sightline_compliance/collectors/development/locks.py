"""Reads the packages in the lock files of Python, JavaScript, Go, Rust, Ruby, PHP and .NET."""

import re
import tomllib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Any

from packaging.utils import canonicalize_name

from sightline_compliance.collectors.development.input_files import parse_yaml, read_text
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.sbom.locks import read_lock
from sightline_signing.unverified_json import parse_json

if TYPE_CHECKING:
    from sightline_compliance.project.model import Project

_PINNED = re.compile(r"sha(?:256|384|512)\W{1,4}[\w+/]{40}|(?<![0-9a-f])[0-9a-f]{40}(?![0-9a-f])|sha1-[\w+/]{27}=")
"""A hash of the content, or a whole commit."""

_PIP = re.compile(r"(.+[-_.])?requirements([-_.].+)?\.(txt|lock)")
_PYLOCK = re.compile(r"pylock(\.[^.]+)?\.toml")


@dataclass(frozen=True, slots=True)
class Package:
    """A third-party package; `kind` is the type of its package URL. It is `pinned` by a hash or a commit."""

    kind: str
    name: str
    version: str
    pinned: bool

    def __str__(self) -> str:
        return f"{self.name}@{self.version}" if self.version else self.name


def _has_hash(*values: object) -> bool:
    """Whether a hash or a whole commit is among some values of a lock."""
    return bool(_PINNED.search(str(values)))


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
        return [Package("pypi", pin.name, pin.version, bool(pin.hashes or _has_hash(pin.url))) for pin in pins]
    try:
        return list(dict.fromkeys(reader(text, name)))
    except (ValueError, TypeError, KeyError, AttributeError, IndexError, RecursionError) as error:
        # No quotation: a lock can have the password of a registry.
        raise SightlineError("invalid lock file", where=name, help="let its package manager write it again") from error


def _read_python(text: str, _name: str) -> Iterator[Package]:
    document = tomllib.loads(text)
    if not document.keys() & {"package", "packages", "metadata"}:
        raise ValueError("no packages")
    for entry in document.get("package") or document.get("packages") or ():
        source = entry.get("source", {})
        if source.keys() & {"editable", "virtual", "directory"} or source.get("type") == "directory":
            continue
        if entry.keys() & {"directory", "path"}:
            continue
        files = [
            *entry.get("wheels", ()),
            *entry.get("files", ()),
            *filter(None, [entry.get("sdist"), entry.get("archive")]),
        ]
        files += pick_list(document, "metadata", "files", entry["name"])
        hashed = bool(files) and all(_has_hash(file.get("hash"), file.get("hashes")) for file in files)
        commit = _has_hash(source.get("git"), source.get("resolved_reference"), entry.get("vcs"), entry.get("revision"))
        yield Package("pypi", canonicalize_name(entry["name"]), str(entry.get("version", "")), hashed or commit)


def _read_pipenv(text: str, name: str) -> Iterator[Package]:
    document = parse_json(text, name)
    for group in {"default", *document} - {"_meta"}:
        for package, entry in document[group].items():
            if "path" not in entry:
                pinned = _has_hash(entry.get("hashes"), entry.get("ref"))
                yield Package("pypi", canonicalize_name(package), entry.get("version", "").lstrip("="), pinned)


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
    replaced = {rule[0]: rule[rule.index("=>") + 1 :] for rule in directives["replace"] if "=>" in rule}
    for required in filter(None, directives["require"]):
        used = replaced.get(required[0], required)
        if len(used) == 2:
            yield Package("golang", used[0], used[1], (used[0], used[1]) in known)


def _read_cargo(text: str, _name: str) -> Iterator[Package]:
    for entry in tomllib.loads(text)["package"]:
        if "source" in entry:
            pinned = bool(entry.get("checksum")) or _has_hash(entry["source"].partition("#")[2])
            yield Package("cargo", str(entry["name"]), str(entry["version"]), pinned)


def _read_bundler(text: str, _name: str) -> Iterator[Package]:
    sections = [section.strip("\n").partition("\n")[::2] for section in re.split(r"\n(?=[A-Z])", text)]
    if "DEPENDENCIES" not in dict(sections):
        raise ValueError("no dependencies")
    hashed = set(re.findall(r"^  (\S+) \((\S+)\) sha256=", dict(sections).get("CHECKSUMS", ""), re.MULTILINE))
    for title, body in sections:
        for gem in re.findall(r"^    (\S+) \((\S+)\)", body, re.MULTILINE) if title in {"GEM", "GIT"} else ():
            yield Package("gem", gem[0], gem[1].partition("-")[0], title == "GIT" or gem in hashed)


def _read_composer(text: str, name: str) -> Iterator[Package]:
    document = parse_json(text, name)
    for entry in [*document["packages"], *pick_list(document, "packages-dev")]:
        if pick(entry, "dist", "type") != "path" and entry.get("type") != "metapackage":
            pinned = _has_hash(*(pick_text(entry, a, b) for a in ("dist", "source") for b in ("shasum", "reference")))
            yield Package("composer", str(entry["name"]), str(entry["version"]), pinned)


def _read_nuget(text: str, name: str) -> Iterator[Package]:
    targets: dict[str, Any] = parse_json(text, name)["dependencies"]
    for target in targets.values():
        for package, entry in target.items():
            if entry["type"] != "Project":
                yield Package("nuget", package, str(entry["resolved"]), bool(entry.get("contentHash")))


def _read_npm(text: str, name: str) -> Iterator[Package]:
    """Read `package-lock.json`, in all three versions."""
    document = parse_json(text, name)
    if document["lockfileVersion"] > 1:
        listed = [(path, entry) for path, entry in document["packages"].items() if "node_modules/" in path]
    else:
        listed = list(document.get("dependencies", {}).items())
        for _, entry in listed:
            listed.extend(entry.get("dependencies", {}).items())  # the list is the queue
    for path, entry in listed:
        version = entry.get("version", "")
        # A bundled package is inside another, whose hash covers it.
        if not (entry.get("link") or entry.get("inBundle") or entry.get("bundled") or version.startswith("file:")):
            pinned = _has_hash(entry.get("integrity"), f"{entry.get('resolved', version)}".partition("#")[2])
            package = entry.get("name") or path.rpartition("node_modules/")[2]
            yield Package("npm", str(package), _keep_version(version), pinned)


def _keep_version(text: str) -> str:
    """Drop a URL in the place of a version, which can have a password."""
    return text if re.fullmatch(r"[\w.+-]+", text) else ""


def _read_yarn(text: str, _name: str) -> Iterator[Package]:
    """Read `yarn.lock`, of Yarn 1 or later."""
    if "yarn lockfile v1" not in text and "__metadata:" not in text:
        raise ValueError("no header")
    for block in re.split(r"\n(?=[^\s#])", text)[1:]:
        head = block.partition("\n")[0]
        if head.startswith("__metadata") or re.search(r"@(workspace|link|portal|file|patch):", head):
            continue
        fields = dict(re.findall(r'^  (\w+):? "?([^"\n]*)', block, re.MULTILINE))
        package = re.findall(r'^"?(?:@?[^@]+@npm:(?=@?[^@,]+@))?(@?[^@]+)@', head)[0]
        commit = re.findall(r"(?:#|commit=|tar\.gz/)(\w+)$", fields.get("resolved") or fields.get("resolution", ""))
        # Yarn records no checksum for a package that is installed on some platforms only.
        pinned = bool(fields.keys() & {"checksum", "conditions"}) or _has_hash(fields.get("integrity"), commit)
        yield Package("npm", package, _keep_version(fields["version"]), pinned)


def _read_pnpm(text: str, name: str) -> Iterator[Package]:
    """Read `pnpm-lock.yaml`."""
    document = parse_yaml(text, name)[-1].value
    old = float(document["lockfileVersion"]) < 6
    for key, entry in (document.get("packages") or {}).items():
        resolution, plain = entry["resolution"], key.lstrip("/").partition("(")[0]
        if resolution.get("type") != "directory":
            package, version = re.findall(r"(.+)/([^_/]*)[^/]*$" if old else r"(@?[^@]+)@?(.*)", plain)[0]
            commit = re.findall(r"tar\.gz/(\w+)$", resolution.get("tarball", ""))
            pinned = _has_hash(resolution.get("integrity"), resolution.get("commit"), commit)
            yield Package("npm", entry.get("name") or package, _keep_version(version), pinned)


def _read_bun(text: str, name: str) -> Iterator[Package]:
    """Read `bun.lock`, which is JSON with trailing commas."""
    for entry in parse_json(re.sub(r",(?=\s*[}\]])", "", text), name)["packages"].values():
        package, version = re.findall(r"(@?[^@]+)@(.*)", entry[0])[0]
        if not version.startswith(("workspace:", "link:", "file:", "root:")):
            pinned = _has_hash(entry[1:][-1:], version.partition("#")[2])
            yield Package("npm", package, _keep_version(version), pinned)


_READERS: dict[str, Callable[[str, str], Iterator[Package]]] = {
    "Cargo.lock": _read_cargo,
    "Gemfile.lock": _read_bundler,
    "Pipfile.lock": _read_pipenv,
    "bun.lock": _read_bun,
    "composer.lock": _read_composer,
    "go.mod": _read_go,
    "npm-shrinkwrap.json": _read_npm,
    "package-lock.json": _read_npm,
    "packages.lock.json": _read_nuget,
    "pdm.lock": _read_python,
    "pnpm-lock.yaml": _read_pnpm,
    "poetry.lock": _read_python,
    "uv.lock": _read_python,
    "yarn.lock": _read_yarn,
}
