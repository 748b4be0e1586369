"""The options that name the place of a schedule."""

from __future__ import annotations

from pathlib import Path

import click

from sightline_synthetics import checks

DATABASE_VARIABLE = "SIGHTLINE_JOURNEYS_DATABASE"

state_option = click.option(
    "--state",
    type=click.Path(file_okay=False, path_type=Path),
    default=".run/journeys",
    envvar="SIGHTLINE_JOURNEYS_STATE",
    show_default=True,
    show_envvar=True,
    help="Directory of slots, spool, evidence and logins.",
)
database_option = click.option(
    "--database",
    default="",
    metavar="URL",
    envvar=DATABASE_VARIABLE,
    show_envvar=True,
    help="PostgreSQL for the slots of several runners. Default: SQLite in --state.",
)
browsers_option = click.option(
    "--browsers", type=click.IntRange(1, 64), default=2, show_default=True, help="Journeys that may run at once."
)


def check_location(location: str) -> str:
    """Return the value of `--location`, if it can be a tag."""
    if not checks.NAME.fullmatch(location):
        raise click.BadParameter(checks.NAME_HELP, param_hint="--location")
    return location
