"""Show changes made outside of the spec.

Exit code 1 if there is drift, or if the token cannot read a part of an existing Vault.
"""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_vault.client.options import client_options
from sightline_vault.commands._options import build_request, json_option, rights_option, spec_argument


@click.command("drift", help=__doc__)
@spec_argument
@client_options
@rights_option
@json_option
def command(spec: Path, *, as_json: bool, rights: bool, **flags: Any) -> int:
    """Print the drift."""
    from sightline_vault.configuration.runner import run_drift, run_rights

    console = Console.detect()
    request = build_request(spec, console, as_json=as_json)
    if rights:
        return run_rights(request, console, write=False, as_json=as_json)
    return run_drift(request, flags, console, as_json=as_json)
