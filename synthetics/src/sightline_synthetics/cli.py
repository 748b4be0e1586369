"""`sightline journeys` and `sightline load`."""

import click

from sightline_synthetics.commands.compile import compile_tests
from sightline_synthetics.commands.kubernetes import kubernetes
from sightline_synthetics.commands.listing import list_checks
from sightline_synthetics.commands.maintenance import maintenance
from sightline_synthetics.commands.monitors import monitors
from sightline_synthetics.commands.record import record
from sightline_synthetics.commands.run import run
from sightline_synthetics.commands.serve import serve
from sightline_synthetics.commands.slots import slots
from sightline_synthetics.commands.spool import spool
from sightline_synthetics.load.command import load

__all__ = ["journeys", "load"]


@click.group(commands=[compile_tests, kubernetes, list_checks, maintenance, monitors, record, run, serve, slots, spool])
def journeys() -> None:
    """Run browser journeys and probes, once or around the clock."""
