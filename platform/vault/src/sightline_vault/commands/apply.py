"""Apply the spec to a cluster's configuration.

To complete an interrupted run, run it again.
"""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_vault.commands._options import build_request, configuration_options, rights_option


@click.command("apply", help=__doc__)
@configuration_options
@click.option(
    "--plan",
    "saved",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Apply only if this saved plan is still current.",
)
@rights_option
@click.option("--yes", is_flag=True, help="Skip confirmation of deletions, changes marked `!` and remote clusters.")
def command(
    spec: Path,
    reviewers: dict[str, Path],
    saved: Path | None,
    *,
    prune: bool,
    destroy: tuple[str, ...],
    yes: bool,
    rights: bool,
    as_json: bool,
    **flags: Any,
) -> int:
    """Apply the spec."""
    from sightline_vault.configuration.runner import run_apply, run_rights

    console = Console.detect()
    request = build_request(spec, console, as_json=as_json, reviewers=reviewers, prune=prune, destroy=destroy)
    if rights:
        return run_rights(request, console, write=True, as_json=as_json)
    return run_apply(request, flags, console, saved, yes=yes, as_json=as_json)
