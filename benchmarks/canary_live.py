"""The verdicts of `sightline canary` on ten bad and ten good releases of the shop's services, on the real clock.

    python benchmarks/canary_live.py [--batch N] [--only NAME] [--rate 10] [--seed 1] [--save DIR]

The aim: eight bad releases are called worse and none passes; eight good ones pass and at most one is stopped.
Batches 1 and 2 read the local backend. Batch 3 repeats three of each kind on Prometheus (`make tools`).
A batch takes up to 18 minutes. Its releases run side by side, each in an environment of its own. The stable version
serves for three minutes; then the new one and the command start, and the new one gets a fifth of the requests while
it is ready. The exit code is 1 if the command gave no verdict on a release, but not if the aim is missed.
"""

import argparse
import json
import os
import random
import secrets
import shutil
import socket
import statistics
import sys
import tempfile
import threading
import time
from collections import Counter, deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from http.client import HTTPException
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from sightline_catalog.store import PRODUCTS
from sightline_core.errors import SightlineError
from sightline_demo.context import command, module
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from tests.support.servers import program
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server

SPECS = str(Path(__file__).resolve().parents[1] / "slo/specs/shop")
STABLE, NEW = "1.0.0", "1.1.0"
SHARE, LEAD_S, WAIT_S, START_S, SLOW_S = 0.2, 180, 720, 120, 0.3
STAGGER_S = 8
"""Between releases, so that they do not slow each other by starting their processes at the same moment."""
SEARCHES = ("", "", "", "tea", "tea", "coffee", "roast", "green tea", "mug", "pot", "cup", "steel")
VERDICTS = {0: "no worse", 1: "worse", 3: "too little data"}
TOKEN = secrets.token_hex(16)
INTERRUPT = Interrupt()
BUGGY_APP = """
import importlib, os, random, flask
def create(settings):
    app = importlib.import_module(f"sightline_{settings.name}.app").create(settings)
    chance = random.Random(os.environ["BUG_SEED"])
    @app.before_request
    def fail():
        if not flask.request.path.startswith(("/readyz", "/admin")) and chance.random() < float(os.environ["BUG"]):
            raise RuntimeError("a bug")
    return app
"""
"""The shop has no switch that fails every endpoint of a service, so the fault `bug` runs it through this module."""


@dataclass(frozen=True)
class Fault:
    """A fault switch of the service, or `bug`."""

    name: str
    ratio: float
    delay_ms: int = 0


@dataclass(frozen=True)
class Release:
    """The faults of both versions, and an event: `no-start`, `crash`, `cold-start` or `outage`."""

    name: str
    kind: str
    service: str
    tracer: str
    new: Fault | None = None
    stable: Fault | None = None
    event: str = ""
    shared: bool = False
    """Whether the stable version has the fault of the new one."""


BAD = (
    Release("errors-4", "bad", "catalog", "ddtrace", Fault("bug", 0.04)),
    Release("errors-25", "bad", "payments", "otel", Fault("bug", 0.25)),
    Release("add-errors", "bad", "cart", "otel", Fault("renamed_field", 0.2)),
    Release("pay-errors", "bad", "payments", "ddtrace", Fault("failing_payment", 0.15)),
    Release("all-slow", "bad", "catalog", "ddtrace", Fault("slow_query", 1, 400)),
    Release("some-slow", "bad", "catalog", "otel", Fault("slow_query", 0.35, 600)),
    Release("list-slow", "bad", "catalog", "otel", Fault("n_plus_one", 1, 40)),
    Release("pay-slow", "bad", "payments", "ddtrace", Fault("slow_payment", 0.4, 500)),
    Release("no-start", "bad", "cart", "otel", event="no-start"),
    Release("crash", "bad", "catalog", "ddtrace", event="crash"),
)
GOOD = (
    Release("clean-catalog", "good", "catalog", "otel"),
    Release("clean-cart", "good", "cart", "ddtrace"),
    Release("clean-payments", "good", "payments", "ddtrace"),
    Release("both-fail-rarely", "good", "payments", "otel", Fault("failing_payment", 0.005), shared=True),
    Release("both-fail-often", "good", "catalog", "ddtrace", Fault("bug", 0.02), shared=True),
    Release("both-pay-slowly", "good", "payments", "ddtrace", Fault("slow_payment", 0.05, 500), shared=True),
    Release("both-query-slowly", "good", "catalog", "otel", Fault("slow_query", 0.15, 400), shared=True),
    Release("cold-start", "good", "catalog", "ddtrace", Fault("slow_query", 1, 700), event="cold-start"),
    Release("outage", "good", "cart", "otel", event="outage"),
    Release("better", "good", "payments", "otel", stable=Fault("failing_payment", 0.05)),
)
REPEATED = ("errors-25", "add-errors", "list-slow", "clean-catalog", "both-fail-rarely", "outage")
BATCHES = {
    1: ("local", BAD[::2] + GOOD[::2]),
    2: ("local", BAD[1::2] + GOOD[1::2]),
    3: ("prometheus", tuple(each for each in BAD + GOOD if each.name in REPEATED)),
}


