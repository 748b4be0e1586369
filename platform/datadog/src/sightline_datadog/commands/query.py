"""Check queries."""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.files import STDIN, read_texts
from sightline_core.json_output import dumps, envelope
from sightline_datadog.options import json_option
from sightline_datadog.query_check import FORMULA, METRIC, MONITOR_TYPES, check_query, read_arguments, read_lines


@click.group("query", help=__doc__)
def command() -> None:
    """Group the sub-commands."""


@command.command("check")
@click.argument("queries", nargs=-1)
@click.option("--file", "path", type=click.Path(path_type=Path), help="File with one query per line.")
@click.option("--monitor", type=click.Choice(MONITOR_TYPES), help="Parse as queries of this monitor type.")
@click.option("--metric", is_flag=True, help="Parse as metric queries.")
@click.option("--formula", is_flag=True, help="Parse as formulas over named queries.")
@click.option("--tree", is_flag=True, help="Print the syntax tree.")
@json_option
def check_queries(queries: tuple[str, ...], path: Path | None, **flags: Any) -> int:
    """Check queries and print their canonical form.

    Queries are arguments, lines of a file, or lines of standard input. Whether one is a metric query or a monitor query
    is detected, unless an option says so.
    """
    console = Console.detect()
    if queries and path:
        raise click.UsageError("give queries or --file, not both")
    kinds = [flags["monitor"], METRIC if flags["metric"] else None, FORMULA if flags["formula"] else None]
    if len(chosen := [kind for kind in kinds if kind]) > 1:
        raise click.UsageError("give one of --monitor, --metric and --formula")
    file = "<arguments>" if queries else str(path or "<stdin>")
    source = "\n".join(queries) if queries else _read(path)
    given = list(read_arguments(queries)) if queries else read_lines(source)
    results = [check_query(query, chosen[0] if chosen else None, file) for query in given]
    findings = [finding for result in results for finding in result.findings]
    if flags["as_json"]:
        console.out(dumps(envelope([result.data() for result in results], findings)), end="")
    else:
        for result in results:
            if result.canonical is not None:
                console.out_lines("\n".join(result.lines()) if flags["tree"] else result.canonical)
        console.findings(findings, {file: source})
    if not given:
        return ExitCode.NOTHING
    return ExitCode.FAILED if findings else ExitCode.OK


def _read(path: Path | None) -> str:
    (text,) = read_texts([str(path or STDIN)]).values()
    return text
