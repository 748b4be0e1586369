"""Print the JSON Schema of specs, for editors."""

import click

from sightline_core.console import Console


@click.command("schema", help=__doc__)
def command() -> int:
    """Print the schema; editors use it for specs that begin with `# yaml-language-server: $schema=<file>`."""
    from sightline_core.spec import json_schema
    from sightline_slo.backends.output import to_json
    from sightline_slo.specs.native.spec import VERSION, FileSpec
    from sightline_slo.specs.variables import allow_variables

    schema = json_schema(FileSpec, f"SLOs of a service, {VERSION}", version=VERSION)
    Console.detect().out(to_json(allow_variables(schema)), end="")
    return 0
