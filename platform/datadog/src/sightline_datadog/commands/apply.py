"""Apply a saved plan, such as that of `sightline plan --out`.

Exit code 1 if the plan is stale, was edited, or is for another target. To complete an interrupted run, run it again.
"""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_datadog.options import json_option, yes_option


@click.command("apply", help=__doc__)
@click.argument("planfile", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@yes_option
@json_option
def command(planfile: Path, *, yes: bool, as_json: bool) -> int:
    """Apply the plan."""
    from sightline_datadog.apply_commands import run_apply

    return run_apply(planfile, Console.detect(), yes=yes, as_json=as_json)
