"""Show what a push would change.

Exit code 1 if there are changes.
"""

from typing import Any

import click

from sightline_datadog.options import plan_options, yes_option
from sightline_slo.commands._options import specs_options
from sightline_slo.commands._push_steps import run_with_documents


@click.command("plan", help=__doc__)
@specs_options
@plan_options
@yes_option
def command(**options: Any) -> int:
    """Compile the specs, then plan."""
    from sightline_datadog.push import run_plan

    return run_with_documents(run_plan, **options)
