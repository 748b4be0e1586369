"""Counts the pages that the shop's faults cause with the specs of `sightline init --discover`.

    python benchmarks/discovered_pages.py [--jobs N] [--save DIR] [NAME]...

Each fault gets a shop, to which the project is pushed twice: as it was written, and with a page for every service.
After the fault's first minutes, its rates go on for half an hour on the simulated clock.
`investigate.py --drills` reads the saved folders. The exit code is 1 if a fault pages only when every service does.
"""

import fcntl
import json
import multiprocessing
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor, wait
from contextlib import ExitStack, closing, redirect_stderr
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import click
from on_call import WRITE_EVERY_S, Fault, list_faults

from sightline_core.console import Console
from sightline_core.outputs.tables import format_table
from sightline_demo.context import RunContext, command
from sightline_demo.interrupt import Interrupt
from sightline_drills.actions import ActionRunner
from sightline_drills.shop.launcher import direct_to_shop, open_shop
from sightline_drills.shop.options import ShopOptions
from sightline_drills.shop.simulation import ShopSource
from sightline_drills.spec import Action
from sightline_local.config.database import Database
from sightline_local.store import writer

HEALTHY_S = 90
REAL_S = 150
RATE = 0.5
WATCHED_S = 1800
SWITCHES = (
    "failing-payments", "slow-payments", "slow-query", "n-plus-one", "stopped-consumer", "dropped-messages",
    "bad-version", "wrong-answer",
)  # fmt: skip
KILLED = ("storefront", "catalog", "cart", "orders", "payments")
FAULTS = {name: fault for name, fault in list_faults().items() if name in {*SWITCHES, "locked-database", "redis-down"}}
FAULTS |= {f"dead-{name}": Fault(f"dead-{name}", (Action(shop=f"kill {name}"),), (name,)) for name in KILLED}
PROJECTS = ("every", "discovered")


def push_projects(context: RunContext) -> None:
    """Discover the shop, and push it under both names."""
    environ = {key: value for key, value in os.environ.items() if not key.startswith("DD_")}
    environ["DD_HOST"] = context.ports.url("api")
    every, discovered = (context.folder / name for name in PROJECTS)
    discovered.mkdir()
    sightline = partial(subprocess.run, env=environ, check=True, stdout=sys.stderr, stderr=sys.stderr)
    sightline(command("init", "--discover", "--combine", "--notify=@team", "--name=discovered"), cwd=discovered)
    shutil.copytree(discovered, every)
    for file in every.rglob("*.yaml"):
        file.write_text(file.read_text().replace("disable: true", "disable: false").replace("discovered", "every"))
    for folder in (every, discovered):
        sightline(command("push", "--yes"), cwd=folder)


def run(name: str, folder: Path) -> dict[str, dict[str, float]]:
    """Return for each project the SLOs that paged, with the seconds since the fault."""
    writer.INTERVAL_S = WRITE_EVERY_S
    fault = FAULTS[name]
    interrupt = Interrupt()
    interrupt.install()
    options = ShopOptions(folder, "ddtrace", warm_up_s=0, simulate_after_s=REAL_S, seed=1, rate=RATE)
    pages: dict[str, dict[str, float]] = {project: {} for project in PROJECTS}
    with ExitStack() as cleanup:
        cleanup.enter_context(redirect_stderr(cleanup.enter_context((folder / f"{name}.log").open("w"))))
        # Shops that start together can choose the same ports.
        with (folder / "start.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            context, backend = cleanup.enter_context(open_shop(name, options, Console.detect(), interrupt))
        interrupt.pause(HEALTHY_S)
        push_projects(context)
        watched = {}
        for monitor in backend.objects.all("monitor"):
            tags = dict(tag.partition(":")[::2] for tag in monitor["tags"])
            project = re.sub("-.*", "", tags["sightline_project"])
            if project not in pages or tags.get("severity") != "page":
                backend.objects.delete("monitor", str(monitor["id"]))  # simulating them would take minutes
            elif "part" not in tags:
                watched[monitor["id"]] = project, tags["slo"]
        scratch = cleanup.enter_context(closing(Database(context.folder / "simulation.sqlite")))
        source = ShopSource(context, backend, scratch, REAL_S)
        actions = direct_to_shop(ActionRunner(context.folder, {}, os.environ), context)
        times = {"started_at": datetime.now(UTC).isoformat()}
        source.reset_clock()
        for action in fault.start:
            actions.run(action, interrupt)
        while source.elapsed_s() < WATCHED_S:
            if not source.simulated:
                times["stopped_at"] = datetime.now(UTC).isoformat()
            source.wait(WATCHED_S)
            for monitor_id, (project, slo) in watched.items():
                groups = source.read(monitor_id)["state"]["groups"].values()
                if any(group["status"] == "Alert" for group in groups):
                    pages[project].setdefault(slo, source.elapsed_s())
    drill = {"name": name, "service": fault.services[0], "pages": pages, **times}
    (context.folder / "drill.json").write_text(json.dumps({"data": drill}))
    return pages


def describe(pages: dict[str, float]) -> str:
    """Return the number of pages, and each with its minute."""
    return f"{len(pages)}: " + ", ".join(f"{slo} ({seconds / 60:.0f}m)" for slo, seconds in pages.items())


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice(sorted(FAULTS)), metavar="[NAME]...")
@click.option("--jobs", default=1, type=click.IntRange(1), help="Shops at once.")
@click.option("--save", type=click.Path(path_type=Path, file_okay=False), help="Keep the projects, logs and backends.")
def main(names: tuple[str, ...], jobs: int, save: Path | None) -> None:
    """Print the pages of each fault."""
    names = names or tuple(FAULTS)
    with (
        tempfile.TemporaryDirectory() as temporary,
        ProcessPoolExecutor(jobs, multiprocessing.get_context("spawn"), max_tasks_per_child=1) as pool,
    ):
        folder = (save or Path(temporary)).absolute()
        folder.mkdir(parents=True, exist_ok=True)
        runs = [pool.submit(run, name, folder) for name in names]
        wait(runs)  # one that fails must not cancel the others
    results = [done.result() for done in runs]
    rows = [(name, *map(describe, pages.values())) for name, pages in zip(names, results, strict=True)]
    print("\n".join(format_table([("FAULT", "EVERY SERVICE PAGES", "AS DISCOVERED"), *rows])))
    sys.exit(any(pages["every"] and not pages["discovered"] for pages in results))


if __name__ == "__main__":
    main()
