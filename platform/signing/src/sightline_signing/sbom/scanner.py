"""The known vulnerabilities of an SBOM's packages, by grype."""

import json
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_time
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.predicates import SEVERITIES
from sightline_signing.sbom.programs import require_tool, run_tool
from sightline_signing.sbom.reader import Sbom
from sightline_signing.sbom.vex import SUPPRESSING, VexStatement, choose_statement

_UPDATE = "download it with --update, or without a network run `grype db import ARCHIVE`"
_SETTINGS = {"GRYPE_CHECK_FOR_APP_UPDATE": "false", "GRYPE_DB_AUTO_UPDATE": "false", "GRYPE_DB_VALIDATE_AGE": "false"}


@dataclass(frozen=True, slots=True)
class Vulnerability:
    """A vulnerability in a package; `status` and `why` are those of a VEX statement."""

    id: str
    aliases: tuple[str, ...]
    severity: str
    package: str
    version: str
    purl: str
    fixed_in: tuple[str, ...]
    status: str = ""
    why: str = ""

    @property
    def suppressed(self) -> bool:
        """Whether it does not affect the product."""
        return self.status in SUPPRESSING


@dataclass(frozen=True, slots=True)
class Scan:
    """A result, the most severe first. `built` is the time of the database."""

    scanner: str
    built: datetime
    checked: int
    vulnerabilities: tuple[Vulnerability, ...]
    warnings: tuple[str, ...]
    subject: str = ""
    packages: tuple[str, ...] = ()


def scan_sbom(sbom: Sbom, environ: Mapping[str, str], *, now: datetime, max_age: float, update: bool = False) -> Scan:
    """Scan with the database that grype has, which may be `max_age` seconds old. Only `update` downloads one.

    Raises:
        SightlineError: Grype or its database is missing, the database is stale or empty, or no package can be checked.
    """
    packages = [*sbom.components, *([sbom.root] if sbom.root and sbom.root.purl else [])]
    known = [package for package in packages if package.purl and package.version]
    if not known:
        why = "no component has a package URL and a version"
        raise SightlineError("nothing to scan", where=str(sbom.file), why=why, help="create it with `sightline sbom`")
    program = require_tool("grype", environ)
    # Other settings of grype, such as `ignore` and `only-fixed`, would hide vulnerabilities without a trace.
    kept = {name: value for name, value in environ.items() if name.startswith("GRYPE_DB_") or name[:6] != "GRYPE_"}
    with tempfile.TemporaryDirectory(prefix="sightline-scan-") as folder:
        file, settings = Path(folder, "sbom.json"), Path(folder, "grype.yaml")
        atomic_files.write_text(file, json.dumps(_include_root(sbom)))
        # grype gets an empty configuration, so that it reads no `.grype.yaml`, which could hide a vulnerability.
        atomic_files.write_text(settings, "{}\n")

        def run(*arguments: str, failure: str, fix: str) -> tuple[bytes, list[str]]:
            command = [program, *arguments, "--config", str(settings)]
            return run_tool(command, kept | _SETTINGS, failure=failure, where="grype", fix=fix)

        if update:
            run("db", "update", failure="cannot download the vulnerability database", fix="set GRYPE_DB_UPDATE_URL")
        status, _ = run("db", "status", "--output=json", failure="no usable vulnerability database", fix=_UPDATE)
        built = _check_age(_parse(status), now, max_age)
        output, warnings = run(f"sbom:{file}", "--output=json", failure="cannot scan the SBOM", fix="")
    report = _parse(output)
    if not pick(report, "descriptor", "db", "providers") or not isinstance(pick(report, "matches"), list):
        raise SightlineError("the vulnerability database has no data", where="grype", help=_UPDATE)
    if unknown := sorted({item.key for item in packages if not (item.purl and item.version)} - {_name_system(report)}):
        warnings.append(f"{len(unknown)} without a package URL or a version may be unchecked: {', '.join(unknown[:5])}")
    vulnerabilities = sorted(
        set(map(_read_match, report["matches"])),
        key=lambda item: (SEVERITIES.index(item.severity), item.id, item.purl, item.package),
    )
    scan = Scan(pick_text(report, "descriptor", "version"), built, len(known), tuple(vulnerabilities), tuple(warnings))
    scanned = sorted({f"{package.key}@{package.version}" for package in known})
    return replace(scan, subject=sbom.root.key if sbom.root else "", packages=tuple(scanned))


