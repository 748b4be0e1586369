"""Counts the pages and the messages that the shop's faults cause on the real clock, and judges the named causes.

    python benchmarks/on_call.py [--healthy 10m] [--jobs N] [--rate 1] [--save DIR] [NAME]...

Each drill gets a shop, and two processes `sightline investigate --watch`, one for each source. The pages are those
that the backend sent. Without names, it runs the drills that page within 15 minutes, `two-faults` and `no-fault`.
It exits with 1 if a run was not completed.
"""

import fcntl
import json
import multiprocessing
import os
import shutil
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor, as_completed
from contextlib import ExitStack, redirect_stderr
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.option_types import DurationOption
from sightline_core.outputs.tables import format_table
from sightline_datadog.evaluate.states import State
from sightline_demo.context import RunContext, command
from sightline_demo.interrupt import Interrupt
from sightline_demo.supervisor import ProcessSpec
from sightline_drills.actions import ActionRunner
from sightline_drills.shop.launcher import direct_to_shop, open_shop
from sightline_drills.shop.options import SHOP_DRILLS, ShopOptions
from sightline_drills.spec import Action, read_drills
from sightline_local.backend import Backend
from sightline_local.store import writer

SOURCES = ("local", "datadog")
DEFAULT_NAMES = (
    "two-faults", "redis-down", "stopped-consumer", "bad-version", "no-fault", "failing-payments",
    "locked-database", "dead-payments", "hanging-cart", "dead-storefront", "wrong-answer",
)  # fmt: skip
"""The longest first, so that the last runs end together."""
MAX_MESSAGE_DELAY_S = 480
"""A watcher that is silent for so long after the first page is no longer waited for."""
FAILING_SHARE = 0.4
"""Of the payments in `two-faults`. The others become orders that are not shipped, and both page at about one time."""
WRITE_EVERY_S = 2.0
"""Writing four times a second, as the backend does for its console, takes a third of a shop's CPU time."""
POLL_S = 2.0
MAX_EVENTS = 10_000


@dataclass(frozen=True)
class Fault:
    """The actions that start it, and the services that a message should name."""

    name: str
    start: tuple[Action, ...]
    services: tuple[str, ...]


@dataclass(frozen=True)
class Settings:
    """The options of the command."""

    healthy_s: float
    after_s: float
    give_up_s: float
    rate: float
    folder: Path


@dataclass(frozen=True)
class Page:
    """A notification of a paging monitor, at a Unix time. `slo` is empty unless it is about a burn rate."""

    at: float
    monitor: str
    slo: str


def list_faults() -> dict[str, Fault]:
    """Return the faults of the shop's drills, and `two-faults`."""
    spec, _ = read_drills(SHOP_DRILLS.read_text(), str(SHOP_DRILLS))
    faults = {
        drill.name: Fault(drill.name, drill.start_actions, (drill.service,) if drill.service else ())
        for drill in spec.value.drills
    }
    (failing,) = faults["failing-payments"].start
    partly = replace(failing, request=replace(failing.request, json={"ratio": FAILING_SHARE}))
    faults["two-faults"] = Fault("two-faults", (partly, *faults["stopped-consumer"].start), ("payments", "fulfilment"))
    return faults


def list_pages(backend: Backend) -> list[Page]:
    """Return the pages so far, the first one first."""
    monitors = {str(monitor["id"]): monitor for monitor in backend.objects.all("monitor")}
    pages = []
    for event in reversed(backend.group_states.events(MAX_EVENTS)):
        monitor = monitors.get(event["monitor_id"])
        if monitor is None or event["state"] not in {State.ALERT, State.NO_DATA}:
            continue
        tags = dict(tag.partition(":")[::2] for tag in monitor["tags"])
        if tags.get("severity") == "page" and "part" not in tags:
            slo = tags["slo"] if "burns its budget" in monitor["name"] else ""
            pages.append(Page(event["at"] / 1000, monitor["name"], slo))
    return pages


