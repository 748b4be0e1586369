"""Print who may do what in each cluster, and who can gain further rights."""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import env_option, folder_argument, json_option
from sightline_eks.commands._specs import load_specs


@click.command("access", help=f"{__doc__}\n\nExit code 1 if an escalation has no waiver, or a waiver has expired.")
@folder_argument
@env_option
@json_option
def command(folder: Path, names: tuple[str, ...], *, as_json: bool) -> int:
    """Evaluate the access entries and RBAC objects that the specs render."""
    import datetime as dt
    from dataclasses import asdict

    from sightline_eks.access.component import evaluate
    from sightline_eks.access.printer import format_text
    from sightline_eks.access.waivers import check_expired
    from sightline_eks.component_registry import components_of
    from sightline_eks.validation.access import locate

    console, today = Console.detect(), dt.datetime.now(dt.UTC).date()
    specs = load_specs(folder, console, as_json=as_json)
    chosen = specs.fleet.select(names)
    matrices = {env.name: evaluate(env, components_of(env)) for env in chosen}
    expired = [
        check_expired.report(finding)
        for env in chosen
        for finding in check_expired.check(env.spec.access.waivers, locate(env), today)
    ]
    if as_json:
        data = {name: [asdict(column) for column in matrix] for name, matrix in matrices.items()}
        console.out(specs.format_json(data, expired), end="")
    else:
        console.out_lines("\n".join(format_text(*pair, console.width) for pair in matrices.items()).rstrip())
        console.findings(expired, specs.sources)
    return ExitCode.FAILED if expired else ExitCode.OK
