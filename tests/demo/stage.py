"""A run without processes: a mock of the backend, and a clock that waits advance."""

import io
import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from werkzeug import Response

from sightline_core.console import Console
from sightline_demo.context import LOCAL, RunContext
from sightline_demo.interrupt import Interrupt
from sightline_demo.options import Options
from sightline_demo.ports import DEFAULTS, Ports
from sightline_demo.supervisor import Completed, Supervisor
from tests.support.mock_server import MockServer, json_response, raw_path

TRACE = "6b041a5700000000a1b2c3d4e5f60718"


@dataclass
class Clock:
    """A clock that only waits advance."""

    now: float = 1000.0

    def __call__(self) -> float:
        return self.now


class Waiting(Interrupt):
    """An interrupt whose waits return at once and advance the clock."""

    def __init__(self, clock: Clock) -> None:
        super().__init__(clock)
        self._held = clock

    def pause(self, seconds: float) -> None:
        self._held.now += seconds
        self.check()


@dataclass
class Backend:
    """A mock of the local backend whose monitor alerts during a fault.

    `pages_after_s` and `recovers_after_s` are seconds after the start and the end of the fault; None = never.
    """

    clock: Clock
    pages_after_s: float | None = 40.0
    recovers_after_s: float | None = 290.0
    silent: tuple[str, ...] = ()
    investigation: tuple[int, str, str] = (0, "Likely cause: Errors in payments\nDetails http://127.0.0.1:1/#/x", "")
    """The exit code and the outputs of `sightline investigate`."""
    causes: tuple[str | None, ...] = ("payments",)
    """The service that each message of the watcher names."""
    reports_recovery: bool = True
    pages: int = 1
    trouble: list[str] = field(default_factory=list)
    """What happens to the next reads: `slow` or `busy`."""
    failing_since: float | None = None
    fixed_at: float | None = None
    asked: list[tuple[str, str, dict[str, list[str]]]] = field(default_factory=list)

    @property
    def state(self) -> str:
        if self.failing_since is None or self.pages_after_s is None:
            return "OK"
        if self.clock() - self.failing_since < self.pages_after_s:
            return "OK"
        if self.fixed_at is None or self.recovers_after_s is None:
            return "ALERT"
        return "OK" if self.clock() - self.fixed_at >= self.recovers_after_s else "ALERT"

    @property
    def has_paged(self) -> bool:
        return self.state == "ALERT" or (self.fixed_at is not None and self.pages_after_s is not None)

    def write_messages(self) -> str:
        """Return the watcher's output: a note, another incident, the messages so far, and half a line."""
        other = {"incident": "b", "kind": "recovered", "title": "Other", "text": "", "cause": {"service": "payments"}}
        messages = [{**other, "alerts": [{"monitor": 9}]}]
        if self.state == "ALERT" or self.fixed_at is not None:
            for number, service in enumerate(self.causes):
                messages.append(
                    {
                        "incident": "a",
                        "kind": "changed" if number else "opened",
                        "title": f"Errors in {service}",
                        "text": "Impact: checkouts fail",
                        "cause": service and {"service": service},
                        "alerts": [{"monitor": 7}],
                    }
                )
        if self.state == "OK" and self.fixed_at is not None and self.reports_recovery:
            messages.append({**messages[-1], "kind": "recovered", "title": "Recovered", "alerts": []})
        return "\n".join(["watching 2 monitors", *map(json.dumps, messages), '{"incident": '])

    def answer(self, method: str, path: str, query: dict[str, list[str]], body: Any = None) -> Any:
        self.asked.append((method, path, query))
        if path == f"{LOCAL}/demo/faults/failing_payment":
            return self._switch(**body)
        return self._read(path.removeprefix(LOCAL))

    def _switch(self, *, on: bool) -> dict[str, str]:
        if not on:
            self.fixed_at = self.clock()
        else:
            self.failing_since = self.clock()
        return {"status": "ok"}

    def _read(self, path: str) -> Any:
        burning = 30.0 if self.state == "ALERT" else 1.5
        windows = {
            "long": {"window": "1h", "burn_rate": burning},
            "short": {"window": "5m", "burn_rate": burning * 3},
        }
        row = {"id": "s1", "name": "Checkout works", "target": 99.9}
        monitor = {"id": 7, "name": "Checkout burns", "state": self.state, "slo_id": "s1", "tags": ["severity:page"]}
        composite = {"monitor_id": 7, "monitor_name": "Checkout burns", "state": self.state}
        page = {
            "monitor_id": "7",
            "state": "ALERT",
            "title": "[Triggered] Checkout burns",
            "text": "Checkouts fail.\nRunbook",
        }
        ticket = {**page, "monitor_id": "8", "title": "[Triggered] Ticket"}
        pages: dict[str, Any] = {
            "/events": {
                "events": [ticket, {**page, "monitor_id": "5"}, *[page] * (self.pages if self.has_paged else 0)]
            },
            "/counters": {"evaluator": {"runs": int(self.clock() // 10)}},
            "/monitors": {"monitors": [monitor, {**monitor, "id": 5, "name": "Fast part", "is_part": True}]},
            "/monitors/7": {
                "monitor": {"name": "Checkout burns"},
                "slo_id": "s1",
                "evidence": {"service": "orders", "error": True, "from": 1, "to": 2, "route": None},
            },
            "/slos": {"slos": [row]},
            "/slos/s1": {
                "row": row,
                "burn": [
                    {
                        "monitor_id": 5,
                        "monitor_name": "Fast part",
                        "part_of": composite,
                        "threshold": 14.4,
                        "state": self.state,
                        **windows,
                    },
                    {
                        "monitor_id": 8,
                        "monitor_name": "Checkout burns slowly",
                        "threshold": 3.0,
                        "state": "OK" if self.failing_since is None else "ALERT",
                        "long": {"window": "24h", "burn_rate": 90.0},
                        "short": {"window": "2h", "burn_rate": 90.0},
                    },
                ],
            },
            "/traces": {
                "traces": [
                    {"trace_id": "0" * 31 + "1", "services": ["storefront"], "fault": None},
                    {"trace_id": TRACE, "services": ["storefront", "orders", "payments"], "fault": "failing_payment"},
                ]
            },
            f"/traces/{TRACE}": {
                "trace_id": TRACE,
                "services": ["storefront", "orders", "payments"],
                "logs": [
                    {"service": name, "level": "error", "message": f"{name} failed"}
                    for name in ("payments", "orders", "storefront")
                    if name not in self.silent
                ],
            },
        }
        return pages.get(path)


@contextmanager
def stage(backend: Backend, folder: Path) -> Iterator[tuple[RunContext, io.StringIO]]:
    """Serve the mock; yield a context that uses it, and the output."""

    def respond(request):
        if request.method == "GET" and backend.trouble:
            if backend.trouble.pop(0) != "busy":
                request.environ["werkzeug.socket"].recv(1)  # until the client gives up
            return Response(status=503)
        parts = urlsplit(raw_path(request))
        body = backend.answer(request.method, parts.path, parse_qs(parts.query), request.get_json(silent=True))
        return json_response({"errors": ["not found"]}, 404) if body is None else json_response(body)

    class Commands(Supervisor):
        def start(self, spec):
            assert "--watch" in spec.argv

        def require_alive(self):
            (folder / "logs").mkdir(exist_ok=True)
            (folder / "logs/watch.out").write_text(backend.write_messages())

        def run(self, command, *arguments, **named):
            if "investigate" in command:
                return Completed(*backend.investigation)
            return super().run(command, *arguments, **named)

    output = io.StringIO()
    waiting = Waiting(backend.clock)
    with MockServer(respond) as server:
        context = RunContext(
            options=Options(
                telemetry="otel", fault=True, at_least_s=0, stay=False, free_ports=True, seed=1, rate=2.0, folder=folder
            ),
            console=Console(io.StringIO(), output),
            supervisor=Commands("test", waiting),
            interrupt=waiting,
            ports=Ports(dict.fromkeys(DEFAULTS, server.port), ()),
            env={},
            admin_token="admin",
            traffic_key="key",
            clock=backend.clock,
            wall=backend.clock,
        )
        yield context, output
