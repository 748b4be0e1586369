"""Checks of the SBOMs: whether they identify all components, and under which licences."""

from collections import Counter
from typing import TYPE_CHECKING, Any

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import OwnWord, Problem, conclude
from sightline_compliance.collectors.development.product import list_missing, list_shipped
from sightline_compliance.collectors.development.sboms import bind_sboms, list_versions, read_sboms
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from license_expression import Licensing


def _list_unlisted(project: Project) -> list[Problem]:
    """Return the locked packages that no SBOM has."""
    listed = list_versions(*project.once(read_sboms).values())
    return [
        Problem(f"pkg:{package.kind}/{package.name}", f"{package} of {name} is in no SBOM")
        for name, packages in project.once(list_shipped).items()
        for package in list_missing(packages, listed)
    ]


@check(
    "sbom-complete",
    "The SBOMs identify each component, and list all locked packages that are shipped",
    controls={
        "ssdf:PS.3.2": "Each component is recorded with its version and a package URL.",
        "samm:I-SB-1-B": "The bill of materials identifies each dependency well enough to look up its vulnerabilities.",
        "iso27001:A.5.9": "There is an inventory of the software components in the product.",
        "iso27001:A.5.21": "The SBOMs list the locked packages that are shipped; other components can be missing.",
    },
    fix="Create the SBOM from the locks of the release, and name only those in `development.dependencies.shipped`.",
)
def check_complete(project: Project) -> Result:
    """Compare the SBOMs with the lock files."""
    sboms = project.once(read_sboms)
    components = [component for sbom in sboms.values() for component in sbom.components]
    problems = list(bind_sboms(project))
    problems += [
        Problem(component.key, f"has no {'version' if component.purl else 'package URL'} in {name}")
        for name, sbom in sboms.items()
        for component in sbom.components
        if not (component.purl and component.version)
    ]
    problems += _list_unlisted(project)
    if not (locks := project.once(list_shipped)):
        problems.append(OwnWord("no lock shows that the SBOMs are complete: set `development.dependencies.shipped`"))
    summary = f"{count_of(len(components), 'component')} in {count_of(len(sboms), 'SBOM')}"
    return conclude(project, "sbom-complete", f"{summary}, compared with {count_of(len(locks), 'lock file')}", problems)


@check(
    "dependency-licences",
    "Every component can be used under an allowed licence",
    controls={
        "iso27001:A.5.32": "Each component in the SBOMs states a licence that the project allows.",
        "samm:I-SB-2-B": "Dependencies are held to a list of allowed licences.",
        "ssdf:PW.4.4": "The components in the SBOMs state licences that the project allows.",
    },
    fix="Replace the component, or have its licence approved and add it to `development.dependencies.licences`.",
)
def check_licences(project: Project) -> Result:
    """Evaluate the licences of each component. If it lists several, all must be allowed."""
    named = require(project.development.dependencies.licences, "development.dependencies.licences")
    from license_expression import Licensing

    components = dict.fromkeys(item for sbom in project.once(read_sboms).values() for item in sbom.components)
    allowed, licensing = {licence.lower() for licence in named}, Licensing()
    # Python's classifiers repeat the licence in other words.
    stated = {
        component: {text for text in component.licences if not text.startswith("License ::")} or component.licences
        for component in components
    }
    counts = Counter(text for texts in stated.values() for text in texts)
    refused = {text for text in counts if not _is_allowed(text, allowed, licensing)}
    problems = list(bind_sboms(project))
    if unlisted := _list_unlisted(project):
        problems.append(OwnWord(f"{unlisted[0].text}: add it, or correct `development.dependencies.shipped`"))
    problems += [Problem(component.key, "states no licence") for component, texts in stated.items() if not texts]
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
    except ExpressionError, IndexError, TypeError, AssertionError, RecursionError:  # its parser raises all of these
        return False
