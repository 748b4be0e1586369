"""Show changes made outside of the specs.

Run it on the branch that is pushed, such as main. Exit code 1 if there is drift.
"""

from typing import Any

import click

from sightline_datadog.options import drift_options
from sightline_slo.commands._options import specs_options
from sightline_slo.commands._push_steps import run_with_documents


@click.command("drift", help=__doc__)
@specs_options
@drift_options
def command(**options: Any) -> int:
    """Compile the specs, then compare them with the target."""
    from sightline_datadog.push import run_drift

    return run_with_documents(run_drift, **options)
