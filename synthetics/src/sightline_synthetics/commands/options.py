"""The options that several commands share."""

import os
import re
from collections.abc import Callable
from pathlib import Path

import click

from sightline_core.installation import require_extra
from sightline_core.option_types import DurationOption
from sightline_synthetics import check_model
from sightline_synthetics.check_model import Catalog
from sightline_synthetics.settings import DATABASE_VARIABLE

directory_option = click.option(
    "--dir", "directory", type=click.Path(path_type=Path), help="Directory of the journeys and probes."
)
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
tag_option = click.option("--tag", "tags", multiple=True, metavar="TAG", help="Only those with this tag; repeatable.")
target_option = click.option(
    "--target", default="", metavar="URL", help="URL to test. Default: the journey's own, else SIGHTLINE_TARGET."
)
location_option = click.option("--location", default="local", show_default=True, help="Location tag of the results.")
env_option = click.option(
    "--env",
    default="",
    metavar="NAME",
    help="Environment of the results. Default: SIGHTLINE_ENV, DD_ENV, the one that the project's monitors read, demo.",
)
keep_option = click.option(
    "--keep-evidence",
    "keep_evidence_s",
    type=DurationOption(),
    default="7d",
    show_default=True,
    help="Delete evidence after this time.",
)


state_option = click.option(
    "--state",
    type=click.Path(file_okay=False, path_type=Path),
    default=".run/journeys",
    envvar="SIGHTLINE_JOURNEYS_STATE",
    show_default=True,
    show_envvar=True,
    help="Directory of the schedule, the send queue, evidence and logins.",
)
database_option = click.option(
    "--database",
    default="",
    metavar="URL",
    envvar=DATABASE_VARIABLE,
    show_envvar=True,
    help="PostgreSQL for the shared schedule of several runners. Default: SQLite in --state.",
)
browsers_option = click.option(
    "--browsers", type=click.IntRange(1, 64), default=2, show_default=True, help="Journeys that may run at once."
)


def require_match(pattern: re.Pattern[str], fix: str) -> Callable[..., tuple[str, ...]]:
    """Return the callback of a repeatable option whose values must match a pattern."""

    def check(_context: click.Context, _option: click.Parameter, values: tuple[str, ...]) -> tuple[str, ...]:
        for value in values:
            if not pattern.fullmatch(value):
                raise click.BadParameter(f"{value!r}: {fix}")
        return values

    return check


def read_catalog(directory: Path | None, target: str = "") -> Catalog:
    """Return the checks of `--dir`, or of its default."""
    require_extra("browser", "playwright", what="a journey")
    from sightline_synthetics.catalog import find_directory, load_catalog

    return load_catalog(find_directory(os.environ, directory), target)


def check_location(location: str) -> None:
    """Raise a usage error unless the value of `--location` can be a tag."""
    if not check_model.NAME.fullmatch(location):
        raise click.BadParameter(check_model.NAME_HELP, param_hint="--location")
