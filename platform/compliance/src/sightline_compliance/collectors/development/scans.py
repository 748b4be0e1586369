"""Reads vulnerability scans by `sightline sbom scan`, grype, trivy and pip-audit, and finds the age of each result."""

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from sightline_compliance.collectors.development.binding import Origin, Subject
from sightline_compliance.collectors.development.input_files import expand, parse_time, read_content, read_json
from sightline_compliance.collectors.development.product import (
    Versioned,
    compare_packages,
    compare_repository,
    is_named,
)
from sightline_compliance.collectors.development.sboms import is_path, list_versions, load_sbom
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.unverified_json import unwrap

if TYPE_CHECKING:
    from sightline_signing.sbom.vex import VexStatement

_SEVERITIES = frozenset({"critical", "high", "medium", "low", "negligible"})
_CVE = re.compile(r"CVE-(1999|2[0-9]{3})-")
_FORMATS = "use `sightline sbom scan -o`, `grype -o json`, `trivy --format json` or `pip-audit --format json`"


@dataclass(frozen=True, slots=True)
class Match:
    """A vulnerability in a package.

    Attributes:
        names: Its id, and then its aliases.
        package: The name of the package.
        purl: The package URL.
        severity: In lower case, or `unknown`.
        since: The earliest time at which it can have been known here; None if nothing limits that.
        status: That of VEX; empty if nobody has assessed it.
    """

    names: tuple[str, ...]
    package: str
    purl: str
    severity: str
    since: datetime | None = None
    status: str = ""

    @property
    def is_open(self) -> bool:
        """Whether it may affect the product."""
        return self.status not in {"not_affected", "fixed"}


@dataclass(frozen=True, slots=True)
class Scan:
    """A report. `database` is when the scanner's data was built, if it says so."""

    file: str
    scanner: str
    time: datetime
    database: datetime | None
    matches: tuple[Match, ...]
    target: str
    origin: Origin


@dataclass(frozen=True, slots=True)
class _Target:
    """What was scanned, as far as the report says, and whether it shows that any package was `examined`."""

    name: str
    packages: Sequence[Versioned]
    examined: bool


def read_scans(project: Project) -> dict[str, Scan]:
    """Return the latest scan of each product, dated by the earlier ones and with VEX; call it through `Project.once`.

    Raises:
        SightlineError: None is configured, or a file is missing or invalid.
    """
    settings = project.development.vulnerabilities
    products = require(settings.scans, "development.vulnerabilities.scans")
    from sightline_signing.sbom.vex import read_vex

    statements: list[VexStatement] = []
    for name in expand(project, settings.vex):
        read_content(project, name)
        statements += [statement for statement in read_vex(project.root / name) if statement.time <= project.now]
    scans = {}
    for product, pattern in products.items():
        *earlier, latest = sorted(
            (_read(project, name, product) for name in expand(project, [pattern])), key=lambda one: one.time
        )
        # A scan of another product must not restart the clock. Earlier packages differ, so only the name tells.
        earlier = [scan for scan in earlier if scan.origin.subject.own is not False or scan.target == latest.target]
        known = [
            (scan.time, {(name, match.package) for match in scan.matches for name in match.names})
            for scan in earlier
            if scan.origin.time
        ]
        matches = (_apply_vex(_date(match, known), product, statements) for match in latest.matches)
        scans[product] = replace(latest, matches=tuple(matches))
    return scans


def _date(match: Match, known: Sequence[tuple[datetime, set[tuple[str, str]]]]) -> Match:
    """Start the clock at the last scan before the first that shows it, so that deleting scans never gains time."""
    years = [int(cve[1]) for name in match.names if (cve := _CVE.match(name))]
    # A CVE's id has the year in which it was reserved or became public, so nobody knew of it earlier.
    published = match.since or (datetime(min(years), 1, 1, tzinfo=UTC) if years else None)
    clean = None
    for time, listed in known:
        if any((name, match.package) in listed for name in match.names):
            published = published and min(published, time)
            break
        clean = time
    return replace(match, since=max(filter(None, [clean, published]), default=None))


def _apply_vex(match: Match, product: str, statements: Sequence[VexStatement]) -> Match:
    from sightline_signing.sbom.reader import Component
    from sightline_signing.sbom.vex import choose_statement

    root = Component(product, "", product if product.startswith("pkg:") else "")
    chosen = choose_statement([vex for vex in statements if vex.concerns(match.names, match.purl, root)])
    return replace(match, status=chosen.status) if chosen else match


