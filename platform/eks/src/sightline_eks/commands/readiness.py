"""Say whether each environment is ready for a version of Kubernetes, and why.

Without --to, the version in the spec is judged, which fails 60 days before its standard support ends. Nothing is asked
of AWS; what only AWS knows is listed as unknown. Exit code 1 if an environment is not ready.
"""

import datetime as dt
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import RENDERED, env_option, folder_argument, json_option
from sightline_eks.commands._reasons import list_rows, print_rows
from sightline_eks.commands._specs import load_specs

if TYPE_CHECKING:
    from sightline_eks.operations.readiness.verdict import Verdict


def _check_minor(_context: click.Context, _parameter: click.Parameter, value: str | None) -> str | None:
    if value is not None and not re.fullmatch(r"1\.[1-9][0-9]{0,2}", value):
        raise click.BadParameter("write a minor version, such as 1.36")
    return value


@click.command("readiness", help=__doc__)
@folder_argument
@env_option
@click.option("--to", "target", metavar="MINOR", callback=_check_minor, help="The version to upgrade to.")
@click.option("--today", type=click.DateTime(["%Y-%m-%d"]), help="Count support and the AMIs' age from this day.")
@json_option
def command(
    folder: Path, names: tuple[str, ...], target: str | None, today: dt.datetime | None, *, as_json: bool
) -> int:
    """Print the verdicts."""
    from sightline_eks.checks.applications.reader import read_application
    from sightline_eks.operations.readiness.verdict import check_readiness
    from sightline_eks.operations.rendered_files import read_renderings

    console, day, rendered = Console.detect(), (today or dt.datetime.now(dt.UTC)).date(), folder / RENDERED
    specs = load_specs(folder, console, as_json=as_json)
    chosen, saved = specs.fleet.select(names), read_renderings(rendered)
    verdicts = []
    for env in chosen:
        applications = {app.name: read_application(env, app, rendered) for app in env.spec.applications}
        applications |= {addon.name: read_application(env, addon, rendered) for addon in env.spec.addons.own}
        verdicts.append(check_readiness(env, target, day, saved.get(env.name), applications))
    if as_json:
        findings = [finding for verdict in verdicts for finding in verdict.findings]
        console.out(specs.format_json({"environments": list(map(_summarise, verdicts))}, findings), end="")
    else:
        for index, verdict in enumerate(verdicts):
            _print(verdict, console, first=index == 0)
    return ExitCode.OK if all(verdict.ready for verdict in verdicts) else ExitCode.FAILED


def _summarise(verdict: Verdict) -> dict[str, Any]:
    step = verdict.step
    reasons = [{key: getattr(reason, key) for key in ("topic", "status", "text", "help")} for reason in verdict.reasons]
    return {"name": step.env.name, "from": step.current, "to": step.target, "ready": verdict.ready, "reasons": reasons}


def _print(verdict: Verdict, console: Console, *, first: bool) -> None:
    step, unknown = verdict.step, sum(reason.status == "unknown" for reason in verdict.reasons)
    title = f"{step.env.name}: {'ready' if verdict.ready else 'not ready'} for {step.target}"
    if step.current != step.target:
        title += f" (from {step.current})"
    title += f", {unknown} unknown"
    if not first:
        console.out("")
    console.out(console.paint(title, "bold", product=True))
    print_rows([row for reason in verdict.reasons for row in list_rows(reason, reason.status)], console)
