"""Show changes made outside of the documents.

Run it on the branch that is applied, such as main. Exit code 1 if there is drift.
"""

from pathlib import Path
from typing import Any

import click

from sightline_datadog.commands._documents import paths_argument, with_documents
from sightline_datadog.options import cache_option, drift_options


@click.command("drift", help=__doc__)
@paths_argument
@drift_options
@cache_option
def command(paths: tuple[Path, ...], project: str, **flags: Any) -> int:
    """Print the drift."""
    from sightline_datadog.push import run_drift

    return with_documents(paths, project, flags, run_drift)
