"""The SBOMs of Python environments and lock files, by cyclonedx-py."""

import json
import re
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from packageurl import PackageURL
from packaging.utils import canonicalize_name, canonicalize_version

from sightline_core import atomic_files
from sightline_core.outputs.urls import mask_logins, remove_login
from sightline_signing.sbom.normal_form import SPEC_VERSION
from sightline_signing.sbom.programs import run_tool

if TYPE_CHECKING:
    from sightline_signing.sbom.locks import Lock

Json = dict[str, Any]

MARKER = "sightline:python:marker"
_REMOTE = re.compile(r"(?!(\w+\+)?file:)[\w+.-]+://")


def describe_lock(lock: Lock, environ: Mapping[str, str]) -> Json:
    """Return the SBOM of all packages of a lock, for all platforms. A package's hashes are those of all its files.

    Raises:
        SightlineError: cyclonedx-py failed.
    """
    with tempfile.TemporaryDirectory(prefix="sightline-sbom-") as folder:
        file = Path(folder, "requirements.txt")
        atomic_files.write_text(file, "\n".join([*(pin.line for pin in lock.pins), *lock.indexes, ""]))
        bom = _run_cyclonedx("requirements", file, environ, where="the lock")
    for component in bom["components"]:
        pin = lock.pins[int(component["bom-ref"].removeprefix("requirements-L")) - 1]
        # It quotes the line with its number, which changes with every other package.
        del component["description"]
        if pin.marker:
            component["properties"] = [{"name": MARKER, "value": pin.marker}]
    # A lock does not say what depends on what, and an empty entry would claim that nothing does.
    return _clean({**bom, "dependencies": []})


def describe_environment(environment: Path, environ: Mapping[str, str]) -> Json:
    """Return the SBOM of a virtual environment, whose interpreter is run to find its packages.

    Raises:
        SightlineError: It is not a virtual environment.
    """
    return _clean(_run_cyclonedx("environment", environment.absolute(), environ, where=str(environment)))


def add_hashes(bom: Json, locked: Json) -> list[str]:
    """Give each component the hashes of the same version in a lock's SBOM; return those that the lock does not have."""
    known = {identify(component): component for component in locked["components"]}
    unlocked = []
    for component in bom["components"]:
        if pinned := known.get(identify(component)):
            hashed = [ref for ref in pinned.get("externalReferences", []) if ref.get("hashes")]
            component["externalReferences"] = [*component.get("externalReferences", []), *hashed]
        else:
            unlocked.append(f"{component['name']} {component.get('version', '')}")
    return unlocked


def identify(component: Json) -> tuple[str, str]:
    """Return the name and the version of a component in one spelling."""
    return canonicalize_name(component["name"]), canonicalize_version(component.get("version", ""))


def _run_cyclonedx(kind: str, source: Path, environ: Mapping[str, str], *, where: str) -> Json:
    command = [sys.executable, "-P", "-m", "cyclonedx_py", kind, str(source), "--spec-version", SPEC_VERSION]
    # PYTHONPATH would add packages that are not in the environment.
    kept = {name: value for name, value in environ.items() if kind != "environment" or name != "PYTHONPATH"}
    fix = "name a virtual environment, a lock file or a wheel"
    output, _ = run_tool(
        [*command, "--output-reproducible", "--no-validate"], kept, failure="cannot list packages", where=where, fix=fix
    )
    return {"components": [], **json.loads(output)}


def _clean(bom: Json) -> Json:
    """Remove paths and credentials, and make each component's package URL its reference."""
    renamed: dict[str, str] = {}
    components: dict[str, Json] = {}
    for component in bom["components"]:
        references = [ref for ref in component.pop("externalReferences", []) if _REMOTE.match(ref["url"])]
        if references:
            component["externalReferences"] = [{**ref, "url": _clean_url(ref["url"])} for ref in references]
        stated = PackageURL.from_string(component["purl"]).to_dict()["qualifiers"] if "purl" in component else None
        qualifiers = {name: _clean_url(url) for name, url in (stated or {}).items() if _REMOTE.match(url)}
        name, version = canonicalize_name(component["name"]), component.get("version")
        purl = PackageURL("pypi", None, name, version, qualifiers).to_string()
        renamed[component["bom-ref"]] = purl
        components[purl] = _merge(components.get(purl), {**component, "bom-ref": purl, "purl": purl})
    graph = {
        renamed[dependency["ref"]]: sorted({renamed[ref] for ref in dependency.get("dependsOn", [])})
        for dependency in bom.get("dependencies", [])
    }
    dependencies = [{"ref": ref, "dependsOn": needed} for ref, needed in graph.items()]
    return {**bom, "components": list(components.values()), "dependencies": dependencies}


def _merge(first: Json | None, second: Json) -> Json:
    """Join two lines of a lock that have the same version under different markers."""
    if first is None:
        return second
    for name in ("properties", "externalReferences"):
        if added := [entry for entry in second.get(name, []) if entry not in first.get(name, [])]:
            first[name] = [*first.get(name, []), *added]
    return first


def _clean_url(url: str) -> str:
    # The query of a signed URL is a credential, too.
    return mask_logins(remove_login(url)).partition("?")[0]
