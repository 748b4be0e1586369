"""Finds the cause of an alert: by following it to its SLO, trace and logs, and by `sightline investigate`."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.exit_codes import ExitCode
from sightline_demo.step_result import Check

if TYPE_CHECKING:
    from sightline_demo.context import RunContext

MAX_TRACES = 20

TIMEOUT_S = 60.0


@dataclass(frozen=True, slots=True)
class Line:
    """A log line of the trace."""

    service: str
    level: str
    message: str


@dataclass(frozen=True, slots=True)
class Chain:
    """The monitor, SLO, trace and logs of an alert. `services` are those with a span in the trace."""

    monitor_id: str
    monitor: str
    slo_id: str
    slo: str
    trace_id: str
    fault: str
    services: tuple[str, ...]
    lines: tuple[Line, ...]

    @property
    def services_without_logs(self) -> tuple[str, ...]:
        """The services that have a span in the trace but no log line."""
        logging = {line.service for line in self.lines}
        return tuple(service for service in self.services if service not in logging)

    def as_json(self) -> dict[str, Any]:
        """Return the chain as a JSON object."""
        return {
            "monitor": {"id": self.monitor_id, "name": self.monitor},
            "slo": {"id": self.slo_id, "name": self.slo},
            "trace_id": self.trace_id,
            "fault": self.fault,
            "services": list(self.services),
            "logs": [{"service": line.service, "level": line.level, "message": line.message} for line in self.lines],
        }

    def render(self) -> list[str]:
        """Return the chain as lines of text."""
        drawn = [
            f"monitor  {self.monitor}",
            f"  └ SLO    {self.slo}",
            f"    └ trace  {self.trace_id}  ({', '.join(self.services)})"
            + (f"  fault: {self.fault}" if self.fault else ""),
        ]
        for service in self.services:
            mine = [line for line in self.lines if line.service == service]
            drawn += [f"      └ {service:<11}{line.level:<8}{line.message}" for line in mine]
        return drawn


def follow(context: RunContext, monitor_id: str) -> Chain | None:
    """Return the chain of a monitor; None if the backend has no failing trace of its evaluation window yet."""
    detail = _read_monitor(context, monitor_id)
    monitor = detail["monitor"]
    slo_id = str(detail.get("slo_id") or "")
    slo = context.query_backend(f"/slos/{slo_id}")["row"]["name"] if slo_id else ""
    query = _build_trace_query(detail)
    query.setdefault("error", "true")
    query["limit"] = MAX_TRACES
    candidates = context.query_backend("/traces", **query)["traces"]
    # Prefer the trace with the most services.
    for candidate in sorted(candidates, key=lambda item: -len(item["services"])):
        trace = context.query_backend(f"/traces/{candidate['trace_id']}")
        if trace["logs"]:
            return Chain(
                monitor_id=monitor_id,
                monitor=str(monitor.get("name", "")),
                slo_id=slo_id,
                slo=slo,
                trace_id=str(trace["trace_id"]),
                fault=str(candidate.get("fault") or ""),
                services=tuple(trace["services"]),
                lines=tuple(Line(log["service"], str(log["level"]), str(log["message"])) for log in trace["logs"]),
            )
    return None


def measures_latency(context: RunContext, monitor_id: str) -> bool:
    """Return whether the monitor counts slow requests."""
    return "min_ms" in _build_trace_query(_read_monitor(context, monitor_id))


def has_slow_traces(context: RunContext, monitor_id: str) -> bool:
    """Return whether the monitor counts slow requests, and its evaluation window has the trace of one."""
    query = _build_trace_query(_read_monitor(context, monitor_id))
    return "min_ms" in query and bool(context.query_backend("/traces", **query, limit=1)["traces"])


def _read_monitor(context: RunContext, monitor_id: str) -> Any:
    # The backend runs one analysis at a time, so asking for the cause would wait for the watcher's, and delay it.
    return context.query_backend(f"/monitors/{monitor_id}", cause="false")


def _build_trace_query(detail: dict[str, Any]) -> dict[str, str | int]:
    return {
        {"from": "from_"}.get(name, name): _plain(value)
        for name, value in (detail.get("evidence") or {}).items()
        if value is not None
    }


def _plain(value: object) -> str | int:
    if isinstance(value, bool):
        return "true" if value else "false"
    return value if isinstance(value, int | str) else str(value)


def investigate(context: RunContext, monitor_id: str) -> tuple[Check, list[str]]:
    """Return whether the command names the service with the fault, and the lines of the command and its answer."""
    arguments = ("investigate", "--monitor", monitor_id)
    env = {"DD_HOST": context.ports.url("api"), "COLUMNS": str(context.console.width), "NO_COLOR": "1"}
    done = context.sightline(*arguments, "--source", "local", timeout=TIMEOUT_S, env=env)
    lines = (done.stdout or done.stderr or "no output").splitlines()
    named = done.code == ExitCode.OK and "payments" in lines[0].partition(",")[0].split()
    return Check("the investigation names payments", named, lines[0]), [f"$ sightline {' '.join(arguments)}", *lines]
