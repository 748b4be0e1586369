"""Judge 24 releases with `sightline canary`, as real processes under a real Prometheus.

README.md gives each release's source and model. Linux only.
"""

import argparse
import asyncio
import contextlib
import ctypes
import itertools
import json
import signal
import socket
import sys
import tempfile
import time
from collections.abc import AsyncIterator, Coroutine
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

import pod
import releases
from pod import HOST
from releases import KINDS, RANDOM, Replica

ROOT = Path(__file__).resolve().parents[2]
PROMETHEUS_PORT = 23000
FIRST_POD_PORT = PROMETHEUS_PORT + 10
PORTS_PER_RELEASE = 4
STABLE_VERSION = "1.4.0"
CANARY_VERSION = "1.5.0"
PROBE_SECONDS = 5
FAILURE_THRESHOLD = 3
DRAIN_SECONDS = 5
TRIAL_SECONDS = 105
PR_SET_PDEATHSIG = 1
VERDICTS = {0: "no worse", 1: "worse", 2: "error", 3: "too little data", None: "timed out"}
PROJECT = """version: sightline/project/v1
name: %s
prometheus: {url: 'http://%s:%d'}
environments: {prod: {}}
slos: {path: slos, backend: prometheus}
"""
SLOS = """version: sightline/v1
service: %s
slos:
  - {name: availability, objective: 99.5, sli: {otel: {}}}
  - {name: latency, objective: 99, sli: {otel: {measure: latency, within: 250ms}}}
"""
SCRAPE = """global: {scrape_interval: 15s}
scrape_configs:
  - job_name: pods
    file_sd_configs: [{files: ['targets/*.json'], refresh_interval: 5s}]
"""

Row = dict[str, str | int]


class Pace(NamedTuple):
    """The seconds from one service's start to the next and to its own rollout, and the speed of its clock."""

    gap: float
    baseline: float
    speed: float


FULL_PACE = Pace(gap=2.5, baseline=225, speed=1)
TRIAL_PACE = Pace(gap=1, baseline=15, speed=8)


@dataclass
class Background:
    """The tasks that run until they are cancelled together."""

    group: asyncio.TaskGroup
    tasks: set[asyncio.Task[object]] = field(default_factory=set)

    def spawn(self, coroutine: Coroutine[object, object, object]) -> None:
        """Start a task, and keep it until it ends."""
        task = self.group.create_task(coroutine)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    def cancel(self) -> None:
        """Cancel the tasks that still run."""
        for task in self.tasks:
            task.cancel()


async def call(port: int, route: str, patience: float = 40) -> int:
    """Send one request. Return its status, or 0 without an answer."""
    method = "POST" if route == releases.ORDER else "GET"
    path = route.format(id=RANDOM.randrange(999))
    try:
        async with asyncio.timeout(patience):
            reader, writer = await asyncio.open_connection(HOST, port)
            with contextlib.closing(writer):
                writer.write(f"{method} {path} HTTP/1.0\r\nHost: {HOST}\r\n\r\n".encode())
                return int((await reader.read())[9:12] or 0)
    except OSError:
        return 0


async def passes_probe(port: int, route: str) -> bool:
    return await call(port, route, patience=1) == 200


async def sleep_until(moment: float) -> None:
    await asyncio.sleep(moment - time.time())


@contextlib.asynccontextmanager
async def process(
    command: list[str | Path], output: Path, errors: Path | None = None, folder: Path | None = None
) -> AsyncIterator[asyncio.subprocess.Process]:
    """Run a child until the block ends. The kernel ends it if this script is killed."""
    prctl = ctypes.CDLL(None).prctl
    with output.open("ab") as stdout, (errors or output).open("ab") as stderr:
        child = await asyncio.create_subprocess_exec(
            *command,
            stdout=stdout,
            stderr=stderr,
            cwd=folder,
            preexec_fn=lambda: prctl(PR_SET_PDEATHSIG, signal.SIGKILL),
        )
    try:
        yield child
    finally:
        with contextlib.suppress(ProcessLookupError):
            child.terminate()
        await child.wait()


async def exit_code_within(child: asyncio.subprocess.Process, seconds: float) -> int | None:
    try:
        return await asyncio.wait_for(child.wait(), seconds)
    except TimeoutError:
        return None