def _read(project: Project, name: str, product: str) -> Scan:
    document = unwrap(read_json(project, name), name)
    document = pick(document, "predicate") or document
    # Trivy puts its own report into cosign's predicate.
    inner = pick(document, "scanner", "result")
    document = inner if pick(inner, "SchemaVersion") else document
    if pick(document, "scanner", "result", "checked") and isinstance(pick(inner, "vulnerabilities"), list):
        scanner, time = pick_text(document, "scanner", "uri"), pick(document, "metadata", "scanStartedOn")
        database = pick(document, "scanner", "db", "version")
        matches = [_read_ours(entry) for entry in (*inner["vulnerabilities"], *pick_list(inner, "suppressed"))]
        target = _Target(pick_text(inner, "subject"), _split_purls(pick_list(inner, "packages")), examined=True)
    elif pick(document, "descriptor", "name") == "grype" and isinstance(pick(document, "matches"), list):
        about = document["descriptor"]
        scanner, time = f"grype {pick_text(about, 'version')}", pick(about, "timestamp")
        database = pick(about, "db", "status", "built") or pick(about, "db", "built")
        hidden = [entry for entry in pick_list(document, "ignoredMatches") if not _is_explained(entry)]
        matches = [_read_grype(entry) for entry in (*document["matches"], *hidden)]
        target = _find_grype_target(project, document)
    elif pick(document, "SchemaVersion") == 2 and (parts := _list_trivy_targets(document)):
        scanner, time, database = "trivy", pick(document, "CreatedAt"), None
        matches = [_read_trivy(entry) for part in parts for entry in pick_list(part, "Vulnerabilities")]
        purls = [pick(entry, "Identifier", "PURL") for part in parts for entry in pick_list(part, "Packages")]
        target = _Target(pick_text(document, "ArtifactName"), _split_purls(purls), examined=True)
    elif audited := [entry for entry in pick_list(document, "dependencies") if isinstance(pick(entry, "vulns"), list)]:
        scanner, time, database = "pip-audit", None, None
        purls = [f"pkg:pypi/{entry.get('name')}@{entry.get('version')}" for entry in audited]
        matches = [
            replace(_read_ours(found), package=pick_text(entry, "name"), purl=purl)
            for entry, purl in zip(audited, purls, strict=True)
            for found in entry["vulns"]
        ]
        target = _Target("", _split_purls(purls), examined=True)
    else:
        raise SightlineError("not a vulnerability scan, or one of no packages", where=name, help=_FORMATS)
    if not (parse_time(time) or scanner == "pip-audit") or not all(match.names[0] for match in matches):
        raise SightlineError("invalid scan", where=name, why="it has no time, or a result has no id", help=_FORMATS)
    origin = _describe_origin(project, name, target, product, pick(document, "Metadata"))
    made = parse_time(time) or datetime.fromtimestamp((project.root / name).stat().st_mtime, UTC)
    origin = replace(origin, time=parse_time(time))
    return Scan(name, scanner, made, parse_time(database), tuple(dict.fromkeys(matches)), target.name, origin)


def _describe_origin(project: Project, name: str, target: _Target, product: str, about: Any) -> Origin:
    """Compare the target's name; for a folder or a file, the repository that trivy says it is `about`, or the locks."""
    advice = "scan an SBOM of all locks in `development.dependencies.shipped` with `sightline sbom scan`"
    repository = compare_repository(project, pick_text(about, "RepoURL"), [pick_text(about, "Commit")])
    if repository.own is False and not is_named(project, pick_text(about, "RepoURL").removesuffix(".git"), product):
        subject = repository
    elif target.name and is_named(project, target.name, product):
        subject = Subject(own=True)
    elif target.name and not is_path(project, target.name):
        subject = Subject(own=False, other=f"{target.name}, not {product}")
        advice = "scan the product, or add that name to `development.aliases`"
    else:
        whole = len(project.development.vulnerabilities.scans) == 1
        subject = repository if repository.own else compare_packages(project, target.packages, whole=whole)
    return Origin(name, None, subject, len(target.packages) or target.examined or None, advice)


def _find_grype_target(project: Project, document: Any) -> _Target:
    """Grype lists only vulnerable packages, so its report of an empty folder looks like that of a clean one."""
    path, image = pick_text(document, "source", "target"), pick_text(document, "source", "target", "userInput")
    if pick(document, "source", "type") == "sbom-file":
        with suppress(SightlineError):
            sbom = load_sbom(project, path)
            return _Target(sbom.root.key if sbom.root else "", list_versions(sbom), examined=True)
    name = pick_text(document, "descriptor", "configuration", "name") or re.sub("^(docker|podman|registry):", "", image)
    return _Target(name, [], bool(document["matches"] or pick(document, "distro", "name")))


def _split_purls(purls: Sequence[Any]) -> list[Versioned]:
    return [pick_text(purl).partition("?")[0].rpartition("@")[::2] for purl in purls if pick_text(purl)]


def _rate(text: str) -> str:
    return text.lower() if text.lower() in _SEVERITIES else "unknown"


def _read_ours(entry: Any) -> Match:
    names = (pick_text(entry, "id"), *map(pick_text, pick_list(entry, "aliases")))
    severity, status = _rate(pick_text(entry, "severity")), pick_text(entry, "status")
    return Match(names, pick_text(entry, "package"), pick_text(entry, "purl"), severity, status=status)


def _is_explained(ignored: Any) -> bool:
    """Whether grype left it out by VEX or by its own rule on indirect matches, and not by a filter."""
    rules = pick_list(ignored, "appliedIgnoreRules")
    return any(pick(rule, "vex-status") or pick(rule, "match-type") for rule in rules)


def _read_grype(entry: Any) -> Match:
    aliases = (pick_text(one, "id") for one in pick_list(entry, "relatedVulnerabilities"))
    names, severity = (pick_text(entry, "vulnerability", "id"), *aliases), pick_text(entry, "vulnerability", "severity")
    return Match(names, pick_text(entry, "artifact", "name"), pick_text(entry, "artifact", "purl"), _rate(severity))


def _list_trivy_targets(document: Any) -> list[Any]:
    return [
        result for result in pick_list(document, "Results") if pick_text(result, "Class") in {"os-pkgs", "lang-pkgs"}
    ]


def _read_trivy(entry: Any) -> Match:
    names = (pick_text(entry, "VulnerabilityID"), *map(pick_text, pick_list(entry, "VendorIDs")))
    purl, severity = pick_text(entry, "PkgIdentifier", "PURL"), _rate(pick_text(entry, "Severity"))
    return Match(names, pick_text(entry, "PkgName"), purl, severity, parse_time(pick(entry, "PublishedDate")))
