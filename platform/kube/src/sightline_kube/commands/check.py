"""Check manifests for mistakes and against a Pod Security Standard.

Exit code 1 if there are errors.
"""

from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.formats.option import format_option, resolve_format
from sightline_core.quantities import count_of
from sightline_kube.podsecurity.control_model import Profile

if TYPE_CHECKING:
    from sightline_kube.checker import CheckResult


@click.command("check", help=__doc__)
@click.argument("paths", nargs=-1, required=True)
@click.option(
    "--profile",
    type=click.Choice([profile.value for profile in Profile]),
    default=Profile.RESTRICTED.value,
    show_default=True,
    help="Pod Security Standard to enforce.",
)
@click.option("--strict", is_flag=True, help="Fail on warnings, too.")
@format_option
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(paths: tuple[str, ...], profile: str, form: str, *, strict: bool, as_json: bool) -> int:
    """Check the manifests and print the report."""
    import datetime as dt

    from sightline_core.diagnostics import Severity, has_errors
    from sightline_core.files import read_texts
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Case, Report
    from sightline_kube.checker import check_manifests

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        result = check_manifests(read_texts(paths), dt.datetime.now(dt.UTC).date(), profile=Profile(profile))
    cases = [Case(str(manifest), manifest.at()) for manifest in result.bundle.manifests]
    data = [
        {
            "kind": manifest.kind,
            "namespace": manifest.effective_namespace,
            "name": manifest.name,
            "source": manifest.source,
        }
        for manifest in result.bundle.manifests
    ]
    report = Report(result.findings, result.sources, cases, data, _summary(result), "sightline kube check")
    broken = has_errors(result.findings) or (
        strict and any(finding.severity is Severity.WARNING for finding in result.findings)
    )
    nothing = not result.bundle.manifests and not broken
    return emit(report, name, console, ExitCode.NOTHING if nothing else ExitCode.FAILED if broken else ExitCode.OK)


def _summary(result: CheckResult) -> str:
    count = len(result.bundle.manifests)
    return f"{count_of(count, 'object')}{'' if result.findings else ', no findings'}"
