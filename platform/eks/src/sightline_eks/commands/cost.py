"""Estimate the monthly cost of each environment, from what is rendered and a table of list prices.

Exit code 1 if an estimate is above its budget, or cannot be compared with it because a price is unknown. Your own
prices replace ours; they are for an hour, but `key`, `hosted_zone` and `gp3` (a GiB) for a month:
"""

import datetime as dt
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.outputs.tables import format_table
from sightline_eks.commands._options import RENDERED, env_option, folder_argument, json_option
from sightline_eks.commands._specs import load_specs

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment
    from sightline_eks.operations.cost import Estimate
    from sightline_eks.operations.rendered_files import Rendering

_EXAMPLE = """
\b
  version: sightline/eks-prices/v1
  date: "2026-12-01"
  regions:
    eu-central-1: {m7i.large: 0.09, gp3: 0.08}
"""


@click.command("cost", help=f"{__doc__}{_EXAMPLE}")
@folder_argument
@env_option
@click.option(
    "--prices",
    "table",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Your prices; default: FOLDER/prices.yaml if it exists.",
)
@click.option("--rendered", is_flag=True, help="Count FOLDER/rendered as it is, without starting the CDK.")
@click.option("--today", type=click.DateTime(["%Y-%m-%d"]), help="The day that decides about extended support.")
@json_option
def command(
    folder: Path,
    names: tuple[str, ...],
    table: Path | None,
    today: dt.datetime | None,
    *,
    rendered: bool,
    as_json: bool,
) -> int:
    """Print the estimates."""
    from sightline_eks.operations.cost import NOT_INCLUDED, estimate, read_prices
    from sightline_eks.operations.cost.prices import PRICES

    console, day = Console.detect(), (today or dt.datetime.now(dt.UTC)).date()
    specs = load_specs(folder, console, as_json=as_json)
    chosen = specs.fleet.select(names)
    prices = read_prices(table or (folder / PRICES if (folder / PRICES).exists() else None))
    estimates = [
        estimate(files, prices, specs.fleet.versions, day, env.document.span_of(("budget", "monthly_usd")))
        for env, files in zip(chosen, _render(chosen, folder / RENDERED if rendered else None), strict=True)
    ]
    findings = [finding for cost in estimates for finding in cost.findings]
    if as_json:
        tables = [{"date": str(table.date), "sources": table.sources} for table in prices.tables]
        data = {"environments": list(map(_summarise, estimates)), "prices": tables, "not_included": NOT_INCLUDED}
        console.out(specs.format_json(data, findings), end="")
    else:
        for cost in estimates:
            _print(cost, console)
        *own, ours = prices.tables
        console.out("".join(f"Your prices of {table.date}. " for table in own) + f"List prices of {ours.date}.")
        console.out_lines("\n  ".join(("Not included:", *NOT_INCLUDED)))
        console.findings(findings, specs.sources)
    return ExitCode.FAILED if findings else ExitCode.OK


def _render(chosen: Sequence[Environment], saved: Path | None) -> list[Rendering]:
    from sightline_eks.operations.rendered_files import RENDER_AGAIN, Rendering, read_renderings
    from sightline_eks.render.files import render_environment

    if saved is None:
        return [Rendering(env.name, render_environment(env)) for env in chosen]
    renderings = read_renderings(saved)
    for env in chosen:
        if env.name not in renderings:
            raise SightlineError(f"`{env.name}` is not rendered", where=str(saved), help=RENDER_AGAIN)
    return [renderings[env.name] for env in chosen]


def _summarise(estimate: Estimate) -> dict[str, Any]:
    return {
        "name": estimate.name,
        "region": estimate.region,
        "monthly_usd": estimate.total,
        "budget_usd": estimate.budget,
        "unknown": estimate.unknown,
        "lines": list(map(asdict, estimate.lines)),
    }


def _print(estimate: Estimate, console: Console) -> None:
    total = f"{'at least ' if estimate.unknown else ''}{estimate.total:,.2f} USD a month"
    title = f"{estimate.name} in {estimate.region}: {total}, of a budget of {estimate.budget:,.0f}"
    console.out(console.paint(title, "bold", product=True))
    rows = [
        ("unknown" if line.usd is None else f"{line.usd:,.2f}", f"{line.quantity:g}", line.item)
        for line in estimate.lines
    ]
    console.out_lines("\n".join(format_table(rows, right=(0, 1), indent="  ")))
    console.out("")
