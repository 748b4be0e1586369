"""Prints the pages that each of the demo's switches causes with the shop's own specs.

    python benchmarks/demo_pages.py [NAME]...

One real shop runs, and gets the same visits with each switch. On a simulated clock, their telemetry is repeated for six
hours, which is the longest window of a page, after six healthy ones.
The exit code is 1 unless each switch causes exactly one page.
"""

import sys
import tempfile
from contextlib import closing
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.outputs.tables import format_table
from sightline_datadog.evaluate.states import State
from sightline_datadog.monitor_groups import is_paging
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_demo.context import RunContext
from sightline_demo.interrupt import Interrupt
from sightline_demo.playground.faults import FAULTS
from sightline_demo.playground.switches import Shop
from sightline_drills.shop.launcher import USERS, open_shop
from sightline_drills.shop.metric_backfill import measure
from sightline_drills.shop.options import ShopOptions
from sightline_drills.shop.simulation import EXPORT_DELAY_S
from sightline_local.backend import Backend
from sightline_local.config.database import Database
from sightline_local.simulation.monitors import Simulation
from sightline_local.simulation.sample import Sample
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store.metric_buffer import SLICE_S, floor_to_slice

VISITS = 40
"""Of a sample. The simulated shop has one visit a second, like the demo."""
HOUR_S = 3600
FAULT_AT = 1_800_000_000
"""Any Unix time will do for the simulated clock."""
LOOKS_S = (*range(0, HOUR_S, 60), *range(HOUR_S, 6 * HOUR_S + 1, 1800))
"""After the fault's start. Under steady rates no page ends by itself, so rare looks miss none."""
SWITCHES = {fault.name: fault for fault in FAULTS}


def measure_visits(context: RunContext, backend: Backend) -> Sample:
    """Return the telemetry of `VISITS` whole visits. A cut through steady traffic would count orders as not shipped."""
    # What a switch has held back, such as shipments, must not count for the next one.
    start = floor_to_slice(context.wall() + EXPORT_DELAY_S) + SLICE_S
    context.interrupt.pause(start - context.wall())
    ledger = context.folder / f"visits-{start}.jsonl"
    done = context.sightline(
        "load", "run", "--target", context.ports.url("storefront"), "--users", str(USERS), "--rate", "1",
        "--visits", str(VISITS), "--seed", "1", "--max-fail-ratio", "1", "--max-p95", "60000", "--as", "customer",
        "--ledger", str(ledger),
        timeout=5 * VISITS,
    )  # fmt: skip
    if done.code:
        raise click.ClickException(f"the visits have failed: {done.stdout}{done.stderr}")
    context.interrupt.pause(EXPORT_DELAY_S)
    context.supervisor.require_alive()
    backend.store.flush()
    return measure(backend.store, start, int(context.wall()) + 1)


def simulate_pages(backend: Backend, healthy: Sample, broken: Sample) -> dict[str, int]:
    """Return the name of each alert that pages, with the seconds since the rates changed. This deletes the tickets."""
    for monitor in backend.objects.all("monitor"):
        if "severity:ticket" in monitor["tags"]:
            backend.objects.delete("monitor", str(monitor["id"]))  # simulating them would take most of the time
    monitors = backend.objects.all("monitor")
    paging = [monitor for monitor in monitors if is_paging(monitor) and not ParsedMonitor(monitor).is_part]
    phases = [Phase(healthy, 1 / VISITS, FAULT_AT - 6 * HOUR_S, FAULT_AT), Phase(broken, 1 / VISITS, FAULT_AT)]
    pages: dict[str, int] = {}
    with (
        tempfile.TemporaryDirectory() as folder,
        closing(Database(Path(folder, "simulation.sqlite"))) as scratch,
        closing(Timeline(backend.store, phases)) as timeline,
    ):
        simulation = Simulation(timeline, backend.objects, scratch, FAULT_AT)
        for seconds in LOOKS_S:
            simulation.advance(FAULT_AT + seconds)
            for monitor in paging:
                groups = simulation.states.groups(str(monitor["id"]))
                if any(group.state == State.ALERT for group in groups.values()):
                    pages.setdefault(monitor["name"].partition(":")[0], seconds)
    return pages


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice(list(SWITCHES)), metavar="[NAME]...")
def main(names: tuple[str, ...]) -> None:
    """Print a row for each switch."""
    interrupt = Interrupt()
    interrupt.install()
    options = ShopOptions(None, "ddtrace", warm_up_s=0, simulate_after_s=0, seed=1)
    samples = {}
    with open_shop("pages", options, Console.detect(), interrupt) as (context, backend):
        shop = Shop("demo", {fault.service: context.ports.url(fault.service) for fault in FAULTS}, context.admin_token)
        for running in context.supervisor.running:
            if running is context.load:
                context.supervisor.stop(running)
        healthy = measure_visits(context, backend)
        for name in names or SWITCHES:
            context.console.note(f"  measuring {name}")
            shop.switch(SWITCHES[name], on=True)
            samples[name] = measure_visits(context, backend)
            shop.switch(SWITCHES[name], on=False)
        context.supervisor.stop_all()
        results = {name: simulate_pages(backend, healthy, sample) for name, sample in samples.items()}
    rows = [
        (name, str(len(pages)), ", ".join(f"{alert} after {seconds // 60} min" for alert, seconds in pages.items()))
        for name, pages in results.items()
    ]
    print("\n".join(format_table([("SWITCH", "PAGES", "ALERTS"), *rows])))
    sys.exit(any(len(pages) != 1 for pages in results.values()))


if __name__ == "__main__":
    main()
