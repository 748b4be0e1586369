"""List the known vulnerabilities of an SBOM's packages, with grype.

Nothing is downloaded without --update. Exit codes: 0 none, 1 vulnerabilities, 2 not scanned, such as without a
current database.
"""

import os
from datetime import UTC, datetime
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_signing.commands._options import json_option, write_document

_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)


@click.command("scan", help=__doc__)
@click.argument("file", metavar="SBOM", type=_FILE)
@click.option("--vex", "vex_files", type=_FILE, multiple=True, help="An OpenVEX document. Repeatable.")
@click.option(
    "--fail-on",
    type=click.Choice(["low", "medium", "high", "critical", "never"], case_sensitive=False),
    help="The lowest severity for exit code 1; default: any.",
)
@click.option("--update", is_flag=True, help="Download the current database first.")
@click.option(
    "--max-age", type=DurationOption(), default="5d", show_default=True, help="The maximum age of the database."
)
@click.option(
    "-o",
    "--out",
    type=ReportPath('"uri": "pkg:github/anchore/grype@'),
    help="Also write the result for `sightline sign attest --type vulnerabilities`.",
)
@json_option
def command(
    file: Path,
    vex_files: tuple[Path, ...],
    fail_on: str | None,
    max_age: float,
    out: Path | None,
    *,
    update: bool,
    as_json: bool,
) -> int:
    """Print the open and the suppressed vulnerabilities."""
    from sightline_signing.predicates import SEVERITIES
    from sightline_signing.sbom.printer import describe_vulnerabilities
    from sightline_signing.sbom.reader import read_sbom
    from sightline_signing.sbom.scanner import apply_vex, describe_result, make_predicate, scan_sbom
    from sightline_signing.sbom.vex import read_vex

    console, sbom, started = Console.detect(), read_sbom(file), datetime.now(UTC)
    statements = [statement for path in vex_files for statement in read_vex(path)]
    scan = apply_vex(scan_sbom(sbom, os.environ, now=started, max_age=max_age, update=update), sbom, statements)
    if out:
        write_document(make_predicate(scan, started, datetime.now(UTC)), out, console)
    severities = [vulnerability.severity for vulnerability in scan.vulnerabilities if not vulnerability.suppressed]
    failing = () if fail_on == "never" else SEVERITIES[: SEVERITIES.index(fail_on or "unknown") + 1]
    if as_json:
        console.out(dumps(envelope({"database_built": scan.built.isoformat(), **describe_result(scan)})), end="")
    else:
        for line in describe_vulnerabilities(scan.vulnerabilities):
            console.out(line)
        counts = f"{len(severities)} open, {len(scan.vulnerabilities) - len(severities)} suppressed"
        console.out(f"{counts}; packages: {scan.checked}; database of {scan.built:%Y-%m-%d}")
        for warning in scan.warnings:
            console.warn(warning)
    if failing and "unknown" in severities and "unknown" not in failing:
        console.warn("vulnerabilities of unknown severity do not count for --fail-on")
    return ExitCode.FAILED if set(severities) & set(failing) else ExitCode.OK
