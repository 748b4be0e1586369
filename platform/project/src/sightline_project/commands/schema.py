"""List a spec's fields, or print its JSON Schema.

KIND is a kind of file or result from the list below. FIELD, such as `slos.alerting`, shows only that section.

Without KIND, it prints the JSON Schema of sightline.yaml. Editors use a JSON Schema for a file that begins with
`# yaml-language-server: $schema=<file>`.
"""

from textwrap import fill, indent

import click

from sightline_core.console import Console
from sightline_core.json_output import dumps
from sightline_core.suggestions import suggestion
from sightline_project.schemas import KINDS

_WIDTH = 100
_INDENT = " " * 4
_KINDS_HELP = "\b\nKinds:\n" + "\n".join(f"  {name:14} {kind.title}" for name, kind in KINDS.items())


@click.command("schema", help=__doc__, epilog=_KINDS_HELP)
@click.argument("name", metavar="[KIND]", type=click.Choice(list(KINDS)), required=False)
@click.argument("section", metavar="[FIELD]", default="")
@click.option("--json-schema", is_flag=True, help="Print the JSON Schema of the whole spec, for editors.")
def command(name: str | None = None, section: str = "", *, json_schema: bool = False) -> None:
    """Print the fields or the JSON Schema."""
    console = Console.detect()
    kind = KINDS[name or "project"]
    if json_schema or name is None:
        if kind.is_result or section:
            raise click.UsageError("only a whole spec has a JSON Schema; leave out --json-schema")
        console.out(dumps(kind.build_json_schema()), end="")
        return
    fields = kind.describe(section)
    if not fields:
        fix = suggestion(section, [field.path for field in kind.describe()], "leave it out to see all fields")
        raise click.UsageError(f"`{name}` has no field `{section}`; {fix}")
    lines = [fill(f"{kind.title}. {kind.note}", _WIDTH), ""]
    for field in fields:
        lines.append(f"{field.path}  ({field.facts})")
        if field.description:
            lines.append(indent(fill(field.description, _WIDTH - len(_INDENT), break_on_hyphens=False), _INDENT))
    console.out_lines("\n".join(lines))
