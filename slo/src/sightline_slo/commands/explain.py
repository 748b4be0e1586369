"""Explain SLOs: error budget, alerts, detection times.

Also the traffic below which a single error triggers a page. KEY is <service>-<name>, such as payments-payment-success,
or a pattern such as payments-*. If an SLO has queries for both backends, its Prometheus alerts are explained; use
--backend datadog for those of Datadog.
"""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_slo.commands._options import (
    backend_option,
    exit_code,
    read_and_compile,
    report_errors,
    select_slos,
    specs_options,
)


@click.command("explain", help=__doc__)
@click.argument("key")
@specs_options
@backend_option
@click.option("--traffic", "per_hour", type=click.FloatRange(min=0), help="Expected events per hour.")
@click.option("--svg", type=click.Path(dir_okay=False), help="Write a chart to this file, for a single SLO.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(
    *,
    key: str,
    backend: str | None,
    per_hour: float | None,
    svg: str | None,
    as_json: bool,
    **chosen: Any,
) -> int:
    """Explain the SLOs whose keys match KEY, which may be a pattern such as `shop-*`."""
    from sightline_core.atomic_files import write_text
    from sightline_core.json_output import dumps, envelope
    from sightline_slo.explanation import text
    from sightline_slo.explanation.model import as_data, explain
    from sightline_slo.explanation.svg import render_svg

    console = Console.detect()
    result = read_and_compile(**chosen)
    if report_errors(result, console, as_json=as_json):
        return exit_code(result)
    selected = select_slos(result.slos, key, backend)
    explanations = [explain(slo, backends[0], per_hour) for slo, backends in selected]
    if svg is not None:
        if len(explanations) != 1:
            raise SightlineError(
                "--svg supports only one SLO",
                where=key,
                why=f"{len(explanations)} SLOs match",
                help="use the full key of one SLO",
            )
        write_text(Path(svg), render_svg(explanations[0]))
        console.note(f"wrote {svg}")
    if as_json:
        console.out(dumps(envelope([as_data(explanation) for explanation in explanations])), end="")
    else:
        for explanation in explanations:
            console.out_lines(text.render(explanation, min(console.width, 100)))
        if any(len(backends) > 1 for _, backends in selected):
            console.note("Datadog's alerts can differ from those of Prometheus: use --backend datadog")
    return ExitCode.OK if explanations else ExitCode.NOTHING
