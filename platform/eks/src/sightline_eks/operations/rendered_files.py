"""The rendered files of an environment, from its spec or from a folder. Values of the wrong type count as missing."""

import json
import posixpath
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import YAML_AND_JSON, read_text
from sightline_core.typed_values import Path as Place
from sightline_core.typed_values import items, mapping
from sightline_core.yaml_document import Located, load_all
from sightline_eks.model.component import Json
from sightline_eks.render.digests import normalise_newlines
from sightline_eks.render.files import SUMMARY, TEMPLATE
from sightline_kube.manifests import Bundle
from sightline_kube.reader import read_bundle

RENDER_AGAIN = "run `sightline eks render`"
READ_SUFFIXES = (*YAML_AND_JSON, ".sh", ".tpl")


@dataclass(frozen=True)
class Rendering:
    """The files of an environment by their path below `folder`, which is only used to name places."""

    name: str
    files: Mapping[str, str]
    folder: Path = Path()

    @cached_property
    def summary(self) -> Json:
        """The content of `environment.json`."""
        return self._parse(SUMMARY)

    @cached_property
    def template(self) -> Json:
        """The CloudFormation template."""
        return self._parse(TEMPLATE)

    @cached_property
    def values(self) -> dict[str, Located]:
        """The Helm values by component."""
        paths = {component: f"{self.name}/kubernetes/{component}/values.yaml" for component in self._components}
        return {component: document for component, path in paths.items() for document in self.load(path)}

    @cached_property
    def bundles(self) -> dict[str, Bundle]:
        """The objects by component. An overlay has those of its bases, without its patches applied."""
        bundles = {}
        for component in self._components:
            folder = f"{self.name}/kubernetes/{component}/manifests"
            overlays = self.load(f"{folder}/kustomization.yaml")
            bases = (base for overlay in overlays for base in items(mapping(overlay.value).get("resources")))
            folders = (f"{folder}/", *(posixpath.normpath(f"{folder}/{base}") + "/" for base in bases))
            texts = {str(self.folder / path): text for path, text in self.files.items() if path.startswith(folders)}
            bundles[component], _ = read_bundle(texts)
        return bundles

    def load(self, path: str) -> list[Located]:
        """Return the documents of a file; none if it is missing or invalid."""
        return load_all(self.files.get(path, ""), str(self.folder / path))[0]

    def read_document(self, path: str, kind: str | None = None) -> Mapping[str, Any]:
        """Return the first document of a kind in a file below the environment's folder; empty if there is none."""
        values = (mapping(document.value) for document in self.load(f"{self.name}/{path}"))
        return next((value for value in values if kind in {None, value.get("kind")}), {})

    def read_json(self, path: str) -> Json:
        """Return the content of a file below the environment's folder; empty if it is missing.

        Raises:
            SightlineError: It is not a JSON object.
        """
        return self._parse(path) if f"{self.name}/{path}" in self.files else {}

    @cached_property
    def _components(self) -> list[str]:
        return sorted({path.split("/")[2] for path in self.files if path.startswith(f"{self.name}/kubernetes/")})

    def _parse(self, name: str) -> Json:
        path = f"{self.name}/{name}"
        if path not in self.files:
            raise SightlineError("a rendered file is missing", where=str(self.folder / path), help=RENDER_AGAIN)
        return parse_json(self.files[path], self.folder / path)


def parse_json(text: str, file: Path) -> Json:
    """Return the object in a rendered file.

    Raises:
        SightlineError: The text is not a JSON object.
    """
    try:
        value = json.loads(text)
    except (ValueError, RecursionError) as error:
        raise SightlineError("invalid rendered file", where=str(file), why=str(error), help=RENDER_AGAIN) from error
    if not isinstance(value, dict):
        raise SightlineError("invalid rendered file", where=str(file), why="not an object", help=RENDER_AGAIN)
    return value


def read_renderings(folder: Path) -> dict[str, Rendering]:
    """Return the environments of a rendered folder by name; none if it does not exist.

    Raises:
        SightlineError: A file cannot be read.
    """
    files = read_folder(folder)
    return {name: Rendering(name, files, folder) for name in list_environments(files)}


def read_folder(folder: Path) -> dict[str, str]:
    """Return the files of a rendered folder by their paths, without its pages; none if it does not exist.

    Raises:
        SightlineError: A file cannot be read.
    """
    paths = sorted(path for path in folder.rglob("*") if path.name.endswith(READ_SUFFIXES) and path.is_file())
    return {path.relative_to(folder).as_posix(): normalise_newlines(read_text(path)) for path in paths}


def list_environments(files: Mapping[str, str]) -> list[str]:
    """Return the names of the environments that have a summary among the files."""
    return [name for name, _, rest in (path.partition("/") for path in files) if rest == SUMMARY]


def read_numbers(value: object) -> tuple[int, ...]:
    """Return the numbers in a version or a count, by which two of them can be compared."""
    return tuple(map(int, re.findall(r"[0-9]{1,18}", str(value))))


def walk(value: Any, place: Place = ()) -> Iterator[tuple[Place, Json]]:
    """Yield each mapping in Helm values with its path, except for what is below `enabled: false`."""
    if isinstance(value, dict) and value.get("enabled") is not False:
        yield place, value
        for key, item in value.items():
            yield from walk(item, (*place, key))
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from walk(item, (*place, index))
