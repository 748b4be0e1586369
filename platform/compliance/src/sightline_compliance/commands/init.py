"""Write a compliance.yaml to start from, and a key that signs the evidence."""

from pathlib import Path

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope


@click.command("init", help=__doc__)
@click.option("--system", metavar="NAME", help="What is assessed.  [default: the name of the folder]")
@_options.config_option
@_options.json_option
def command(system: str | None, file: Path, *, as_json: bool) -> int:
    """Write the files, unless one of them exists."""
    from sightline_compliance.project.scaffold import write_starter

    console = Console.detect()
    name = (system or "").strip() or file.resolve().parent.name.strip() or "system"
    written = write_starter(file, name, _options.read_clock().date())
    if as_json:
        console.out(dumps(envelope({"files": [str(path) for path in written]})), end="")
        return ExitCode.OK
    for path in written:
        console.note(f"{path}: written")
    console.note("Next: `sightline compliance run` names the field that each check needs.")
    return ExitCode.OK