def reserve_port(stack: ExitStack) -> int:
    """Return a free port. A socket that does not listen holds it, so that no client takes it before its server."""
    holder = stack.enter_context(socket.socket())
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return int(holder.getsockname()[1])


def start(stack: ExitStack, name: str, argv: list[str], folder: Path, env: dict[str, str] | None = None) -> Server:
    INTERRUPT.check()
    server = Server(name, argv, folder, env)
    stack.callback(server.close)
    server.start()
    return server


def wait_ready(server: Server, url: str) -> None:
    def is_ready() -> bool:
        INTERRUPT.pause(0.1)
        return ask("GET", url).ok

    server.until(is_ready, START_S)


def start_source(stack: ExitStack, source: str, folder: Path) -> tuple[dict[str, str], list[str]]:
    """Return the variables and the command's options. With Prometheus, the local backend only gets the traces."""
    ports = {name: reserve_port(stack) for name in ("api", "agent", "otlp")}
    serve = command("local", "serve", "--dogstatsd-port=0", "--otlp-grpc-port=0")
    backend = start(stack, "backend", [*serve, *(f"--{name}-port={port}" for name, port in ports.items())], folder)
    api, agent, otlp = (f"http://127.0.0.1:{port}" for port in ports.values())
    wait_ready(backend, f"{api}/healthz")
    backend.until(lambda: "dogstatsd" in backend.tail(), START_S)
    addresses = json.loads(next(line for line in backend.tail().splitlines() if "dogstatsd" in line))
    env = {"DD_HOST": api, "SIGHTLINE_AGENT_URL": agent, "OTEL_EXPORTER_OTLP_ENDPOINT": otlp}
    env["SIGHTLINE_DOGSTATSD"] = f"udp://{addresses['dogstatsd']}"
    if source == "local":
        push = start(stack, "push", command("slo", "push", SPECS, "--project", "shop"), folder, env)
        assert push.ended(START_S) == 0, push.tail()
        return env, []
    promoted = {"promote_resource_attributes": ["service.version", "deployment.environment.name"]}
    (folder / "prometheus.yml").write_text(json.dumps({"otlp": promoted}))
    address = f"127.0.0.1:{reserve_port(stack)}"
    argv = [program.need("prometheus"), f"--web.listen-address={address}", "--web.enable-otlp-receiver"]
    wait_ready(start(stack, "prometheus", argv, folder), f"http://{address}/-/ready")
    env["OTEL_EXPORTER_OTLP_METRICS_ENDPOINT"] = f"http://{address}/api/v1/otlp/v1/metrics"
    # A copy, because the command finds the checkout's project above `--specs`, and then takes no tag for `--env`.
    specs = shutil.copytree(SPECS, folder / "specs")
    return env, ["--prometheus", f"http://{address}", "--specs", str(specs)]


