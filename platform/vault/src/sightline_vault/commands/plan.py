"""Show what `apply` would change.

Exit code 1 if there are changes or errors.
"""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.earlier_reports import PLAN_FILE
from sightline_vault.commands._options import build_request, configuration_options


@click.command("plan", help=__doc__)
@configuration_options
@click.option("--out", type=PLAN_FILE, help="Save the plan to this file, for `apply --plan`.")
def command(
    spec: Path,
    reviewers: dict[str, Path],
    out: Path | None,
    *,
    prune: bool,
    destroy: tuple[str, ...],
    as_json: bool,
    **flags: Any,
) -> int:
    """Print the plan."""
    from sightline_vault.configuration.runner import run_plan

    console = Console.detect()
    request = build_request(spec, console, as_json=as_json, reviewers=reviewers, prune=prune, destroy=destroy)
    return run_plan(request, flags, console, out, as_json=as_json)
