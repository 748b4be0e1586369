"""Create, update and delete objects to match the documents.

Objects of the project that are not in the files are deleted. Those of a kind that has no document are left alone,
unless --allow-empty is set.
"""

from pathlib import Path
from typing import Any

import click

from sightline_datadog.commands._documents import paths_argument, with_documents
from sightline_datadog.options import cache_option, push_options


@click.command("push", help=__doc__)
@paths_argument
@push_options
@cache_option
def command(paths: tuple[Path, ...], project: str, **flags: Any) -> int:
    """Push the documents."""
    from sightline_datadog.push import run_push

    return with_documents(paths, project, flags, run_push)
