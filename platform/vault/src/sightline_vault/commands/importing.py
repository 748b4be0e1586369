"""Write the spec of an existing Vault.

It only reads, and reads no secrets. Objects that a spec cannot express are listed under `existing`, and `apply` leaves
them alone. Exit code 1 if the token could not read everything; the spec is still written.
"""

from dataclasses import asdict
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.client.options import client_options, open_client, require_root_namespace
from sightline_vault.commands._options import json_option


@click.command("import", help=__doc__)
@client_options
@click.option("--name", default="vault", show_default=True, help="Name of the spec, for the tags of metrics.")
@click.option("-o", "--out", type=click.Path(dir_okay=False, path_type=Path), help="New file. Default: stdout.")
@json_option
def command(name: str, out: Path | None, *, as_json: bool, **flags: Any) -> int:
    """Write the spec, and report what it leaves out."""
    from sightline_core.atomic_files import write_new
    from sightline_vault.configuration.importer import import_spec

    console = Console.detect()
    require_root_namespace()
    client = open_client(flags)
    console.note(f"reading the root namespace of {', '.join(client.connection.addresses)}")
    result = import_spec(client, name)
    if out is not None and not write_new(out, result.text):
        raise SightlineError("the file exists", where=str(out), help="import into a new file, and compare the two")
    if as_json:
        console.out(dumps(envelope(asdict(result))), end="")
    elif out is None:
        console.out(result.text, end="")
    for path in result.kept:
        console.note(f"cannot express, kept as it is: {path}")
    for subject in result.not_compared:
        console.note(f"not imported: {subject}")
    for path, why in result.unread.items():
        console.warn(f"cannot read {path}: {why}")
    console.note(f"{len(result.declared)} imported, {len(result.kept)} kept, {len(result.unread)} not read")
    return ExitCode.FAILED if result.unread else ExitCode.OK
