"""`sightline journeys spool`."""

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_synthetics.commands import options


@click.command("spool")
@options.state_option
@click.option("--flush", is_flag=True, help="First send what waits, to DD_SITE or DD_HOST.")
@click.option("--limit", type=click.IntRange(0, 10**9), default=20, show_default=True, help="Items to list; 0 for all.")
@options.json_option
def spool(state: Path, limit: int, *, flush: bool, as_json: bool) -> int:
    """Show the results that a runner has not sent.

    The spool is the runner's send queue. Its items are `waiting` or `sending`, or were given up: `expired` (too old
    for Datadog), `rejected` (the intake answered 400 or 413, or an evidence file is gone or too large), `unconfirmed`
    (a duration or event that may have arrived, and would count twice) or `dropped` (the queue was full). Those that
    were given up are listed for seven days; then only their totals remain.

    Exit code 1 if there are any.
    """
    from sightline_synthetics.delivery import Outbox, backlog_report
    from sightline_synthetics.schedule.state_folder import SPOOL

    path, console = state / SPOOL, Console.detect()
    if not path.is_file():
        raise SightlineError(
            "send queue not found", where=str(path), help="use the --state of `sightline journeys serve`"
        )
    if flush:
        with Outbox.open(path, os.environ, gauges=False) as outbox:
            report = outbox.flush(final=True)
            while report.waiting and (report.sent or report.given_up):
                report = outbox.flush(final=True)
        for problem in report.problems:
            console.warn(problem)
    unsent = backlog_report.read_backlog(path, limit or None)
    if as_json:
        console.out(dumps(envelope(unsent.as_json())), end="")
    elif unsent.tallies:
        console.out_lines("\n".join(unsent.describe()))
    else:
        console.note("everything was sent")
    return ExitCode.FAILED if unsent.tallies else ExitCode.OK