def start_watcher(context: RunContext, source: str) -> None:
    """Start a watcher, whose messages and errors go to one file."""
    state = context.folder / f"watch-{source}-state"
    argv = command("investigate", "--watch", "--json", "--source", source, "--state", str(state))
    environ = {**context.env, "DD_HOST": context.ports.url("api")}
    context.supervisor.start(ProcessSpec(f"watcher {source}", argv, environ, context.folder / f"watch-{source}.out"))


def read_messages(folder: Path, source: str) -> list[dict[str, Any]]:
    """Return the whole messages of a watcher so far."""
    lines = (folder / f"watch-{source}.out").read_text().split("\n")[:-1]
    return [json.loads(line) for line in lines if line.startswith("{")]


def watch(context: RunContext, backend: Backend, fault: Fault, settings: Settings, result: dict[str, Any]) -> None:
    """Keep the shop healthy, start the fault, and add pages and messages to `result` until the run is over."""
    messages = result["messages"]
    # Kept to the end, since it holds the lock of `locked-database`.
    actions = direct_to_shop(ActionRunner(context.folder, {}, os.environ), context)
    started = None
    fault_at = time.time() + settings.healthy_s
    end = float("inf")
    while time.time() < end:
        context.interrupt.pause(POLL_S)
        context.supervisor.require_alive()
        if backend.runs.failed:
            raise SightlineError("the evaluation of monitors has failed", why=backend.runs.last_error)
        result["pages"] = list(map(asdict, list_pages(backend)))
        for source, known in messages.items():
            # A message's own time may be that of the poll, before the investigation.
            known += [{**new, "seen_at": time.time()} for new in read_messages(context.folder, source)[len(known) :]]
        if started is None and time.time() >= fault_at:
            started = result["started_at"] = time.time()
            for action in fault.start:
                actions.run(action, context.interrupt)
        if started is not None:
            end = find_end(result, settings)


def find_end(result: dict[str, Any], settings: Settings) -> float:
    """Return the Unix time at which the run is over, as far as is known."""
    pages = [page["at"] for page in result["pages"] if page["at"] >= result["started_at"]]
    if not pages:
        return result["started_at"] + settings.give_up_s
    needed = max(len(result["services"]), 1)
    openings = [list_openings(result, source) for source in SOURCES]
    if any(len(found) < needed for found in openings):
        return pages[0] + MAX_MESSAGE_DELAY_S
    return max(found[needed - 1]["seen_at"] for found in openings) + settings.after_s


def list_openings(result: dict[str, Any], source: str) -> list[dict[str, Any]]:
    """Return a source's opening messages."""
    return [message for message in result["messages"][source] if message["kind"] == "opened"]


