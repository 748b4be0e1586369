"""`sightline journeys slots`."""

import time
from collections import Counter
from contextlib import closing
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import require_extra
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.quantities import count_of
from sightline_synthetics.commands import options
from sightline_synthetics.schedule import output
from sightline_synthetics.schedule.slots import State


@click.command("slots")
@click.argument("names", nargs=-1)
@options.state_option
@options.database_option
@click.option("--location", "locations", multiple=True, help="Only those of this location; repeatable.")
@click.option(
    "--only",
    "states",
    multiple=True,
    type=click.Choice([state.value for state in State]),
    help="Only those in this state; repeatable.",
)
@click.option("--since", "since_s", type=DurationOption(), help="Only those of this time until now, such as 2h.")
@click.option(
    "--limit", type=click.IntRange(0, 10**9), default=100, show_default=True, help="Only the latest lines; 0 for all."
)
@options.json_option
def slots(
    *,
    names: tuple[str, ...],
    state: Path,
    database: str,
    locations: tuple[str, ...],
    states: tuple[str, ...],
    since_s: float | None,
    limit: int,
    as_json: bool,
) -> int:
    """List scheduled runs, and why any were skipped.

    A slot is one scheduled run of a journey or probe at a location. It is skipped as `overlap` if the previous run
    had not ended, as `maintenance` in a maintenance window, as `missed` if no browser, runner or database was
    available in its interval, and as `interrupted` if its runner stopped during the run. It is not repeated.
    Consecutive slots for which no runner was there are one line.

    NAMES are journeys and probes; default: all. Exit code 3 if there are no scheduled runs.
    """
    require_extra("browser", "sqlalchemy", what="a schedule")
    from sightline_synthetics.schedule.database import Storage, parse_url
    from sightline_synthetics.schedule.slot_table import Ledger

    url = parse_url(database, state)
    if url.drivername == "sqlite" and not Path(url.database or "").is_file():
        fix = "use the --state or --database of `sightline journeys serve`"
        raise SightlineError("schedule not found", where=url.database or "", help=fix)
    since = 0.0 if since_s is None else time.time() - since_s
    recorded = []
    with closing(Storage(url)) as storage:
        if storage.check_version():
            recorded = Ledger(storage).list_slots(
                journeys=names, locations=locations, states=states, since=since, limit=limit or None
            )
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope([output.describe_slot(slot) for slot in recorded])), end="")
    elif recorded:
        console.out_lines("\n".join(output.tabulate_slots(recorded)))
        totals = Counter[State]()
        for slot in recorded:
            totals[slot.state] += len(slot.times)
        counts = ", ".join(f"{count} {word}" for word, count in totals.most_common())
        hint = "; --limit 0 shows all" if len(recorded) == limit else ""
        console.note(f"{count_of(totals.total(), 'scheduled run')}: {counts}{hint}")
    else:
        console.note("no scheduled runs")
    return ExitCode.OK if recorded else ExitCode.NOTHING