@dataclass
class Load:
    """Sends requests at Poisson times, whether or not earlier ones were answered, to the versions in `urls`."""

    service: str
    rate: float
    chance: random.Random
    urls: dict[str, str] = field(default_factory=dict)
    done: threading.Event = field(default_factory=threading.Event)
    ids: deque[str] = field(default_factory=lambda: deque(maxlen=20))
    lags: list[float] = field(default_factory=list)
    answers: list[tuple[str, str, int, float]] = field(default_factory=list)
    """The version, the path, the status (0 without an answer) and the seconds."""

    def start(self) -> None:
        """Begin to send."""
        self.sender = threading.Thread(target=self._run)
        self.sender.start()

    def stop(self) -> None:
        """Send no more, and wait for the last answers."""
        self.done.set()
        self.sender.join()

    def _run(self) -> None:
        due = time.monotonic()
        with ThreadPoolExecutor(32) as pool:
            while not self.done.wait(max(0, (due := due + self.chance.expovariate(self.rate)) - time.monotonic())):
                urls = self.urls.copy()
                version = NEW if self.chance.random() < SHARE and NEW in urls else STABLE
                pool.submit(self._send, due, version, urls[version], *self._choose())
            pool.shutdown(cancel_futures=True)

    def _choose(self) -> tuple[str, str, object]:
        draw, place, product = self.chance.random(), self.chance.random(), self.chance.choice(PRODUCTS).id
        known = self.ids[int(place * len(self.ids))] if self.ids else ""
        if self.service == "catalog":
            search = SEARCHES[int(place * len(SEARCHES))].replace(" ", "+")
            return "GET", f"/products?q={search}" if draw < 0.35 else f"/products/{product}", None
        if self.service == "payments":
            card = "4000000000009995" if place < 0.05 else "4242424242424242"  # the bank declines the first
            payment = {"key": f"k{self.chance.getrandbits(64):x}", "amount": 990, "currency": "EUR", "card": card}
            return ("GET", f"/payments/{known}", None) if known and draw < 0.3 else ("POST", "/payments", payment)
        if draw < 0.25 or not known:
            return "POST", "/carts", None
        if draw < 0.6:
            return "POST", f"/carts/{known}/items", {"product_id": product}
        return ("GET", f"/carts/{known}", None) if draw < 0.9 else ("DELETE", f"/carts/{known}/items/{product}", None)

    def _send(self, due: float, version: str, url: str, method: str, path: str, body: object) -> None:  # noqa: PLR0917 - one request
        began, status = time.monotonic(), 0
        self.lags.append(began - due)
        with suppress(OSError, HTTPException):
            answer = ask(method, url + path, body)
            status = answer.status
            if answer.ok and path in {"/carts", "/payments"}:
                self.ids.append(answer.expect()["id" if path == "/carts" else "key"])
        self.answers.append((version, path, status, time.monotonic() - began))

    def describe(self, version: str) -> str:
        """Return what the callers of a version saw, as failed/slow/all."""
        seen = [(status, seconds) for each, _, status, seconds in self.answers if each == version]
        return f"{sum(not 0 < status < 500 for status, _ in seen)}/{sum(s > SLOW_S for _, s in seen)}/{len(seen)}"