def run(fault: Fault, settings: Settings, lock_file: Path) -> dict[str, Any]:
    """Run one fault in this process, and return what happened until its end or its first error."""
    writer.INTERVAL_S = WRITE_EVERY_S
    result = {"name": fault.name, "services": fault.services, "started_at": None, "pages": [], "error": ""}
    result["messages"] = {source: [] for source in SOURCES}
    options = ShopOptions(settings.folder, "ddtrace", warm_up_s=0, simulate_after_s=0, seed=1, rate=settings.rate)
    interrupt = Interrupt()
    interrupt.install()
    try:
        with ExitStack() as cleanup:
            log = cleanup.enter_context((settings.folder / f"{fault.name}.log").open("w"))
            cleanup.enter_context(redirect_stderr(log))
            # One at a time: a start needs a whole core, and measures the latency of the healthy day.
            with lock_file.open("w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                context, backend = cleanup.enter_context(open_shop(fault.name, options, Console.detect(), interrupt))
            for source in SOURCES:
                start_watcher(context, source)
            # The shop is thrown away with its fault, so that no recovery blurs the saved data.
            watch(context, backend, fault, settings, result)
    except SightlineError as error:
        result["error"] = ": ".join(filter(None, (error.message, error.why)))
    except Exception as error:  # noqa: BLE001 - the other runs go on
        result["error"] = repr(error)
    (settings.folder / f"{fault.name}.json").write_text(json.dumps(result, indent=1))
    return result


def run_apart(fault: Fault, settings: Settings, lock_file: Path) -> dict[str, Any]:
    """Run a fault in a pool of its own, because the death of one process ends its whole pool."""
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        return pool.submit(run, fault, settings, lock_file).result()


def name_cause(message: dict[str, Any]) -> str:
    """Return the service that a message names."""
    return message["cause"]["service"] if message["cause"] else "unknown"


def format_row(result: dict[str, Any]) -> tuple[str, ...]:
    """Return the cells of a run. Pages and messages from before the fault count too, and are noted."""
    started = result["started_at"] or float("inf")
    pages = result["pages"]
    first = min((page["at"] for page in pages if page["at"] >= started), default=None)
    per_slo = Counter(page["slo"] for page in pages if page["slo"])
    row = [result["name"], str(max(per_slo.values(), default=0)), str(len(pages))]
    row.append(f"{first - started:.0f} s" if first else "-")
    notes = []
    if early := sum(page["at"] < started for page in pages):
        notes.append(f"{early} pages before the fault")
    for source in SOURCES:
        openings = list_openings(result, source)
        named = list(map(name_cause, openings))
        expected = sorted(result["services"])
        right = sorted(named[: len(expected) or None]) == expected
        delay = f"{openings[0]['seen_at'] - first:.0f} s" if openings and first else "-"
        row += [str(len(openings)), delay, ", ".join(named) or "-", "yes" if right and result["started_at"] else "NO"]
        changes = [name_cause(message) for message in result["messages"][source] if message["kind"] == "changed"]
        if changes:
            notes.append(f"{source} changed to {', '.join(changes)}")
    if result["error"]:
        notes.append(f"NOT COMPLETED: {' '.join(result['error'].split())[:300]}")
    return (*row, "; ".join(notes))


def print_table(results: Sequence[dict[str, Any]]) -> None:
    """Print a row for each run."""
    header = ["DRILL", "PER SLO", "PAGES", "FIRST PAGE"]
    for source in SOURCES:
        header += [f"{source.upper()}: OPENED", "AFTER", "NAMES", "RIGHT"]
    print("\n".join(format_table([(*header, "NOTES"), *map(format_row, results)])), end="\n\n", flush=True)


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice(sorted(list_faults())), metavar="[NAME]...")
@click.option("--healthy", "healthy_s", default="10m", type=DurationOption(), help="Time before the fault.")
@click.option("--after", "after_s", default="3m", type=DurationOption(), help="Time after the opening messages.")
@click.option("--give-up", "give_up_s", default="15m", type=DurationOption(), help="Longest wait for a page.")
@click.option("--rate", default=1.0, type=click.FloatRange(0.1), help="Visits per second; the drills have 1.")
@click.option("--jobs", default=1, type=click.IntRange(1), help="Shops at once.")
@click.option("--save", type=click.Path(path_type=Path, file_okay=False), help="Keep messages, logs and backends.")
def main(names: Sequence[str], jobs: int, save: Path | None, **values: float) -> None:
    """Print each result when it is known, and then all."""
    faults = list_faults()
    names = list(dict.fromkeys(names or DEFAULT_NAMES))
    if used := [name for name in names if save and (save / f"{name}.log").exists()]:
        raise click.UsageError(f"--save already has a run of {', '.join(used)}; use another directory")
    temporary = Path(tempfile.mkdtemp(prefix="sightline-on-call-"))
    settings = Settings(**values, folder=(save or temporary).absolute())
    settings.folder.mkdir(parents=True, exist_ok=True)
    results = {}
    with ThreadPoolExecutor(jobs) as threads:
        runs = {threads.submit(run_apart, faults[name], settings, temporary / "start.lock"): name for name in names}
        try:
            for done in as_completed(runs):
                if error := done.exception():
                    print(f"{runs[done]}: NOT COMPLETED: {error!r}\n", flush=True)
                else:
                    results[runs[done]] = done.result()
                    print_table([done.result()])
        finally:
            threads.shutdown(cancel_futures=True)
            shutil.rmtree(temporary)
    if len(runs) > 1:
        print_table([results[name] for name in runs.values() if name in results])
    sys.exit(len(results) < len(runs) or any(result["error"] for result in results.values()))


if __name__ == "__main__":
    main()
