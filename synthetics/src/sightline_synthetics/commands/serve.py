"""`sightline journeys serve`."""

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.installation import require_extra
from sightline_core.option_types import DurationOption
from sightline_synthetics.commands import options


@click.command("serve")
@click.argument("names", nargs=-1)
@options.directory_option
@options.tag_option
@options.target_option
@options.env_option
@options.location_option
@options.state_option
@options.database_option
@options.browsers_option
@click.option("--listen", default="", metavar="HOST:PORT", help="Serve /healthz and /heartbeats/NAME. Default: off.")
@click.option(
    "--metrics",
    type=click.Choice(["api", "telemetry"]),
    default="api",
    show_default=True,
    help="Where to send metrics: Datadog's API, or the exporter that SIGHTLINE_TELEMETRY selects.",
)
@click.option(
    "--grace-period",
    "grace_s",
    type=DurationOption(longest="day"),
    default="30s",
    show_default=True,
    help="Time for runs to finish after SIGTERM or Ctrl-C.",
)
@options.keep_option
@click.option(
    "--keep-slots",
    "keep_slots_s",
    type=DurationOption(least_s=3600),
    default="7d",
    show_default=True,
    help="Delete the records of scheduled runs after this time.",
)
@click.option("--json", "as_json", is_flag=True, help="Print a line of JSON for each scheduled run.")
def serve(
    *,
    names: tuple[str, ...],
    directory: Path | None,
    tags: tuple[str, ...],
    target: str,
    env: str = "",
    location: str,
    state: Path,
    database: str,
    browsers: int,
    listen: str,
    metrics: str,
    grace_s: float,
    keep_evidence_s: float,
    keep_slots_s: float,
    as_json: bool,
) -> int:
    """Run journeys and probes on their schedules, until stopped.

    NAMES are those to run; default: all. Edits to the directory apply without a restart.

    Exit code 0 after SIGTERM, 130 after Ctrl-C, 3 if no check was selected, 2 if errors leave none to run.
    """
    require_extra("browser", "playwright", "apscheduler", "sqlalchemy", what="a schedule")
    from sightline_synthetics.catalog import find_directory
    from sightline_synthetics.runner_env import tag_runs
    from sightline_synthetics.schedule import main_loop
    from sightline_synthetics.schedule.check_loader import Selection
    from sightline_synthetics.schedule.health_server import parse_address
    from sightline_synthetics.settings import RunSettings

    options.check_location(location)
    console = Console.detect()
    directory = find_directory(os.environ, directory)
    environ = tag_runs(env, directory, location, console)
    settings = main_loop.ServeSettings(
        selection=Selection(directory, names, tags),
        run=RunSettings(
            environ=environ, target=target, location=location, keep_evidence_s=keep_evidence_s, browsers=browsers
        ),
        state=state.absolute(),
        database=database,
        listen=parse_address(listen) if listen else None,
        telemetry=metrics == "telemetry",
        grace_s=grace_s,
        keep_slots_s=keep_slots_s,
        as_json=as_json,
    )
    return main_loop.serve(settings, console)
