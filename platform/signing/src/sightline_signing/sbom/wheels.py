"""The SBOM of a wheel with its locked dependencies."""

import re
import zipfile
import zlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from email.parser import BytesHeaderParser
from importlib.metadata import distributions
from pathlib import Path

from packageurl import PackageURL
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from sightline_core.errors import SightlineError
from sightline_core.files import MAX_FILE_BYTES
from sightline_signing.files import hash_file
from sightline_signing.sbom.normal_form import SPEC_VERSION
from sightline_signing.sbom.python import Json, identify

_METADATA = re.compile(r"[^/]+\.dist-info/METADATA")
_EXTRA = re.compile(r'extra == "([^"]*)"')


@dataclass(frozen=True, slots=True)
class Wheel:
    """What a wheel says of itself."""

    name: str
    version: str
    sha256: str
    licence: Json | None
    requires: tuple[Requirement, ...]


def read_wheel(file: Path) -> Wheel:
    """Read a wheel's metadata.

    Raises:
        SightlineError: It is not a wheel.
    """
    try:
        with zipfile.ZipFile(file) as archive:
            names = list(filter(_METADATA.fullmatch, archive.namelist()))
            with archive.open(names[0] if len(names) == 1 else "*.dist-info/METADATA") as member:
                fields = BytesHeaderParser().parsebytes(member.read(MAX_FILE_BYTES))
        requires = tuple(Requirement(str(line)) for line in fields.get_all("Requires-Dist", []))
        name, version = canonicalize_name(str(fields.get("Name", "")), validate=True), str(fields.get("Version", ""))
    except (OSError, ValueError, KeyError, RuntimeError, EOFError, zipfile.BadZipFile, zlib.error) as error:
        why = getattr(error, "strerror", None) or str(error).partition("\n")[0]
        raise SightlineError("not a wheel", where=str(file), why=why, help="build it again") from error
    licence: Json | None = None
    if expression := fields.get("License-Expression"):
        licence = {"expression": str(expression)}
    elif (text := str(fields.get("License", ""))) and "\n" not in text:
        licence = {"license": {"name": text}}
    return Wheel(name, version, hash_file(file).removeprefix("sha256:"), licence, requires)


def describe_wheel(wheel: Wheel, locked: Json | None) -> Json:
    """Return the SBOM of a wheel, with the components of its lock's SBOM.

    Raises:
        SightlineError: The lock does not satisfy the wheel.
    """
    purl = PackageURL("pypi", None, wheel.name, wheel.version).to_string()
    root: Json = {"type": "application", "bom-ref": purl, "purl": purl, "name": wheel.name, "version": wheel.version}
    root["hashes"] = [{"alg": "SHA-256", "content": wheel.sha256}]
    if wheel.licence:
        root["licenses"] = [wheel.licence]
    if locked is None:
        whole = {"aggregate": "incomplete" if wheel.requires else "complete", "dependencies": [purl]}
        head = {"bomFormat": "CycloneDX", "specVersion": SPEC_VERSION, "version": 1}
        return {**head, "metadata": {"component": root}, "compositions": [whole]}
    components = [component for component in locked["components"] if component["name"] != wheel.name]
    direct = {ref for requirement in wheel.requires for ref in _find_locked(wheel, requirement, components)}
    return {
        **locked,
        "metadata": {**locked["metadata"], "component": root},
        "components": components,
        "dependencies": [{"ref": purl, "dependsOn": sorted(direct)}],
    }


def _find_locked(wheel: Wheel, requirement: Requirement, components: Sequence[Json]) -> list[str]:
    name = canonicalize_name(requirement.name)
    references = [
        component["bom-ref"]
        for component in components
        if component["name"] == name
        and ("version" not in component or requirement.specifier.contains(component["version"], prereleases=True))
    ]
    # With a marker, it may be for an extra or a platform that was not locked.
    if not references and not requirement.marker and name != wheel.name:
        why = f"{wheel.name} requires {name}{requirement.specifier}"
        raise SightlineError("the lock does not satisfy the wheel", why=why, help="use the lock of the wheel's commit")
    return references


def narrow_to_wheel(bom: Json, wheel: Wheel, environment: Path, installed: Json) -> Json:
    """Return a wheel's SBOM with licences and dependencies, and without what neither it nor its extras need.

    `installed` is the SBOM of an environment with the lock's packages. What is not installed there stays, because
    nothing says who needs it.
    """
    folders = [*environment.glob("lib*/*/site-packages"), *environment.glob("Lib/site-packages")]
    known = {identify(component): component for component in installed["components"]}
    present = {item["name"] for item in bom["components"] if identify(item) in known}
    requires: dict[str, tuple[Requirement, ...]] = {
        canonicalize_name(package.name): tuple(map(Requirement, package.requires or ()))
        for package in distributions(path=list(map(str, folders)))
        if canonicalize_name(package.name or "") in present
    }
    graph = _follow(wheel, requires)
    kept = [item for item in bom["components"] if item["name"] in graph or item["name"] not in present]
    dependencies = list(bom["dependencies"])
    for component in kept:
        if same := known.get(identify(component)):
            component.update({name: same[name] for name in ("description", "licenses") if name in same})
            needed = sorted(item["bom-ref"] for item in kept if item["name"] in graph[component["name"]])
            dependencies.append({"ref": component["bom-ref"], "dependsOn": needed})
    return {**bom, "components": kept, "dependencies": dependencies}


def _follow(wheel: Wheel, requires: Mapping[str, Collection[Requirement]]) -> dict[str, set[str]]:
    """Return what the wheel needs with all its extras on any platform, each package with what it needs itself."""
    graph: dict[str, set[str]] = {}
    waiting, seen = list(wheel.requires), set()
    while waiting:
        if (requirement := waiting.pop()) in seen:
            continue
        seen.add(requirement)
        name, extras = canonicalize_name(requirement.name), set(map(canonicalize_name, requirement.extras))
        needed = graph.setdefault(name, set())
        for dependency in requires.get(name, ()):
            conditions = set(map(canonicalize_name, _EXTRA.findall(str(dependency.marker))))
            if not conditions or conditions & extras:
                needed |= {canonicalize_name(dependency.name)} - {name}
                waiting.append(dependency)
    return graph