@dataclass
class Service:
    """The service of one release: its pods, their kubelet, its users and its judge.

    `ready` holds the ports of the ready pods, and whether each is a canary.
    """

    name: str
    first_port: int
    begin: float
    rollout: float
    speed: float
    save: Path
    ready: dict[int, bool] = field(default_factory=dict)

    @property
    def folder(self) -> Path:
        """The folder of its project and logs."""
        return self.save / self.name

    def start(self, background: Background) -> None:
        """Write the project, and start the pods and the users."""
        self._write_project()
        for number, replica in enumerate(releases.replicas(self.name)):
            background.spawn(self._run_pod(number, replica))
        background.spawn(self._send_load(background))

    async def judge(self) -> Row:
        """Run `sightline canary` from the rollout on, and return its verdict."""
        await sleep_until(self.rollout)
        command = [ROOT / ".venv/bin/sightline", "canary", "--service", self.name, "--version", CANARY_VERSION]
        command += ["--since", str(int(self.rollout)), "--wait", "15m", "--json"]
        output = self.folder / "stdout.json"
        errors = self.folder / "stderr.txt"
        async with process(command, output, errors, self.folder) as child:
            code = await exit_code_within(child, 16 * 60)
        return {
            "name": self.name,
            "kind": KINDS[self.name],
            "verdict": VERDICTS.get(code, f"exit {code}"),
            "minutes": f"{(time.time() - self.rollout) / 60:.1f}",
            "summary": read_summary(output, errors),
            "since": int(self.rollout),
        }

    def _write_project(self) -> None:
        (self.folder / "slos").mkdir(parents=True)
        (self.folder / "sightline.yaml").write_text(PROJECT % (self.name, HOST, PROMETHEUS_PORT))
        (self.folder / "slos/a.yaml").write_text(SLOS % self.name)

    def _since_rollout(self) -> float:
        return (time.time() - self.rollout) * self.speed

    async def _run_pod(self, number: int, replica: Replica) -> None:
        port = self.first_port + number
        await sleep_until(self.rollout + replica.start / self.speed if replica.canary else self.begin)
        target = self._publish_target(port, replica)
        await self._keep_running(port, replica, self.folder / f"pod-{number}.log")
        target.unlink()

    def _publish_target(self, port: int, replica: Replica) -> Path:
        """Have Prometheus scrape a pod for as long as the returned file exists."""
        target = self.save / f"targets/{port}.json"
        labels = {"job": self.name, "service_version": CANARY_VERSION if replica.canary else STABLE_VERSION}
        draft = target.with_suffix(".tmp")
        draft.write_text(json.dumps([{"targets": [f"{HOST}:{port}"], "labels": labels}]))
        draft.rename(target)
        return target

    async def _keep_running(self, port: int, replica: Replica, log: Path) -> None:
        """Restart a pod's process, with a growing backoff, until the pod is scaled away."""
        settings = pod.Settings(self.name, replica.canary, port, self.rollout, self.speed)
        backoff = 10
        while True:
            async with process([sys.executable, pod.__file__, json.dumps(settings)], log) as child:
                await self._probe(child, port, replica)
                self.ready.pop(port, None)
                if self._since_rollout() >= replica.end:
                    await asyncio.sleep(DRAIN_SECONDS)
                    return
            await asyncio.sleep(backoff / self.speed)
            backoff = min(backoff * 2, 300)

    async def _probe(self, child: asyncio.subprocess.Process, port: int, replica: Replica) -> None:
        """Return when the pod has exited, has failed three liveness probes, or is scaled away."""
        readiness_failures = 0
        liveness_failures = 0
        liveness_due = itertools.cycle((False, True))
        while liveness_failures < FAILURE_THRESHOLD and self._since_rollout() < replica.end:
            if await exit_code_within(child, PROBE_SECONDS) is not None:
                return
            readiness_failures = 0 if await passes_probe(port, releases.READINESS) else readiness_failures + 1
            if readiness_failures == 0:
                self.ready[port] = replica.canary
            elif readiness_failures >= FAILURE_THRESHOLD:
                self.ready.pop(port, None)
            if next(liveness_due):
                liveness_failures = 0 if await passes_probe(port, releases.LIVENESS) else liveness_failures + 1

    async def _send_load(self, background: Background) -> None:
        while True:
            since_rollout = self._since_rollout()
            await asyncio.sleep(RANDOM.expovariate(releases.requests_per_minute(self.name, since_rollout) / 60))
            if port := self._choose_port(releases.canary_weight(self.name, since_rollout)):
                background.spawn(call(port, releases.choose_route(self.name, canary=self.ready[port])))

    def _choose_port(self, canary_weight: float) -> int | None:
        """Draw a version and choose a ready pod of it, or of the other version if it has none."""
        to_canary = releases.chance(canary_weight)
        ports = [port for port, canary in self.ready.items() if canary == to_canary] or list(self.ready)
        return RANDOM.choice(ports) if ports else None


