"""The command group `sightline compliance`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_compliance.commands")
def main() -> None:
    """Assess ISO/IEC 27001, NIST SSDF and OWASP SAMM by signed evidence."""
