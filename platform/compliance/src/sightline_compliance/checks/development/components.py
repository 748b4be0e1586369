"""Checks of the SBOMs: whether they identify all components, and under which licences."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude
from sightline_compliance.collectors.development.input_files import (
    expand,
    read_content,
)
from sightline_compliance.collectors.development.locks import is_lock, read_packages
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick_list, pick_text

if TYPE_CHECKING:
    from license_expression import Licensing

    from sightline_signing.sbom.reader import Component, Sbom

_NO_PACKAGES = frozenset({"file", "operating-system", "FILE", "OPERATING-SYSTEM"})


def _read_sboms(project: Project) -> dict[str, list[Component]]:
    patterns = require(project.development.dependencies.sboms, "development.dependencies.sboms")
    from sightline_signing.sbom.reader import read_sbom

    sboms = {}
    for name in expand(project, patterns):
        read_content(project, name)
        sboms[name] = _list_packages(read_sbom(project.root / name))
        if not sboms[name]:
            raise SightlineError("the SBOM has no components", where=name, help="create it with `sightline sbom`")
    return sboms


def _list_packages(sbom: Sbom) -> list[Component]:
    """Leave out the entries that scanners add for files, for the distribution, and for lock files."""
    others = {
        pick_text(entry, "name")
        for entry in (*pick_list(sbom.document, "components"), *pick_list(sbom.document, "packages"))
        if (kind := pick_text(entry, "type") or pick_text(entry, "primaryPackagePurpose")) in _NO_PACKAGES
        or (kind.lower() == "application" and is_lock(pick_text(entry, "name")))
    }
    return [replace(item, key=unquote(item.key)) for item in sbom.components if item.purl or item.key not in others]


@check(
    "sbom-complete",
    "The SBOMs identify each component, and list all locked packages that are shipped",
    controls={
        "ssdf:PS.3.2": "Each component is recorded with its version and a package URL.",
        "samm:I-SB-1-B": "The bill of materials identifies each dependency well enough to look up its vulnerabilities.",
        "iso27001:A.5.9": "There is an inventory of the software components in the product.",
        "iso27001:A.5.21": "The third-party components of the product are known.",
    },
    fix="Create the SBOM from the same lock file as the release, with `sightline sbom`.",
)
def check_complete(project: Project) -> Result:
    """Compare the SBOMs with the lock files."""
    sboms = project.once(_read_sboms)
    components = [component for listed in sboms.values() for component in listed]
    problems = [
        Problem(component.key, f"has no {'version' if component.purl else 'package URL'} in {name}")
        for name, listed in sboms.items()
        for component in listed
        if not (component.purl and component.version)
    ]
    known = {
        (component.key.lower(), version) for component in components for version in ("", component.version.lstrip("v"))
    }
    locks = expand(project, project.development.dependencies.shipped)
    for name in locks:
        for package in read_packages(project, name):
            key = f"pkg:{package.kind}/{package.name}"
            if (key.lower(), package.version.lstrip("v")) not in known:
                problems.append(Problem(key, f"{package} of {name} is in no SBOM"))
    summary = f"{count_of(len(components), 'component')} in {count_of(len(sboms), 'SBOM')}"
    return conclude(project, "sbom-complete", f"{summary}, compared with {count_of(len(locks), 'lock file')}", problems)


@check(
    "dependency-licences",
    "Every component can be used under an allowed licence",
    controls={
        "iso27001:A.5.32": "Third-party software is used only under licences that the organisation has approved.",
        "samm:I-SB-2-B": "Dependencies are held to a list of allowed licences.",
        "ssdf:PW.4.4": "Components meet the organisation's requirements for licences.",
    },
    fix="Replace the component, or have its licence approved and add it to `development.dependencies.licences`.",
)
def check_licences(project: Project) -> Result:
    """Evaluate the licences of each component. If it lists several, all must be allowed."""
    named = require(project.development.dependencies.licences, "development.dependencies.licences")
    from license_expression import Licensing

    components = dict.fromkeys(component for listed in project.once(_read_sboms).values() for component in listed)
    allowed, licensing = {licence.lower() for licence in named}, Licensing()
    # Python's classifiers repeat the licence in other words.
    stated = {
        component: {text for text in component.licences if not text.startswith("License ::")} or component.licences
        for component in components
    }
    counts = Counter(text for texts in stated.values() for text in texts)
    refused = {text for text in counts if not _is_allowed(text, allowed, licensing)}
    problems = [Problem(component.key, "states no licence") for component, texts in stated.items() if not texts]
    problems += [
        Problem(component.key, f"{text[:100]} is not allowed")
        for component, texts in stated.items()
        for text in sorted(refused & texts)
    ]
    used = {text[:100]: count for text, count in sorted(counts.items())[:100]}
    return conclude(project, "dependency-licences", count_of(len(components), "component"), problems, licences=used)


def _is_allowed(text: str, allowed: set[str], licensing: Licensing) -> bool:
    def holds(part: Any) -> bool:
        if isinstance(part, licensing.OR | licensing.AND):
            return (any if isinstance(part, licensing.OR) else all)(map(holds, part.args))
        # An exception only grants more than the licence does.
        return not allowed.isdisjoint({str(part).lower(), str(getattr(part, "license_symbol", part)).lower()})

    from license_expression import ExpressionError

    try:
        return text.lower() in allowed or (len(text) < 1000 and holds(licensing.parse(text, simple=True)))
    except (ExpressionError, IndexError, TypeError, AssertionError, RecursionError):  # its parser raises all of these
        return False
