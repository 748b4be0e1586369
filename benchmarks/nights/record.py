"""Records a night: pretix under steady traffic and twelve faults, with the local backend and the watcher."""

import argparse
import contextlib
import importlib
import json
import signal
import sys
import tempfile
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path
from typing import Any

from faults import Fault, HarmlessChange
from installation import install
from observer import ENVIRONMENT, Observer
from processes import Process, assign_addresses, require_free
from providers import Chat
from system import FIRST_VERSIONS, System, Trigger, list_names
from visitors import PATIENCE_SECONDS, Traffic

WARM_UP_SECONDS = 30
"""Monitors that were created sooner would miss traffic."""


def describe_trigger(trigger: Trigger | None) -> dict[str, Any] | None:
    if trigger is None:
        return None
    undone_at = None
    if trigger.remedy and trigger.is_undone:
        undone_at = trigger.remedy.at
    return asdict(trigger.change) | {"undone_at": undone_at}


class Recording:
    """One night, and what has happened in it so far."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.night = importlib.import_module(options.night)
        members = [member for member in vars(self.night).values() if isinstance(member, Fault)]
        self.faults = sorted(members, key=lambda fault: fault.at)
        self.addresses = assign_addresses(options.port)
        self.observer = Observer(self.addresses, options.folder)
        self.traffic = Traffic(self.addresses["web"], options.rate)
        self.interrupted = threading.Event()
        self.truth: dict[str, Any] = {
            "night": options.night,
            "start": None,
            "end": None,
            "env": ENVIRONMENT,
            "services": list(FIRST_VERSIONS),
            "faults": [],
            "harmless_changes": [],
            "changes": [],
            "problems": [],
        }

    @contextlib.contextmanager
    def noting_problems(self) -> Iterator[None]:
        """Keep an exception in the truth, and go on."""
        try:
            yield
        except Exception:  # noqa: BLE001 - the rest of the night is still worth having
            self.truth["problems"].append(traceback.format_exc())

    def run(self) -> None:
        """Start everything, go through the night, and end everything."""
        installation = install(self.options.installation, self.addresses["database"])
        with contextlib.ExitStack() as stack:
            scratch = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="night-")))
            scratch.chmod(0o755)
            stack.callback(self._stop, self.observer.start_backend())
            stack.enter_context(Chat(self.addresses["chat"], self.options.folder / "messages.jsonl"))
            system = System(stack, installation, self.observer, scratch, self.night.PATCHES)
            self.traffic.try_everything()
            stack.enter_context(self.traffic)
            self.interrupted.wait(WARM_UP_SECONDS)
            self.observer.create_monitors()
            stack.callback(self._stop, self.observer.start_watcher(scratch / "watcher"))
            self.truth["start"] = time.time()
            try:
                if self.options.trial:
                    self._play_trial(system)
                else:
                    self._play_night(system)
                self.interrupted.wait(self.options.tail)
                self.traffic.try_everything()
            finally:
                self.truth["end"] = time.time()
                self.truth["changes"] = [asdict(change) for change in system.changes]

    def save(self) -> None:
        """Write the files, also those of a night that went wrong."""
        folder = self.options.folder
        if self.interrupted.is_set():
            self.truth["problems"].append("The recording was interrupted.")
        with self.noting_problems():
            alerts = {"monitors": self.observer.monitors, "transitions": self.observer.read_transitions()}
            (folder / "alerts.json").write_text(json.dumps(alerts, indent=1))
        self.truth["faults"].sort(key=lambda entry: entry["start"])
        for entry in self.truth["faults"]:
            entry["visits"] = self.traffic.count(entry["start"], entry["end"])
        (folder / "truth.json").write_text(json.dumps(self.truth, indent=1))
        lines = [json.dumps(asdict(visit)) + "\n" for visit in self.traffic.visits]
        (folder / "visits.jsonl").write_text("".join(lines))

    def print_summary(self) -> None:
        """Print what the visitors felt. Faults have only their numbers, which keeps a night blind."""
        entries = self.truth["faults"]
        if self.truth["start"] is None:
            return
        first_start = min((entry["start"] for entry in entries), default=self.truth["end"])
        print(f"baseline: {self.traffic.count(self.truth['start'], first_start - PATIENCE_SECONDS)}")
        for entry in entries:
            print(f"fault {entry['number']}: {entry['visits']}")
        if entries:
            last_end = max(entry["end"] for entry in entries)
            print(f"afterwards: {self.traffic.count(last_end, self.truth['end'])}")

    def _stop(self, process: Process) -> None:
        if not process.stop():
            self.truth["problems"].append(f"A process ended early or had to be killed: see {process.log.name}.")

    def _choose_faults(self) -> list[Fault]:
        if self.options.faults is None:
            return self.faults
        return [self.faults[number - 1] for number in self.options.faults]

    def _play_night(self, system: System) -> None:
        baseline_end = self.truth["start"] + self.options.baseline

        def play_when_due(play: Callable, step: Fault | HarmlessChange) -> None:
            if not self.interrupted.wait(baseline_end + step.at - time.time()):
                play(system, step)

        with ThreadPoolExecutor(len(self.faults) + len(self.night.HARMLESS_CHANGES)) as pool:
            for fault in self._choose_faults():
                pool.submit(play_when_due, self._play_fault, fault)
            for change in self.night.HARMLESS_CHANGES:
                pool.submit(play_when_due, self._make_harmless_change, change)

    def _play_trial(self, system: System) -> None:
        self.interrupted.wait(self.options.baseline)
        for fault in self._choose_faults():
            if not self.interrupted.is_set():
                self._play_fault(system, fault)
                self.traffic.start_one_of_each()
                self.interrupted.wait(self.options.trial)
        if self.options.faults:
            return
        for change in self.night.HARMLESS_CHANGES:
            if not self.interrupted.is_set():
                self._make_harmless_change(system, change)

    def _make_harmless_change(self, system: System, change: HarmlessChange) -> None:
        with self.noting_problems():
            self.truth["harmless_changes"].append(asdict(change.apply(system)))

    def _play_fault(self, system: System, fault: Fault) -> None:
        start = None
        with self.noting_problems(), fault.apply(system) as trigger:
            start = trigger.change.live_at if trigger else time.time()
            if self.options.trial:
                self.traffic.start_one_of_each()
            self.interrupted.wait(self.options.trial or fault.seconds)
        if start is None:
            return
        end = time.time()
        if trigger and trigger.remedy:
            end = trigger.remedy.live_at
        entry = {
            "id": fault.id,
            "number": self.faults.index(fault) + 1,
            "description": fault.description,
            "start": start,
            "end": end,
            "symptom": fault.symptom,
            "services": fault.services,
            "causes": list_names(fault.place, self.addresses),
            "trigger": describe_trigger(trigger),
        }
        self.truth["faults"].append(entry)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("night", choices=sorted(path.stem for path in Path(__file__).parent.glob("*_night.py")))
    parser.add_argument("folder", type=Path, help="a new or empty folder")
    parser.add_argument("--installation", type=Path, required=True, metavar="DIR", help="pretix's install directory")
    parser.add_argument("--port", type=int, default=22000, help="the first of 15 ports (default: %(default)s)")
    parser.add_argument("--rate", type=float, default=1.5, help="visits a second (default: %(default)s)")
    parser.add_argument("--baseline", type=float, default=300, metavar="SECONDS", help="wait before the first fault")
    parser.add_argument("--tail", type=float, default=90, metavar="SECONDS", help="the time after the last fault")
    parser.add_argument("--faults", type=int, nargs="*", choices=range(1, 13), metavar="NUMBER", help="default: all")
    parser.add_argument("--trial", type=float, metavar="SECONDS", help="the length of each fault and each pause")
    options = parser.parse_args()
    options.folder = options.folder.resolve()
    options.installation = options.installation.resolve()
    if options.folder.exists() and any(options.folder.iterdir()):
        parser.error(f"{options.folder} is not empty: name another folder")
    for address in assign_addresses(options.port).values():
        try:
            require_free(address)
        except OSError as error:
            parser.error(f"cannot listen on {address} ({error.strerror}): give another --port")
    return options


def main() -> None:
    recording = Recording(parse_options())
    recording.observer.logs.mkdir(parents=True)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: recording.interrupted.set())
    with recording.noting_problems():
        recording.run()
    recording.save()
    recording.print_summary()
    if recording.truth["problems"]:
        sys.exit("the night went wrong: see `problems` in truth.json")


if __name__ == "__main__":
    main()
