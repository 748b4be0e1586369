"""Print the JSON Schema of sightline.yaml.

Editors use it for a file that begins with `# yaml-language-server: $schema=<file>`.
"""

from __future__ import annotations

import click

from sightline_core.console import Console
from sightline_core.json_output import dumps
from sightline_core.project.spec import VERSION, ProjectSpec
from sightline_core.spec import json_schema


@click.command("schema", help=__doc__)
def command() -> None:
    """Print the schema."""
    Console.detect().out(dumps(json_schema(ProjectSpec, f"A project, {VERSION}", version=VERSION)), end="")
