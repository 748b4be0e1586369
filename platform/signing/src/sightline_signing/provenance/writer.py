"""Makes the predicate of SLSA provenance, version 1: https://slsa.dev/spec/v1.2/build-provenance."""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_signing.files import hash_file
from sightline_signing.provenance.platforms import Build, Checkout, name_repository
from sightline_signing.registry.references import parse_image

COMMIT = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}")
_PINNED = re.compile(r"(.+)@sha256:([0-9a-f]{64})")


def make_predicate(build: Build, checkout: Checkout | None, dependencies: Sequence[dict[str, Any]]) -> dict[str, Any]:
    """Return the predicate. The first resolved dependency is the source, with how the working tree differs from it.

    Raises:
        SightlineError: The commit is not a whole hash.
    """
    if not COMMIT.fullmatch(build.commit):
        raise SightlineError("invalid commit", help="give the whole hash, as `git rev-parse HEAD` prints it")
    source: dict[str, Any] = {"name": "source"}
    if build.repository:
        source = {"uri": f"git+{build.repository}" + (f"@{build.ref}" if build.ref else "")}
    source["digest"] = {"gitCommit": build.commit}
    if checkout and (annotations := _annotate(build, checkout)):
        source["annotations"] = annotations
    definition = {
        "buildType": build.build_type,
        "externalParameters": dict(build.external),
        **({"internalParameters": dict(build.internal)} if build.internal else {}),
        "resolvedDependencies": [source, *dependencies],
    }
    metadata = {"metadata": {"invocationId": build.invocation}} if build.invocation else {}
    return {"buildDefinition": definition, "runDetails": {"builder": {"id": build.builder}, **metadata}}


def list_differences(build: Build, checkout: Checkout) -> list[str]:
    """Return how the working tree differs from the commit of the build."""
    differences = [
        (checkout.commit != build.commit, f"{checkout.commit[:12]} is checked out, not {build.commit[:12]}"),
        (checkout.changed, f"changed files: {checkout.changed}"),
        (checkout.untracked, f"untracked files: {checkout.untracked}"),
    ]
    return [text for differs, text in differences if differs]


def _annotate(build: Build, checkout: Checkout) -> dict[str, Any]:
    other = checkout.commit if checkout.commit != build.commit else ""
    # Untracked files alone are not dirty: the results of the build are usually among them.
    notes = {"dirty": bool(other or checkout.changed), "checkedOut": other, "untrackedFiles": checkout.untracked}
    return {name: value for name, value in notes.items() if value}


def describe_dependency(text: str) -> dict[str, Any]:
    """Return the resource descriptor of a file, of `IMAGE@sha256:…` or of `URL@sha256:…`.

    Raises:
        SightlineError: It is none of them.
    """
    if pinned := _PINNED.fullmatch(text):
        name, digest = pinned.groups()
        if name.startswith(("https://", "http://")) and (url := name_repository(name)):
            return {"uri": url, "digest": {"sha256": digest}}
        if "://" in name or "@" in name:
            raise SightlineError("invalid dependency", help="write IMAGE@sha256:… or https://…@sha256:…")
        image = parse_image(text)
        return {"uri": f"oci://{image.retag(image.tag)}", "digest": {"sha256": digest}}
    file = Path(text)
    try:
        digest = hash_file(file).removeprefix("sha256:")
    except SightlineError as error:
        fix = "name a file, or an image with its digest: IMAGE@sha256:…"
        where = name_repository(text) if "://" in text else text
        raise SightlineError("cannot read a dependency", where=where, why=error.why, help=fix) from error
    whole, here = file.resolve(), Path.cwd()
    name = whole.relative_to(here).as_posix() if whole.is_relative_to(here) else file.name
    return {"name": name, "digest": {"sha256": digest}}
