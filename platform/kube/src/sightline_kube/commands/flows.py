"""Compare what network policies allow with declared flows.

Exit code 1 if they differ.
"""

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.formats.option import format_option, resolve_format


@click.command("flows", help=__doc__)
@click.argument("paths", nargs=-1, required=True)
@click.option(
    "--declared",
    "declaration",
    required=True,
    type=click.Path(dir_okay=False, allow_dash=True),
    help="File with the declared flows (version: sightline/flows/v1).",
)
@click.option("--mutate", is_flag=True, help="Also report parts of policies that no declared flow depends on.")
@format_option
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(paths: tuple[str, ...], declaration: str, form: str, *, mutate: bool, as_json: bool) -> int:
    """Compare the flows and print the report; in JSON, `data` has all allowed flows."""
    from sightline_core.diagnostics import has_errors, ordered
    from sightline_core.files import read_texts, same
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Report
    from sightline_kube.flows.checker import prove

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        ((file, content),) = read_texts([declaration]).items()
        # The declaration is often in the same directory, but it is not a manifest.
        texts = {path: text for path, text in read_texts(paths).items() if not same(path, file)}
    proof = prove(texts, content, file, mutate=mutate)
    findings = ordered(proof.findings)
    summary = f"{proof.policies} policies, {len(proof.flows)} flows allowed{'' if findings else ', no findings'}"
    if mutate:
        summary += f"; {proof.mutants} changes tried, {proof.unnoticed} without effect"
    report = Report(findings, {**texts, file: content}, (), proof.flows, summary, "sightline kube flows")
    broken = has_errors(findings) or proof.unnoticed > 0
    nothing = not proof.policies and not broken
    return emit(report, name, console, ExitCode.NOTHING if nothing else ExitCode.FAILED if broken else ExitCode.OK)
