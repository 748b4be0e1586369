"""The options that several commands have."""

from __future__ import annotations

import os
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.installation import require_extra
from sightline_core.option_types import DurationOption

if TYPE_CHECKING:
    from sightline_synthetics.checks import Catalog

directory_option = click.option(
    "--dir", "directory", type=click.Path(path_type=Path), help="Directory of the journeys and probes."
)
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
tag_option = click.option("--tag", "tags", multiple=True, metavar="TAG", help="Only those with this tag; repeatable.")
target_option = click.option(
    "--target", default="", metavar="URL", help="URL to test. Default: the journey's own, else SIGHTLINE_TARGET."
)
location_option = click.option("--location", default="local", show_default=True, help="Location tag of the results.")
keep_option = click.option(
    "--keep-evidence",
    "keep_evidence_s",
    type=DurationOption(),
    default="7d",
    show_default=True,
    help="Delete evidence after this time.",
)


def read_catalog(directory: Path | None, target: str = "") -> Catalog:
    """Return the checks of `--dir`, or of its default."""
    require_extra("browser", "playwright", what="a journey")
    from sightline_synthetics.catalog import find_directory, load_catalog

    return load_catalog(find_directory(os.environ, directory), target)