class Rollout:
    """The processes and the traffic of one release. They end with `stack`."""

    def __init__(self, stack: ExitStack, release: Release, folder: Path, env: dict[str, str], load: Load) -> None:
        self.stack, self.release, self.folder, self.load = stack, release, folder, load
        self.env = env | {"SIGHTLINE_ENV": release.name, "SIGHTLINE_TELEMETRY": release.tracer}
        self.env |= {"SIGHTLINE_DATA": str(folder), "SIGHTLINE_ADMIN_TOKEN": TOKEN, "PYTHONPATH": str(folder)}
        self.env["SIGHTLINE_LOG_LEVEL"] = "warning"  # nothing reads the logs, and they cost CPU time
        folder.mkdir()
        (folder / "buggy.py").write_text(BUGGY_APP)
        if release.service == "cart":
            start(stack, "redis", module("sightline_service.redis", "--data", str(folder / "redis")), folder)
            self.catalog, url = self._start("catalog", "dependency", None, SIGHTLINE_TELEMETRY="none")
            wait_ready(self.catalog, f"{url}/readyz")
            self.env["SIGHTLINE_CATALOG_URL"] = url
        fault = release.new if release.shared else release.stable
        self._admit(STABLE, fault, *self._start(release.service, STABLE, fault))
        load.start()
        stack.callback(load.stop)

    def _start(self, service: str, version: str, fault: Fault | None, **more: str) -> tuple[Server, str]:
        port, argv = reserve_port(self.stack), module(f"sightline_{service}")
        env = self.env | {"SIGHTLINE_VERSION": version, "SIGHTLINE_PORT": str(port)} | more
        if fault and fault.name == "bug":
            argv = [sys.executable, "-c", f"from sightline_service.runner import run; run({service!r}, 'buggy')"]
            env |= {"BUG": str(fault.ratio), "BUG_SEED": f"{self.release.name} {version}"}
        return start(self.stack, version, argv, self.folder, env), f"http://127.0.0.1:{port}"

    def _admit(self, version: str, fault: Fault | None, server: Server, url: str) -> None:
        wait_ready(server, f"{url}/readyz")
        if fault and fault.name != "bug":
            switch(url, fault.name, fault.ratio, fault.delay_ms)
        self.load.urls[version] = url

    def release_new(self) -> None:
        """Start the new version, and return when its event is over."""
        release = self.release
        broken = {"SIGHTLINE_DATABASE_URL": "sqlite:////dev/null/shop.db"} if release.event == "no-start" else {}
        server, url = self._start(release.service, NEW, release.new, **broken)
        if broken:
            assert server.ended(START_S) != 0, server.tail()
            return
        self._admit(NEW, release.new, server, url)
        if release.event == "crash":
            INTERRUPT.pause(8)
            server.kill()
            INTERRUPT.pause(2)  # until a load balancer notices
            del self.load.urls[NEW]
        elif release.event == "cold-start" and release.new:
            INTERRUPT.pause(30)
            switch(url, release.new.name, 0, 0)
        elif release.event == "outage":
            INTERRUPT.pause(75)
            self.catalog.kill()
            INTERRUPT.pause(30)
            self.catalog.start()


def switch(url: str, name: str, ratio: float, delay_ms: int) -> None:
    body = {"ratio": ratio, "delay_ms": delay_ms}
    ask("PUT", f"{url}/admin/faults/{name}", body, headers={"Authorization": f"Bearer {TOKEN}"}).expect()


def judge(release: Release, folder: Path, env: dict[str, str], options: list[str], load: Load) -> tuple[str, int, str]:
    """Roll a release out; return the verdict, the seconds from the new version's start, and the command's JSON."""
    with ExitStack() as stack:
        rollout = Rollout(stack, release, folder, env, load)
        INTERRUPT.pause(LEAD_S)
        argv = command("canary", "--service", release.service, "--version", NEW, "--env", release.name, "--json")
        argv = ["/bin/sh", "-c", 'exec "$@" > verdict.json', "sh", *argv, "--wait", f"{WAIT_S // 60}m", *options]
        began = time.time()
        canary = start(stack, "canary", argv, folder, {"DD_HOST": env["DD_HOST"]})
        rollout.release_new()
        INTERRUPT.wait_until(lambda: not canary.running, timeout=WAIT_S + START_S, every=0.5)
        load.stop()
        output = folder / "verdict.json"
        verdict = VERDICTS.get(-1 if canary.code is None else canary.code) if output.stat().st_size else None
        if verdict is None:
            print(f"{release.name}: exit code {canary.code}\n{canary.tail()}\n{output.read_text()}", file=sys.stderr)
        # The file's time, because the verdict can come before the end of the event.
        return (
            verdict or "error",
            round((output.stat().st_mtime if verdict else time.time()) - began),
            output.read_text(),
        )


def describe(data: dict[str, Any]) -> list[str]:
    """Return the cells of the deciding SLO: of those with the verdict, the one with the most bad events."""
    deciding = [slo for slo in data["slos"] if slo["verdict"] == data["verdict"]]
    if not deciding:
        return ["-"] * 5
    slo = max(deciding, key=lambda each: (each["new"]["bad"], each["new"]["total"]))
    counts = [f"{slo[side]['bad']:.0f}/{slo[side]['total']:.0f}" for side in ("new", "stable")]
    return [slo["key"], *counts, slo["endpoint"]["name"] if slo["endpoint"] else "-", "yes" if slo["trace"] else "no"]


def read_cpu_s() -> tuple[float, float, float]:
    """Return the CPU time of the machine, of the children that have ended, and of this process."""
    ticks = [int(each) for each in Path("/proc/stat").read_text().split()[1:8]]
    busy = (sum(ticks) - ticks[3] - ticks[4]) / os.sysconf("SC_CLK_TCK")
    return busy, os.times().children_user + os.times().children_system, time.process_time()


