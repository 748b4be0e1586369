"""The shop as real processes, without the steps of the demo."""

import json
import os
import secrets
import signal
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from sightline_core import orphan_cleanup
from sightline_core.console import Console
from sightline_demo import ports, stack, traffic
from sightline_demo.context import RunContext, command
from sightline_demo.environment import build_environment
from sightline_demo.interrupt import Interrupt
from sightline_demo.json_client import Api
from sightline_demo.options import Mode, Options
from sightline_demo.supervisor import ProcessSpec, RunningProcess, Supervisor
from tests.support.waiting import DEADLINE_S, wait_until

HEALTHY_WITHIN_S = 60.0


@dataclass(frozen=True, slots=True)
class Shop:
    """A running shop."""

    context: RunContext

    @property
    def folder(self) -> Path:
        """Where its data and logs are."""
        return self.context.folder

    def process(self, name: str) -> RunningProcess:
        """Return a part of the shop."""
        return next(each for each in self.context.supervisor.running if each.name == name)

    def fault(self, service: str, name: str, **settings: float) -> None:
        """Switch a fault on."""
        api = Api(self.context.ports.url(service), {"authorization": f"Bearer {self.context.admin_token}"})
        api.send("PUT", f"/admin/faults/{name}", settings)

    def kill_and_restart(self, name: str) -> None:
        """End a service's master and workers with SIGKILL, and start it anew."""
        killed = self.process(name)
        orphan_cleanup.signal_groups({killed.process.pid}, signal.SIGKILL)
        self.context.supervisor.stop(killed)
        self.context.supervisor.start(killed.spec)
        self.context.supervisor.wait_healthy(HEALTHY_WITHIN_S)

    def start_load(self, visits: int, *, users: int = 8, seed: int = 1, run_id: str = "run") -> RunningProcess:
        """Let customers make so many visits, as fast as the shop bears; cards are declined now and then."""
        return self.context.supervisor.start(
            ProcessSpec(
                "load",
                command(
                    "load", "run", "--target", self.context.ports.url("storefront"), "--users", str(users),
                    "--rate", "0", "--visits", str(visits), "--seed", str(seed), "--run-id", run_id,
                    "--ledger", str(traffic.ledger(self.context)), "--max-fail-ratio", "1", "--max-p95", "60000",
                    "--as", "customer", "--json",
                ),
                self.context.env,
                self.folder / "logs" / "load.out",
            )
        )  # fmt: skip

    def wait_for(self, running: RunningProcess, timeout: float = DEADLINE_S) -> int:
        """Wait until a process ends by itself; return its exit status."""
        wait_until(
            lambda: running.process.poll() is not None,
            lambda: f"the end of {running.name}:\n{running.tail()}",
            deadline_s=timeout,
        )
        return self.context.supervisor.stop(running)

    def stop_services(self) -> None:
        """End the services politely: they send what they hold."""
        for name in reversed(stack.SERVICES):
            self.context.supervisor.stop(self.process(name))

    def stop_backend(self) -> None:
        """Let the backend read the last log lines and end it; its store can then be opened."""
        counted = -1
        while (now := self._stored()) != counted:
            counted = now
            time.sleep(2.0)
        self.context.supervisor.stop(self.process(stack.BACKEND))

    def _stored(self) -> int:
        protocols = self.context.query_backend("/counters")["protocols"]
        return sum(int(protocol["stored"]) for protocol in protocols.values())


@contextmanager
def shop(folder: Path, telemetry: Mode, **changes: Any) -> Iterator[Shop]:
    """Start the backend, the broker and six services on free ports; end all of it, however the block ends."""
    run_id = secrets.token_hex(8)
    interrupt = Interrupt()
    options = Options(
        telemetry=telemetry, fault=False, at_least_s=0, stay=False, free_ports=True, seed=1, rate=0, folder=folder
    )
    with Supervisor(run_id, interrupt) as supervisor:
        context = RunContext(
            options=replace(options, **changes),
            console=Console.detect(),
            supervisor=supervisor,
            interrupt=interrupt,
            ports=ports.choose(free=True),
            env=build_environment(os.environ, run_id),
            admin_token=secrets.token_urlsafe(24),
            traffic_key=secrets.token_urlsafe(24),
            clock=time.monotonic,
            wall=time.time,
        )
        for spec in stack.specs(context):
            supervisor.start(spec)
        supervisor.wait_healthy(HEALTHY_WITHIN_S)
        yield Shop(context)


def log_lines(folder: Path) -> Iterator[Mapping[str, Any]]:
    """Return every line that the services wrote, as their files hold them."""
    for file in sorted((folder / "logs").glob("*.jsonl")):
        with file.open(encoding="utf-8") as lines:
            for line in lines:
                yield json.loads(line)
