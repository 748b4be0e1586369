"""What the page shows: the switches, and the page, the message, the loss and the recovery that follow them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.formula import compute_on_sums
from sightline_datadog.evaluate.metric_slo import MetricSlo
from sightline_datadog.evaluate.slos import read_slo
from sightline_datadog.monitor_groups import is_paging
from sightline_datadog.monitor_roles import ParsedMonitor, Role
from sightline_datadog.query import parse_metric_query, parse_monitor_query, tree
from sightline_demo.playground.faults import ACCEPTED, FAULTS, SHIPPED, Fault, Kpi
from sightline_demo.playground.forecast import BurnAlert, Outlook, Point, estimate_loss, has_stopped, split_counts
from sightline_demo.playground.history import GAP_S
from sightline_demo.playground.switches import PROJECT_TAG, Period, list_periods
from sightline_local.api.events import list_events
from sightline_local.config.group_states import MAX_EVENTS
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.web.mutes import Mutes

if TYPE_CHECKING:
    from sightline_local.backend import Backend

DELAY_S = 15
"""From an event until a monitor has seen it: the export of metrics, and the next evaluation."""
_CHART_S = 900
_REPOSITORY = "https://git.example.com/sightline/blob/main/"
"""The sample address in the shop's specs. The page names a runbook by its path in the clone instead."""


@dataclass(frozen=True, slots=True)
class Message:
    """A message of the watcher, from its event. `at` is in Unix milliseconds, and links are routes of the console."""

    incident: str
    is_last: bool
    at: int
    title: str
    lines: tuple[str, ...]
    links: Mapping[str, str]


def list_monitors(backend: Backend) -> list[dict[str, Any]]:
    """Return the shop's monitors, with their parts."""
    return [monitor for monitor in backend.objects.all("monitor") if PROJECT_TAG in monitor["tags"]]


def list_firing(backend: Backend) -> list[dict[str, Any]]:
    """Return the shop's monitors whose page is on."""
    paging = [monitor for monitor in list_monitors(backend) if _pages(monitor)]
    states = backend.group_states.all(monitor["id"] for monitor in paging)
    firing = {monitor_id for monitor_id, state in states.items() if state.state == "ALERT"}
    return [monitor for monitor in paging if str(monitor["id"]) in firing]


def list_messages(backend: Backend, env: str) -> list[Message]:
    """Return the watcher's recent messages, newest first."""
    now = backend.now_s()
    events = list_events(backend, (now - GAP_S, now + 1))
    return [read_message(event) for event in events if {"source:sightline", f"env:{env}"} <= set(event["tags"])]


def list_open_incidents(messages: Sequence[Message]) -> list[Message]:
    """Return the latest message of each incident that has not ended. Both lists have the newest first."""
    ended = {message.incident for message in messages if message.is_last}
    latest: dict[str, Message] = {}
    for message in messages:
        if message.incident not in ended:
            latest.setdefault(message.incident, message)
    return list(latest.values())


def read_message(event: Mapping[str, Any]) -> Message:
    """Return the lines before the links of an event of `sightline investigate --watch --event`, and those links."""
    tags = dict(tag.partition(":")[::2] for tag in event["tags"])
    lines = []
    links = {}
    for line in event["text"].splitlines():
        label, _, value = line.partition(": ")
        if value.startswith("http") and "/#/" in value:
            # In Compose, the watcher knows the backend by another port than the browser does.
            links[label] = "#/" + value.partition("/#/")[2]
        elif not links:
            lines.append(line)
    is_last = tags.get("kind") in {"recovered", "closed"}
    return Message(
        tags.get("incident", ""), is_last, event["date_happened"] * 1000, event["title"], tuple(lines), links
    )


