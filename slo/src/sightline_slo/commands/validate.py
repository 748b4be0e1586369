"""Check specs.

Exit code 1 if one is invalid.
"""

from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.formats.option import format_option, resolve_format
from sightline_core.lookup_indexes import group_by
from sightline_slo.commands._options import exit_code, read_and_compile, specs_options, summarize
from sightline_slo.model import Backend

if TYPE_CHECKING:
    from sightline_slo.backends.support import Support


@click.command("validate", help=__doc__)
@specs_options
@format_option
@click.option(
    "--backend",
    "backends",
    multiple=True,
    type=click.Choice([backend.value for backend in Backend]),
    help="Check support by this backend. Repeatable.",
)
@click.option("--no-rewrites", is_flag=True, help="Fail if an SLO must be converted for a backend (SLO022).")
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
def command(form: str, backends: tuple[str, ...], *, no_rewrites: bool, as_json: bool, **chosen_specs: Any) -> int:
    """Compile the specs and print the findings in the chosen format."""
    from sightline_core.formats import answering, emit
    from sightline_core.formats.report import Case, Report

    console, name = Console.detect(), "json" if as_json else resolve_format(form)
    with answering(name, console, silent=as_json):
        result = read_and_compile(**chosen_specs, backends=tuple(map(Backend, backends)), rewrites=not no_rewrites)
    mappings = group_by(result.mappings, lambda mapping: mapping.key)
    data: list[dict[str, object]] = [
        {"key": slo.key, "objective": slo.objective, "period": slo.period, **_support(mappings.get(slo.key, []))}
        for slo in result.slos
    ]
    # Only JUnit lists every SLO, and finding their places in the files takes longer than all checks.
    cases = [Case(slo.key, slo.places.slo) for slo in result.slos] if name == "junit" else []
    report = Report(result.findings, result.sources, cases, data, summarize(result), "sightline slo validate")
    return emit(report, name, console, exit_code(result))


def _support(mappings: list[Support]) -> dict[str, object]:
    """Return how well each chosen backend supports an SLO."""
    support = {str(mapping.backend): str(mapping.kind) for mapping in mappings}
    return {"backends": support} if support else {}
