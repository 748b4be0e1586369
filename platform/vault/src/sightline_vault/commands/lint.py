"""Check a cluster's security.

Reads its spec, the folder of `sightline vault render`, or the rendered manifests of any chart.
Exit code 1 if there are errors.
"""

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.formats.option import format_option, resolve_format


@click.command("lint", help=__doc__)
@click.argument("paths", metavar="SPEC|FOLDER|MANIFESTS|-...", nargs=-1, required=True)
@click.option("--strict", is_flag=True, help="Fail on warnings, too.")
@format_option
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(paths: tuple[str, ...], form: str, *, strict: bool, as_json: bool) -> int:
    """Print the findings and the score."""
    import datetime as dt

    from sightline_core.diagnostics import Severity, has_errors
    from sightline_core.files import YAML_AND_JSON, read_texts
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Case, Report
    from sightline_vault.lint import lint
    from sightline_vault.model.releases import has_ended

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        result = lint(read_texts(paths, {*YAML_AND_JSON, ".tpl"}), dt.datetime.now(dt.UTC).date())
    cases = [Case(str(manifest), manifest.at()) for manifest in result.estate.bundle.manifests]
    score, *points = result.score.lines()
    missing = "not checked: the spec has errors" if result.invalid_specs else "no Vault cluster found"
    summary = missing if result.is_empty else score
    report = Report(result.findings, result.sources, cases, result.score.data(), summary, "sightline vault lint")
    broken = has_errors(result.findings) or (
        strict and any(finding.severity is Severity.WARNING for finding in result.findings)
    )
    nothing = result.is_empty and not broken
    code = emit(report, name, console, ExitCode.NOTHING if nothing else ExitCode.FAILED if broken else ExitCode.OK)
    if name == "text" and not result.is_empty:
        console.out_lines("\n".join(points))
        if not result.estate.servers:
            console.note("to check the servers' manifests, pipe `helm template` into `sightline vault lint -`")
    for software in (model.spec.software for model in result.estate.models):
        # No finding: the team chose this version, and `--strict` must not force an upgrade that cannot be undone.
        if software.product == "vault" and has_ended(software.version):
            console.warn(f"Vault {software.version} gets no more security fixes: follow docs/runbooks/vault/upgrade.md")
    if name == "text" and result.skipped:
        console.note(f"files without Kubernetes objects: {result.skipped} skipped")
    return code