def apply_vex(scan: Scan, sbom: Sbom, statements: Sequence[VexStatement]) -> Scan:
    """Return the scan with the status of each vulnerability, and a warning for statements about other products."""
    assessed, warnings = [], []
    for item in scan.vulnerabilities:
        names = {name.upper() for name in (item.id, *item.aliases)}
        named = [statement for statement in statements if statement.names & names]
        chosen = choose_statement([statement for statement in named if statement.concerns(names, item.purl, sbom.root)])
        assessed.append(replace(item, status=chosen.status, why=chosen.why) if chosen else item)
        if named and not chosen:
            warnings.append(f"{named[0].where} names {item.id}, but not for {item.purl} in this product")
    return replace(scan, vulnerabilities=tuple(assessed), warnings=(*scan.warnings, *warnings))


def describe_result(scan: Scan) -> dict[str, Any]:
    """Return a scan as JSON."""
    return {
        "checked": scan.checked,
        "vulnerabilities": [asdict(item) for item in scan.vulnerabilities if not item.suppressed],
        "suppressed": [asdict(vulnerability) for vulnerability in scan.vulnerabilities if vulnerability.suppressed],
        "warnings": list(scan.warnings),
    }


def make_predicate(scan: Scan, started: datetime, finished: datetime) -> dict[str, Any]:
    """Return the predicate of https://github.com/sigstore/cosign/blob/main/specs/COSIGN_VULN_ATTESTATION_SPEC.md."""
    scanner = {"uri": f"pkg:github/anchore/grype@v{scan.scanner}", "version": scan.scanner}
    result = describe_result(scan) | {"subject": scan.subject, "packages": list(scan.packages)}
    return {
        "scanner": {**scanner, "db": {"version": scan.built.isoformat()}, "result": result},
        "metadata": {"scanStartedOn": started.isoformat(), "scanFinishedOn": finished.isoformat()},
    }


def _include_root(sbom: Sbom) -> dict[str, Any]:
    """Grype does not scan the component that a CycloneDX document describes."""
    root = pick(sbom.document, "metadata", "component")
    added = [root] if pick_text(root, "purl") else pick_list(root, "components")
    return (
        {**sbom.document, "components": [*pick_list(sbom.document, "components"), *added]} if added else sbom.document
    )


def _parse(output: bytes) -> Any:
    try:
        return json.loads(output)
    except ValueError as error:
        raise SightlineError("grype wrote no JSON", help="install a current grype") from error


def _check_age(status: Any, now: datetime, max_age: float) -> datetime:
    try:
        built = datetime.fromisoformat(pick_text(status, "built"))
    except ValueError:
        raise SightlineError("no usable vulnerability database", why="it has no date", help=_UPDATE) from None
    if (now - built).total_seconds() > max_age:
        why = f"it was built on {format_time(built)}, and lacks all that became known since"
        raise SightlineError("the vulnerability database is stale", why=why, help=f"{_UPDATE}; or raise --max-age")
    return built


def _name_system(report: Any) -> str:
    return pick_text(report, "distro", "name")


def _read_match(match: Any) -> Vulnerability:
    name, severity = pick_text(match, "vulnerability", "id"), pick_text(match, "vulnerability", "severity").lower()
    aliases = {pick_text(related, "id") for related in pick_list(match, "relatedVulnerabilities")} - {name}
    return Vulnerability(
        name,
        tuple(sorted(aliases)),
        severity if severity in SEVERITIES else "unknown",
        pick_text(match, "artifact", "name"),
        pick_text(match, "artifact", "version"),
        pick_text(match, "artifact", "purl"),
        tuple(pick_list(match, "vulnerability", "fix", "versions")),
    )
