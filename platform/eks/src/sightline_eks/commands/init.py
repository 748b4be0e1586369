"""Write specs to start from: nonprod, prod, and a hub or the addresses of your own Vault and Argo CD."""

import re
from collections.abc import Callable
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.spec import Pattern
from sightline_eks.commands._options import RENDERED, json_option
from sightline_eks.model import field_types


def _matching(pattern: Pattern) -> Callable[[click.Context, click.Parameter, str], str]:
    def check(_context: click.Context, _parameter: click.Parameter, value: str) -> str:
        if not pattern.compiled.fullmatch(value):
            raise click.BadParameter(pattern.help)
        return value

    return check


@click.command("init", help=__doc__)
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path), default="platform/eks")
@click.option("--company", required=True, callback=_matching(field_types.NAME), help="The prefix of names in AWS.")
@click.option(
    "--region", default="eu-central-1", show_default=True, callback=_matching(field_types.REGION), help="AWS region."
)
@click.option("--external-hub", is_flag=True, help="Two clusters, for a Vault and an Argo CD that run elsewhere.")
@json_option
def command(folder: Path, company: str, region: str, *, external_hub: bool = False, as_json: bool) -> int:
    """Write the files, unless one of them exists."""
    from string import Template

    from sightline_core import atomic_files, yaml_writer
    from sightline_core.errors import SightlineError
    from sightline_core.json_output import dumps, envelope
    from sightline_eks.model.versions import DATA

    values = {
        "company": yaml_writer.format_string(company),
        "name": company,
        "region": region,
        "path": yaml_writer.format_string(_find_path(folder)),
    }
    starter = DATA / ("starter/external" if external_hub else "starter")
    files = {folder / file.name: Template(file.read_text("utf-8")) for file in sorted(starter.glob("*.yaml"))}
    for file in files:
        if file.exists() or file.is_symlink():
            raise SightlineError(
                "the file exists", where=str(file), why="nothing was written", help="name a new folder"
            )
    for file, template in files.items():
        try:
            atomic_files.write_text(file, template.substitute(values))
        except OSError as error:
            raise SightlineError("cannot write the file", where=str(file), why=str(error.strerror)) from error
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope({"files": [str(file) for file in files]})), end="")
    else:
        console.notes("\n".join(f"{file}: written" for file in files))
        console.note("replace the values that the comments name, then run `sightline eks lock` and `render`")
        if not external_hub:
            console.note("if you run Vault and Argo CD already, --external-hub writes two clusters that use them")
    return ExitCode.OK


def _find_path(folder: Path) -> str:
    """Return the rendered folder from the root of the Git repository; outside of one, from the current folder."""
    whole = folder.resolve() / RENDERED
    root = next((parent for parent in whole.parents if (parent / ".git").exists()), Path.cwd())
    path = whole.relative_to(root).as_posix() if whole.is_relative_to(root) else RENDERED
    return path if re.fullmatch(field_types.FOLDER.pattern, path) else RENDERED