def run_batch(source: str, releases: list[Release], given: argparse.Namespace) -> list[tuple[str, str]]:
    """Print the table of a batch; return the kind and the verdict of each release."""
    began, cpu_before = time.monotonic(), read_cpu_s()
    loads = [Load(each.service, given.rate, random.Random(f"{given.seed} {each.name}")) for each in releases]  # noqa: S311 - repeatable traffic

    def run(place: int) -> tuple[str, int, str]:
        INTERRUPT.pause(place * STAGGER_S)
        release = releases[place]
        try:
            result = judge(release, folder / release.name, env, options, loads[place])
        except (SightlineError, AssertionError, OSError) as error:
            print(f"{release.name}: {error}", *getattr(error, "__notes__", ()), sep="\n", file=sys.stderr)
            return "error", 0, ""
        if given.save:
            given.save.mkdir(parents=True, exist_ok=True)
            (given.save / f"{source}-{release.name}.json").write_text(result[2])
        return result

    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="canary-")))
        env, options = start_source(stack, source, folder)
        with ThreadPoolExecutor(len(releases)) as pool:
            results = list(pool.map(run, range(len(releases))))
    print("| release | kind | source | verdict | seconds | SLO | new: bad/all | stable: bad/all | endpoint | trace "
          "| sent to new: failed/slow/all | sent to stable |\n" + "|---" * 12 + "|")  # fmt: skip
    for release, load, (verdict, seconds, output) in zip(releases, loads, results, strict=True):
        details = ["-"] * 5 if verdict == "error" else describe(json.loads(output)["data"])
        cells = [f"{release.name} ({release.service}, {release.tracer})", release.kind, source, verdict, str(seconds)]
        print("|", " | ".join([*cells, *details, load.describe(NEW), load.describe(STABLE)]), "|")
    took, lags = time.monotonic() - began, sorted(lag * 1000 for load in loads for lag in load.lags) or [0.0]
    machine, children, own = ((now - old) / took for now, old in zip(read_cpu_s(), cpu_before, strict=True))
    print(f"\n{took:.0f} s, {len(lags)} requests. Lag: median {statistics.median(lags):.0f} ms, "
          f"p99 {lags[len(lags) * 99 // 100]:.0f} ms, at most {lags[-1]:.0f} ms. Mean busy cores of {os.cpu_count()}: "
          f"{machine:.2f}, with {children:.2f} for the processes and {own:.2f} for the load.\n",
          flush=True)  # fmt: skip
    return [(release.kind, result[0]) for release, result in zip(releases, results, strict=True)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--batch", type=int, action="append", choices=list(BATCHES), help="repeatable")
    names = [each.name for each in BAD + GOOD]
    parser.add_argument("--only", action="append", choices=names, metavar="NAME", help="a release; repeatable")
    parser.add_argument("--rate", type=float, default=10, help="requests a second for each release")
    parser.add_argument("--seed", type=int, default=1, help="of the requests")
    parser.add_argument("--save", type=Path, metavar="DIR", help="keep the JSON of each command here")
    given = parser.parse_args()
    INTERRUPT.install()
    totals: dict[str, Counter[tuple[str, str]]] = {}
    for number in given.batch or BATCHES:
        source, listed = BATCHES[number]
        releases = [each for each in listed if each.name in (given.only or names)]
        if releases and source == "prometheus" and (why := program.missing("prometheus")):
            print(f"Skipped batch {number}: {why}\n")
        elif releases:
            print(f"Batch {number}: {len(releases)} releases, {given.rate:g} requests a second each\n", flush=True)
            totals.setdefault(source, Counter()).update(run_batch(source, releases, given))
    for source, counts in totals.items():
        for kind in ("bad", "good"):
            found = ", ".join(f"{each}: {counts[kind, each]}" for each in (*VERDICTS.values(), "error"))
            print(f"- {source}, {kind} releases: {found}")
    print("\nThe aim, for ten of each: bad ones 8 worse and 0 no worse; good ones 8 no worse and at most 1 worse.")
    return int(any(verdict == "error" for counts in totals.values() for _, verdict in counts))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except DemoInterruptedError:
        sys.exit(130)
