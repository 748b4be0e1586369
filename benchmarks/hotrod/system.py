"""One instance of HotROD on loopback, with its users and the receiver of its spans."""

import asyncio
import contextlib
import random
import re
import subprocess
import time
from collections.abc import Coroutine
from dataclasses import asdict, replace
from pathlib import Path

import psutil
from cases import BASELINE_SECONDS, FAULT_SECONDS, Case, Change
from proxy import HOST, Pod, Proxy, answer, exchange

PROGRAM = Path(__file__).resolve().parents[2] / ".tools/bin/hotrod"
ENTRY = "frontend"
FIRST_VERSIONS = {"customer": "2.7.0", "driver": "1.30.0", "route": "3.4.0", ENTRY: "4.12.0"}
CUSTOMERS = (123, 392, 567, 731)
REQUESTS_PER_SECOND = 0.6
MAX_WAITING_USERS = 20
PATIENCE_SECONDS = 10
EXPORT_SECONDS = 2
"""HotROD sends its spans once a second, and not when it ends."""


class System:
    """What a case acts on. `rate` is the users' requests a second, and `failures` has the times of failed ones."""

    def __init__(self, case: Case, baseline_seconds: float, fault_seconds: float) -> None:
        self.case = case
        self.baseline_seconds = baseline_seconds
        self.fault_seconds = fault_seconds
        self.random = random.Random()  # noqa: S311 - not for secrets
        self.stack = contextlib.ExitStack()
        self.proxies = {service: Proxy(self.stack, grpc=service == "driver") for service in FIRST_VERSIONS}
        self.versions = dict(FIRST_VERSIONS)
        self.options = {service: [] for service in FIRST_VERSIONS}
        self.rate = REQUESTS_PER_SECOND
        self.onset = 0.0
        self.trigger: Change | None = None
        self.changes: list[dict] = []
        self.exports: list[bytes] = []
        self.failures: list[float] = []
        self._tasks: list[asyncio.Task] = []
        self._waiting_users = 0
        self._receiver_port = 0

    async def run(self) -> None:
        """Go through the baseline and the case, and end all processes."""
        with self.stack:
            receiver = await asyncio.start_server(self._receive_spans, HOST, 0)
            self.stack.callback(receiver.close)
            self._receiver_port = receiver.sockets[0].getsockname()[1]
            for service in FIRST_VERSIONS:
                for _ in range(self.case.replicas.get(service, 1)):
                    await self.add_pod(service)
            self.onset = time.time() + self.baseline_seconds
            self.spawn(self._send_traffic())
            self.spawn(self._act())
            for seconds, change in self.case.nearby.items():
                self.spawn(self._make_harmless_change(seconds, change))
            await self.until(FAULT_SECONDS)
            await asyncio.sleep(EXPORT_SECONDS)
            for task in self._tasks:
                if not task.cancel():
                    task.result()

    def spawn(self, step: Coroutine) -> None:
        """Run a step in the background. Its exception fails the recording."""
        self._tasks.append(asyncio.create_task(step))

    async def until(self, seconds: float) -> None:
        """Wait for a time of the case, which a shorter recording scales down."""
        scale = self.baseline_seconds / BASELINE_SECONDS if seconds < 0 else self.fault_seconds / FAULT_SECONDS
        await asyncio.sleep(self.onset + seconds * scale - time.time())

    def announce(self, change: Change) -> Change:
        """Note a change if it is reported, and return it. After a release, new pods have the next version."""
        if change.kind == "release":
            previous = self.versions[change.service]
            major, minor, _ = previous.split(".")
            change = replace(change, value=f"{major}.{int(minor) + 1}.0", previous=previous)
            self.versions[change.service] = change.value
        fields = asdict(change)
        if fields.pop("reported"):
            commit = "" if change.kind == "flag" else self.random.randbytes(20).hex()
            self.changes.append(fields | {"at": round(time.time(), 3), "commit": commit})
        return change

    async def add_pod(self, service: str, name: str = "") -> Pod:
        """Start a pod and send it calls. Raises `ChildProcessError` if it does not come up."""
        name = name or f"{service}-{self.random.randbytes(4).hex()}"
        # Port 0 lets the pod choose a free one. setpriv makes it die with the recorder, even if that is killed.
        command = ["setpriv", "--pdeathsig=KILL", PROGRAM, service]
        for other, proxy in self.proxies.items():
            port = 0 if other == service else proxy.port
            command += [f"--{other}-service-hostname={HOST}", f"--{other}-service-port={port}"]
        resource = f"service.version={self.versions[service]},service.instance.id={name},k8s.pod.name={name}"
        environ = {"OTEL_RESOURCE_ATTRIBUTES": resource}
        environ["OTEL_EXPORTER_OTLP_ENDPOINT"] = f"http://{HOST}:{self._receiver_port}"
        command += self.options[service]
        process = psutil.Popen(command, env=environ, stderr=subprocess.DEVNULL, start_new_session=True)
        self.stack.callback(end_process, process)
        pod = Pod(name, process, await find_port(process))
        await self.proxies[service].add(pod)
        return pod

    async def roll_out(self, service: str, *options: str, keep_names: bool = False) -> None:
        """Replace a service's pods without failing a request. HotROD's `options` also hold for all later pods."""
        self.options[service] += options
        for pod in list(self.proxies[service].pods):
            await self.add_pod(service, pod.name if keep_names else "")
            self.retire(service, pod)

    def retire(self, service: str, pod: Pod) -> None:
        """End a pod once it has answered its calls and sent their spans."""

        async def end_when_idle() -> None:
            while pod.clients:  # noqa: ASYNC110 - the time does not matter
                await asyncio.sleep(0.2)
            await asyncio.sleep(EXPORT_SECONDS)
            end_process(pod.process)

        self.proxies[service].remove(pod)
        self.spawn(end_when_idle())

    def kill(self, service: str) -> None:
        """End a service's pods at once."""
        for pod in list(self.proxies[service].pods):
            end_process(pod.process)
            self.proxies[service].remove(pod)

    def reserve_closed_port(self) -> int:
        """Return a port that refuses connections."""
        return Proxy(self.stack).port

    async def get(self, service: str, path: str) -> bytes:
        """Return the response of a service to a client without tracing; empty if it gives none in time."""
        port = self.proxies[service].port
        request = f"GET {path} HTTP/1.1\r\nHost: {HOST}:{port}\r\n\r\n".encode()
        with contextlib.suppress(OSError):
            return await asyncio.wait_for(exchange(port, request), PATIENCE_SECONDS)
        return b""

    async def _act(self) -> None:
        await self.until(self.case.begins)
        if self.case.change:
            change = self.announce(self.case.change)
            self.trigger = change if self.case.causes else None
        await self.case.act(self)

    async def _make_harmless_change(self, seconds: int, change: Change) -> None:
        await self.until(seconds)
        self.announce(change)
        if change.kind == "release":
            await self.roll_out(change.service)

    async def _send_traffic(self) -> None:
        while True:
            await asyncio.sleep(self.random.expovariate(self.rate))
            if self._waiting_users < MAX_WAITING_USERS:
                self.spawn(self._order_ride())

    async def _order_ride(self) -> None:
        self._waiting_users += 1
        response = await self.get(ENTRY, f"/dispatch?customer={self.random.choice(CUSTOMERS)}")
        self._waiting_users -= 1
        # The status is not enough: if `route` fails, HotROD answers 200 with `null`.
        if b'"Driver"' not in response:
            self.failures.append(time.time())

    async def _receive_spans(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            head = await reader.readuntil(b"\r\n\r\n")
            self.exports.append(await reader.readexactly(int(re.search(rb"Content-Length: (\d+)", head)[1])))
            writer.write(answer(200))


def end_process(process: psutil.Popen) -> None:
    if process.poll() is None:
        process.kill()
        process.wait()


async def find_port(process: psutil.Popen) -> int:
    """Return the port on which a new process listens, within ten seconds."""
    for _ in range(50):
        await asyncio.sleep(0.2)
        if process.poll() is not None:
            break
        for connection in process.net_connections("tcp4"):
            if connection.status == psutil.CONN_LISTEN:
                return connection.laddr.port
    message = f"HotROD did not start: {process.args}"
    raise ChildProcessError(message)
