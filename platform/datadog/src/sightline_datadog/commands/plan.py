"""Show what a push would change.

Objects of the project that are not in the files would be deleted. Those of a kind that has no document are left alone,
unless --allow-empty is set. Exit code 1 if there are changes.
"""

from pathlib import Path
from typing import Any

import click

from sightline_datadog.commands._documents import paths_argument, with_documents
from sightline_datadog.options import cache_option, plan_options, yes_option


@click.command("plan", help=__doc__)
@paths_argument
@plan_options
@cache_option
@yes_option
def command(paths: tuple[Path, ...], project: str, **flags: Any) -> int:
    """Print the plan."""
    from sightline_datadog.push import run_plan

    return with_documents(paths, project, flags, run_plan)