class Story:
    """The state of the shop at one moment. `earlier_orders` are those of healthy slices that have been deleted."""

    def __init__(self, backend: Backend, env: str, earlier_orders: Sequence[float] = ()) -> None:
        self._earlier_orders = earlier_orders
        self._backend = backend
        self._env = env
        self._now = backend.now_s()
        self._periods = list_periods(backend, env)
        self._monitors = list_monitors(backend)
        self._firing = list_firing(backend)
        self._mutes = Mutes(backend)
        self._read_counts = cache(self._count_kpi)
        self._read_outlook = cache(self._measure_outlook)

    def describe(self) -> dict[str, Any]:
        """Return it in the format of the API. Times are Unix milliseconds."""
        messages = list_messages(self._backend, self._env)
        return {
            "faults": [self._describe_fault(fault) for fault in FAULTS],
            "pages": self._list_pages(),
            "message": next((message for message in messages if not message.is_last), None),
            "open_incidents": list_open_incidents(messages),
            "last_message": messages[0] if messages and messages[0].is_last else None,
            "kpi": self._describe_kpi(),
            "recovery_s": max(map(self._find_recovery_s, self._firing), default=None),
        }

    def list_usual_orders(self) -> list[float]:
        """Return the accepted orders of each slice without a fault. As many are shipped."""
        usual, _ = self._split(self._count_kpi(ACCEPTED))
        return usual

    def _describe_fault(self, fault: Fault) -> dict[str, Any]:
        since = next((period.start for period in self._periods if period.fault is fault and period.end is None), None)
        return {
            **{name: getattr(fault, name) for name in ("name", "service", "title", "description")},
            "since": since and since * 1000,
            "is_paging": any(_is_page_of(monitor, fault) for monitor in self._firing),
            "is_idle": self._is_idle(fault),
            "muted": self._mutes.describe(self._list_paging(fault)),
            "wait_s": self._find_wait_s(fault, 0 if since is None else self._now - since),
        }

    def _is_idle(self, fault: Fault) -> bool:
        """Whether a fault needs requests to page, and none reaches its service. Its SLO may count other ones."""
        requests = Kpi("requests", "http.server.requests", (f"service:{fault.service}",))
        counts = self._read_counts(ACCEPTED if fault.kpi is SHIPPED else requests)
        starts = (start for start, count in counts.items() if count)
        return fault.bad_share is not None and has_stopped(starts, self._now)

    def _list_paging(self, fault: Fault) -> list[dict[str, Any]]:
        return [monitor for monitor in self._monitors if _pages(monitor) and _is_page_of(monitor, fault)]

    def _find_wait_s(self, fault: Fault, elapsed_s: int) -> int | None:
        """Return the seconds until a fault pages; None while its SLO is not pushed or has no traffic."""
        if fault.bad_share is None:
            queries = [_parse(monitor) for monitor in self._monitors if _is_page_of(monitor, fault)]
            silences = [query.window_s for query in queries if isinstance(query, tree.MetricAlert)]
            return max(silences[0] + DELAY_S - elapsed_s, 0) if silences else None
        wait_s = self._read_outlook(fault.slo).find_page_s(fault.bad_share, fault.min_failures)
        return None if wait_s is None else wait_s + max(DELAY_S // 2 - elapsed_s, 0)

    def _find_recovery_s(self, monitor: Mapping[str, Any]) -> int:
        if _watches_traffic(monitor):
            return DELAY_S
        return max((self._read_outlook(key).find_recovery_s() or 0 for key in _list_slo_keys(monitor)), default=0)

    def _measure_outlook(self, key: str) -> Outlook:
        bodies = [slo for slo in self._backend.objects.all("slo") if {PROJECT_TAG, f"slo:{key}"} <= set(slo["tags"])]
        if not bodies:
            return Outlook((), (), self._now)
        slo = read_slo(bodies[0])
        alerts = []
        for monitor in self._monitors:
            if key not in _list_slo_keys(monitor) or "severity:ticket" in monitor["tags"]:
                continue
            query = _parse(monitor)
            if isinstance(query, tree.BurnRate) and (target := slo.target(query.over)):
                alerts.append(BurnAlert(query.long_window_s, query.short_window_s, query.threshold * target.budget))
        return Outlook(alerts, self._list_points(slo.sli) if isinstance(slo.sli, MetricSlo) else (), self._now)

    def _list_points(self, sli: MetricSlo) -> list[Point]:
        """Return the events of each slice. An order that ships in the next one makes that one's failures negative."""
        counts = {query: self._count(query) for query in sli.queries}
        points = []
        for second in sorted({second for values in counts.values() for second in values}):
            sums = {query: values.get(second, 0.0) for query, values in counts.items()}
            total = _compute(sli.total, sums)
            bad = total - _compute(sli.good, sums) if sli.bad is None else _compute(sli.bad, sums)
            points.append((second, bad, total))
        return points

    def _count(self, query: tree.MetricQuery) -> dict[int, float]:
        found = self._backend.store.source.series(query, self._now - GAP_S, self._now, SLICE_S)
        return {second: value for series in found for second, value in series.points}

    def _list_pages(self) -> list[dict[str, Any]]:
        """Return the last page of each monitor: first that of the newest fault's SLO, then the newest."""
        paging = {str(monitor["id"]): monitor for monitor in self._monitors if _pages(monitor)}
        firing = {str(monitor["id"]) for monitor in self._firing}
        pages: dict[str, dict[str, Any]] = {}
        for event in self._backend.group_states.events(MAX_EVENTS):
            if event["state"] == "ALERT" and event["monitor_id"] in paging:
                page = {name: event[name] for name in ("monitor_id", "at", "title")}
                page["text"] = event["text"].replace(_REPOSITORY, "")
                pages.setdefault(event["monitor_id"], page | {"is_firing": event["monitor_id"] in firing})
        for key, page in pages.items():
            page["muted"] = self._mutes.describe([paging[key]])
        expected = [key for key in pages for period in self._periods[-1:] if _is_page_of(paging[key], period.fault)]
        return sorted(pages.values(), key=lambda page: page["monitor_id"] not in expected)

    def _describe_kpi(self) -> dict[str, Any]:
        kpi = self._periods[-1].fault.kpi if self._periods else ACCEPTED
        counts = self._read_counts(kpi)
        usual, affected = self._split(counts)
        start = max(min(counts, default=self._now), self._now - _CHART_S)
        return {
            "title": kpi.title,
            "query": kpi.build_query(self._env),
            "from": start * 1000,
            "to": self._now * 1000,
            "points": [[second, count] for second, count in counts.items() if second >= start],
            "switches": _list_switches(self._periods),
            "lost": estimate_loss([*self._earlier_orders, *usual], affected),
        }

    def _count_kpi(self, kpi: Kpi) -> dict[int, float]:
        expression, _ = parse_metric_query(kpi.build_query(self._env))
        return self._count(expression) if isinstance(expression, tree.MetricQuery) else {}

    def _split(self, counts: Mapping[int, float]) -> tuple[list[float], list[float]]:
        return split_counts(counts, [self._find_effect(period) for period in self._periods], self._now - SLICE_S)

    def _find_effect(self, period: Period) -> tuple[int, int]:
        """Return the time in which a fault changed a KPI: a backlog is worked off after its end."""
        return period.start, (period.end or self._now) + SLICE_S


def _compute(expression: tree.Expression | None, sums: Mapping[tree.MetricQuery, float]) -> float:
    if expression is None:
        return 0.0
    return compute_on_sums(expression, sums) or 0.0


def _list_switches(periods: Sequence[Period]) -> list[dict[str, Any]]:
    switches = [(period.start, f"{period.fault.title} on") for period in periods]
    switches += [(period.end, f"{period.fault.title} off") for period in periods if period.end]
    return [{"at": second * 1000, "label": label} for second, label in sorted(switches)]


def _pages(monitor: Mapping[str, Any]) -> bool:
    return is_paging(monitor) and not ParsedMonitor(monitor).is_part


def _parse(monitor: Mapping[str, Any]) -> object:
    return parse_monitor_query(monitor["type"], monitor["query"])[0]


def _list_slo_keys(monitor: Mapping[str, Any]) -> list[str]:
    return ParsedMonitor(monitor).list_values("slo:")


def _watches_traffic(monitor: Mapping[str, Any]) -> bool:
    return ParsedMonitor(monitor).role is Role.TRAFFIC


def _is_page_of(monitor: Mapping[str, Any], fault: Fault) -> bool:
    return fault.slo in _list_slo_keys(monitor) and _watches_traffic(monitor) == (fault.bad_share is None)
