"""Write a pull request comment with the changes to SLOs.

Both revisions are compiled and compared offline, so it works for pull requests of forks. Exits 0 even if a spec is
invalid; use `validate` to fail.
"""

import json
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_slo.commands._options import compile_revision, read_and_compile, specs_options


@click.command("comment", help=__doc__)
@specs_options
@click.option("--against", required=True, metavar="REV", help="Git revision to compare with, such as origin/main.")
@click.option("--backtest", metavar="FILE", help="Include changes from `backtest --against REV --json`.")
@click.option(
    "--limit",
    type=click.IntRange(0),
    default=60_000,
    show_default=True,
    help="Maximum number of characters. 0: no limit.",
)
def command(
    *,
    against: str,
    backtest: str | None,
    limit: int,
    **chosen: Any,
) -> int:
    """Compile both revisions, compare them and print Markdown."""
    from sightline_slo.commands._comment import comment, find_changes, list_effects

    result = read_and_compile(**chosen)
    plan, effects = None, []
    if not result.broken:
        before = compile_revision(**chosen, revision=against)
        plan, effects = find_changes(result, before), list_effects(result.slos, before.slos)
    lines = _read_backtest(Path(backtest), against) if backtest else []
    text = comment(plan, result.findings, against, lines, limit, effects=effects)
    Console.detect().out(text, end="")
    return 0


def _read_backtest(file: Path, against: str) -> list[str]:
    from sightline_slo.backtest.report import difference_lines

    try:
        changes: Any = json.loads(read_text(file))["data"]["changes"]
        return list(difference_lines(changes, against))
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise SightlineError(
            "not a result of backtest",
            where=str(file),
            help="use the output of `sightline slo backtest --against REV --json`",
        ) from error
