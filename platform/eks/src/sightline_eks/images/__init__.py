"""Looks up the digests of images, and keeps them in the lock file."""

from collections.abc import Iterable, Mapping
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from sightline_core import atomic_files, parallel, yaml_writer
from sightline_core.errors import SightlineError
from sightline_eks.component_registry import components_of
from sightline_eks.images.requirements import Requirements, read_requirements
from sightline_eks.model.fleet import Environment
from sightline_eks.model.reader import LOCK_VERSION
from sightline_signing.registry.client import Registry
from sightline_signing.registry.references import Image, parse_image

UNRESOLVED = "unresolved"
_HEADER = "# Written by `sightline eks lock`.\n"
_WORKERS = 8

Answers = dict[str, str | SightlineError]
"""For the name of each image, its digest or why there is none."""


class Digest(str):  # noqa: SLOT000 - a text cannot have slots with values
    """A digest with what its image requires of a node. It is a string, because callers of `look_up` expect one."""

    requirements: Requirements


@dataclass(frozen=True, slots=True)
class Entry:
    """An image with its digest before and after; `failure` says why a look-up failed."""

    name: str
    before: str
    digest: str
    failure: SightlineError | None = None

    @property
    def state(self) -> Literal["unresolved", "kept", "added", "updated"]:
        """What happened to its digest."""
        if not self.digest:
            return "unresolved"
        if self.digest == self.before:
            return "kept"
        return "updated" if self.before else "added"


def list_images(environments: Iterable[Environment]) -> dict[str, str]:
    """Return the digest of each image by its name, in order; empty if it is unresolved."""
    images = (image for env in environments for part in components_of(env) for image in part.images)
    return dict(sorted((image.name, image.digest) for image in images))


def look_up(names: Iterable[str], environ: Mapping[str, str]) -> Answers:
    """Ask the registries, all at once."""
    answers: Answers = {}
    by_host: dict[str, dict[str, Image]] = {}
    for name in names:
        try:
            image = _parse_tagged(name)
        except SightlineError as error:
            answers[name] = error
        else:
            by_host.setdefault(image.host, {})[name] = image
    for host_answers in parallel.ordered(lambda host: _ask(host, by_host[host], environ), list(by_host), _WORKERS):
        answers |= host_answers
    return answers


def merge(known: Mapping[str, str], answers: Answers) -> list[Entry]:
    """Return an entry for each known image. A digest is only ever replaced by another."""
    return [
        Entry(name, before, str(answer)) if isinstance(answer, str) else Entry(name, before, before, answer)
        for name, before in known.items()
        for answer in (answers.get(name, before),)
    ]


def list_requirements(answers: Answers) -> dict[str, Requirements]:
    """Return those of each image that was found, by its name."""
    return {name: answer.requirements for name, answer in answers.items() if isinstance(answer, Digest)}


def write_lock(file: Path, entries: Iterable[Entry]) -> bool:
    """Write the file atomically, and return whether it has changed.

    Raises:
        SightlineError: It cannot be written.
    """
    images = {entry.name: entry.digest or UNRESOLVED for entry in entries}
    try:
        return atomic_files.write_text(file, _HEADER + yaml_writer.dump({"version": LOCK_VERSION, "images": images}))
    except OSError as error:
        raise SightlineError("cannot write the lock file", where=str(file), why=error.strerror or "") from error


def _parse_tagged(name: str) -> Image:
    image = parse_image(name)
    if image.digest or not name.endswith(f":{image.tag}"):
        raise SightlineError("invalid name of an image", help="write it with a tag and without a digest")
    return image


def _ask(host: str, images: Mapping[str, Image], environ: Mapping[str, str]) -> Answers:
    answers: Answers = {}
    with closing(Registry(host, environ)) as registry:
        for name, image in images.items():
            try:
                answers[name] = _find_digest(registry, image)
            except SightlineError as error:
                answers[name] = error
    return answers


def _find_digest(registry: Registry, image: Image) -> Digest:
    manifest = registry.look_up(image)
    digest = Digest(manifest.digest)
    digest.requirements = read_requirements(registry, image, manifest)
    return digest
