"""Finds the environments of a rendered folder, and reads and parses their files.

Environments share files, so parsed results are cached and must not be changed.
"""

import json
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path

from sightline_core.diagnostics import Diagnostic, Span, has_errors
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.typed_values import dig, items, mapping
from sightline_core.yaml_document import Located, load_all
from sightline_eks.checks.codes import BROKEN, report
from sightline_eks.model.external_hub import OWNERS_FOLDER
from sightline_eks.render.files import MANIFEST, SUMMARY, TEMPLATE
from sightline_kube.manifests import Manifest
from sightline_kube.reader import read_bundle


@dataclass(frozen=True, slots=True)
class Files:
    """The files of an environment and those that it shares, by their path below the rendered folder.

    Args:
        folder: the environment's folder.
        name: the first part of its own paths; the name of its folder, unless that was renamed.
        texts: the files.
        unreadable: why other files could not be read.
    """

    folder: Path
    name: str
    texts: Mapping[str, str] = field(repr=False)
    unreadable: Mapping[str, str] = field(default_factory=dict)

    def locate(self, path: str) -> str:
        """Return the name of a file for findings."""
        first, _, rest = path.partition("/")
        return str(self.folder / rest if first == self.name else _find_parent(self.folder) / path)

    def below(self, folder: str) -> dict[str, str]:
        """Return the texts in a folder and its subfolders."""
        return {path: text for path, text in self.texts.items() if path.startswith(f"{folder}/")}


def is_environment(folder: Path) -> bool:
    """Whether a folder has a part of a rendered environment."""
    return any((folder / name).exists() for name in (SUMMARY, TEMPLATE, "kubernetes/namespaces"))


def find_environments(root: Path) -> dict[str, Path]:
    """Return the environments of a rendered folder by name, also those that were written and are gone."""
    written = [str(path) for path in items(dig(_peek(root / MANIFEST), ("files",)))]
    names = {path.partition("/")[0] for path in written if path.partition("/")[2] == SUMMARY} - {"", ".."}
    names |= {path.name for path in root.glob("*") if not path.name.startswith(".") and is_environment(path)}
    return {name: root / name for name in sorted(names)}


def name_environment(folder: Path) -> str:
    """Return the name of the environment in a folder."""
    name = dig(_peek(folder / SUMMARY), ("name",))
    return name if isinstance(name, str) and name and "/" not in name else folder.resolve().name


def read_files(folder: Path, name: str) -> Files:
    """Read all files of an environment's folder, and of the folders that its components share with others."""
    own = _list_component_files(folder)
    shared = {path.partition("/")[0] for path in own}
    # The folder for the owners of a hub elsewhere also has the files of the other environments.
    neighbours = find_environments(_find_parent(folder)).values() if OWNERS_FOLDER in shared - {name} else ()
    others = {path for neighbour in neighbours for path in _list_component_files(neighbour)} - own
    folders = {top: _find_parent(folder) / top for top in sorted(shared - {"", ".", ".."})} | {name: folder}
    texts, unreadable = {}, {}
    for first, place in folders.items():
        for file in _list_files(place):
            path = (Path(first) / file.relative_to(place)).as_posix()
            if first == OWNERS_FOLDER and path in others:
                continue
            if not file.is_file():
                unreadable[path] = "it is not a regular file"
                continue
            try:
                texts[path] = read_text(file)
            except SightlineError as error:
                unreadable[path] = error.why
    return Files(folder, name, texts, unreadable)


def _list_component_files(folder: Path) -> set[str]:
    parts = mapping(dig(_peek(folder / SUMMARY), ("components",))).values()
    return {str(path) for part in parts for path in items(dig(part, ("files",)))}


def _list_files(place: Path) -> Iterator[Path]:
    """Yield hidden files, too, as Argo CD reads them. A link to a folder counts as a file."""
    paths = sorted(place.rglob("*")) if place.is_dir() else [place] if place.exists() else []
    # The Finder of macOS writes .DS_Store into the folders that it shows.
    return (path for path in paths if path.is_symlink() or not (path.is_dir() or path.name == ".DS_Store"))


def _find_parent(folder: Path) -> Path:
    return folder / ".." if folder.name in {"", ".."} else folder.parent


def _peek(file: Path) -> object:
    """Return the value of a JSON file, or None. Its errors are reported when it is read with its places."""
    with suppress(SightlineError, ValueError, RecursionError):
        return json.loads(read_text(file)) if file.is_file() else None
    return None


def find_start(file: str) -> Span:
    """Return the place for findings about a whole file."""
    return Span(file, 1, 1, 1, 1)


@lru_cache(maxsize=256)
def parse_document(text: str, file: str) -> tuple[Located | None, tuple[Diagnostic, ...]]:
    """Return the one mapping of a file, or None and an error."""
    documents, findings = load_all(text, file)
    if len(documents) == 1 and isinstance(documents[0].value, dict):
        return documents[0], tuple(findings)
    if not has_errors(findings):
        findings.append(report(BROKEN, "the file must have one mapping", find_start(file)))
    return None, tuple(findings)


@lru_cache(maxsize=512)
def parse_objects(text: str, file: str) -> tuple[tuple[Manifest, ...], tuple[Diagnostic, ...]]:
    """Return the Kubernetes objects of a file; none is an error."""
    bundle, findings = read_bundle({file: text})
    if not bundle.manifests and not has_errors(findings):
        findings.append(report(BROKEN, "the file has no object", find_start(file)))
    return bundle.manifests, tuple(findings)