def read_summary(output: Path, errors: Path) -> str:
    """Return the judge's summary in one line, or else the start of what it printed."""
    try:
        summary = json.loads(output.read_text())["data"]["summary"]
    except ValueError, KeyError, TypeError:
        summary = (output.read_text() or errors.read_text())[:200]
    return " ".join(str(summary).split())


def require_free_ports(release_count: int) -> None:
    for port in [PROMETHEUS_PORT, *range(FIRST_POD_PORT, FIRST_POD_PORT + PORTS_PER_RELEASE * release_count)]:
        socket.create_server((HOST, port)).close()


def prometheus_command() -> list[str | Path]:
    program = ROOT / ".tools/bin/prometheus"
    return [
        program if program.exists() else program.with_name("prometheus-2"),
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=data",
        f"--web.listen-address={HOST}:{PROMETHEUS_PORT}",
    ]


@contextlib.asynccontextmanager
async def prometheus(save: Path) -> AsyncIterator[None]:
    """Keep a ready Prometheus until the block ends."""
    (save / "targets").mkdir(parents=True)
    (save / "prometheus.yml").write_text(SCRAPE)
    log = save / "prometheus.log"
    async with process(prometheus_command(), log, folder=save) as server:
        deadline = time.time() + 30
        while not await passes_probe(PROMETHEUS_PORT, "/-/ready"):
            if server.returncode is not None or time.time() > deadline:
                raise RuntimeError(f"Prometheus is not ready: see {log}")
            await asyncio.sleep(0.3)
        yield


def schedule(names: list[str], save: Path, pace: Pace) -> list[Service]:
    now = time.time()
    services = []
    for index, name in enumerate(names):
        first_port = FIRST_POD_PORT + PORTS_PER_RELEASE * index
        begin = now + index * pace.gap
        services.append(Service(name, first_port, begin, begin + pace.baseline, pace.speed, save))
    return services


async def judge_all(services: list[Service], group: asyncio.TaskGroup) -> list[Row]:
    judges = [group.create_task(service.judge()) for service in services]
    return [await judge for judge in judges]


async def run(names: list[str], save: Path, *, trial: bool) -> list[Row]:
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    require_free_ports(len(names))
    async with prometheus(save), asyncio.TaskGroup() as group:
        background = Background(group)
        services = schedule(names, save, TRIAL_PACE if trial else FULL_PACE)
        for service in services:
            service.start(background)
        if trial:
            await asyncio.sleep(TRIAL_SECONDS)
        rows = [] if trial else await judge_all(services, group)
        background.cancel()
    return rows


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", metavar="NAME,...", help="run only these releases")
    parser.add_argument("--save", metavar="DIR", type=Path, help="a new folder for the output")
    parser.add_argument("--trial", action="store_true", help="105 s at 8x speed, without the judge")
    return parser


def print_table(rows: list[Row]) -> None:
    header = {key: key for key in ("name", "kind", "verdict", "minutes", "summary")}
    for row in [header, *rows]:
        print("{name:12} {kind:5} {verdict:16} {minutes:>7}  {summary}".format(**row))


def main() -> None:
    parser = argument_parser()
    arguments = parser.parse_args()
    names = list(dict.fromkeys(arguments.only.split(",") if arguments.only else KINDS))
    if unknown := set(names) - set(KINDS):
        parser.error(f"unknown releases: {', '.join(sorted(unknown))}")
    save = (arguments.save or Path(tempfile.mkdtemp(prefix="canary-"))).resolve()
    if save.exists() and any(save.iterdir()):
        parser.error(f"{save} is not empty")
    print(f"Saving to {save}", flush=True)
    rows = asyncio.run(run(names, save, trial=arguments.trial))
    (save / "results.json").write_text(json.dumps(rows, indent=2) + "\n")
    print_table(rows)


if __name__ == "__main__":
    main()
