"""Routes of the console's API for monitors and incidents."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.state_machine import worst_group
from sightline_datadog.evaluate.states import GroupState
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_datadog.query import canonical, parse_monitor_query, tree
from sightline_investigation.output.json_fields import to_fields
from sightline_local.api.responses import ApiError, respond
from sightline_local.evaluation_sources import open_sources
from sightline_local.evaluator.parts import FindMonitor, name_parts, read_part_values
from sightline_local.metric_metadata import Metadata
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.web import PREFIX, slo_figures
from sightline_local.web.alert_groups import Alert, Investigator, list_alerts, read_symptom
from sightline_local.web.investigation import answer_request, group_alerts
from sightline_local.web.monitor_explanation import FIRING, Explanation
from sightline_local.web.monitor_history import evaluate_history
from sightline_local.web.mutes import Mutes, list_own_downtimes
from sightline_local.web.parameters import read_end_s, read_window

if TYPE_CHECKING:
    from sightline_local.backend import Backend

MAX_GROUPS = 100
MAX_LINES = 10
# Each point of a chart is an evaluation of all groups.
_POINTS, _POINTS_OF_MANY_GROUPS = 60, 12
_STATES = ("OK", "WARN", "ALERT", "NO DATA", "NOT EVALUATED")


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    pages = MonitorPages(backend)
    return [
        Route(f"{PREFIX}/monitors", pages.list_monitors),
        Route(f"{PREFIX}/monitors/{{id}}", pages.show_monitor),
        Route(f"{PREFIX}/monitors/{{id}}/history", pages.show_history),
        Route(f"{PREFIX}/incidents", pages.list_incidents),
        Route(f"{PREFIX}/incidents", pages.group_alerts, methods=["POST"]),
        Route(f"{PREFIX}/investigation", pages.investigate),
    ]


def count_states(backend: Backend) -> dict[str, int]:
    """Return the number of monitors by state, without the parts of SLO alerts."""
    states = backend.group_states.all()
    counted = dict.fromkeys(_STATES, 0)
    for monitor in backend.objects.all("monitor"):
        if ParsedMonitor(monitor).is_part:
            continue
        state = states.get(str(monitor["id"]))
        counted[state.state if state else "NO DATA"] += 1
    return counted


class MonitorPages:
    """The request handlers. Starlette runs them in threads."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend
        self._investigator = Investigator(backend)
        # A page must not wait for the watcher's analysis, nor the watcher's message for a page's.
        self._watchers_investigator = Investigator(backend)

    def list_monitors(self, _request: Request) -> Response:
        """Return every monitor with the state of its worst group."""
        return respond({"monitors": [groups[0].describe_row() for groups in self._explain_all()]})

    def list_incidents(self, request: Request) -> Response:
        """Return the alerts that fire, grouped by their cause; with `cause=false` by their service, and at once."""
        wants_cause = request.query_params.get("cause") != "false"
        incidents = self._investigator.find_incidents(self._list_alerts(), wants_cause=wants_cause)
        return respond({"incidents": [incident.describe() for incident in incidents]})

    async def group_alerts(self, request: Request) -> Response:
        """Return the alerts of the request, grouped by their cause."""
        return await group_alerts(self._watchers_investigator, request)

    def investigate(self, request: Request) -> Response:
        """Return the report of `sightline investigate`."""
        backend, monitor_id = self._backend, request.query_params.get("monitor")
        groups = self._explain_one(monitor_id) if monitor_id else []
        # A monitor that is asked about counts even if it is only one condition of an SLO's alert.
        firing = list_alerts(groups, backend.now_s()) if groups else self._list_alerts()
        monitor = read_symptom(groups[0], backend.now_s()) if groups else None
        return respond(to_fields(answer_request(request, backend, self._investigator, firing, monitor)))

    def show_monitor(self, request: Request) -> Response:
        """Return one monitor: state, last evaluation, groups, transitions, and its cause unless `cause=false`."""
        backend, groups = self._backend, self._explain_one(request.path_params["id"])
        end = read_end_s(request, backend)
        worst = groups[0]
        row, state = worst.describe_row(), worst.state
        query, _ = parse_monitor_query(row["type"], row["query"])
        wants_cause = request.query_params.get("cause") != "false"
        incidents = self._investigator.find_incidents(list_alerts([worst], end)) if wants_cause else []
        parts = [part for part in dict.fromkeys(list_part_ids(worst.body)) if backend.objects.get("monitor", part)]
        composite = backend.objects.derive("monitor", slo_figures.find_composites).get(str(row["id"]))
        part_values = read_part_values(worst.body, backend.group_states.every(parts))
        return respond(
            {
                "monitor": worst.body,
                **worst.describe_state(),
                "evaluation": {
                    "at": row["at"],
                    "reason": row["reason"],
                    "values": state.values if state else {},
                },
                "groups": [
                    {**group.describe_state(), "evidence": group.find_trace_filter(end)}
                    for group in groups[:MAX_GROUPS]
                ],
                "metric_query": canonical(query.expression) if isinstance(query, tree.MetricAlert) else None,
                "group_count": len(groups),
                "parts": [self._explain_one(part)[0].describe_row() for part in parts],
                "part_of": self._explain_one(str(composite["id"]))[0].describe_row() if composite else None,
                "message": worst.render_message(part_values, backend.now_s()),
                "can_mute": not composite and any(group.is_notifying for group in groups),
                "own_downtimes": list_own_downtimes(backend, worst.body),
                "transitions": [
                    transition | {"reason": name_parts(worst.body, transition["reason"], worst.find_monitor)}
                    for transition in backend.group_states.transitions(str(row["id"]))
                ],
                "slo_id": row["slo_id"],
                "slo_name": row["slo_name"],
                "evidence": worst.find_trace_filter(end),
                "cause": incidents[0].cause if incidents else None,
            }
        )

    def show_history(self, request: Request) -> Response:
        """Return the values that a monitor compares with its threshold over time, for its worst groups."""
        groups = self._explain_one(request.path_params["id"])
        end, window = read_end_s(request, self._backend), read_window(request)
        points = _POINTS if len(groups) <= MAX_GROUPS else _POINTS_OF_MANY_GROUPS
        step = -(-window // points // SLICE_S) * SLICE_S
        seconds = [*range(max(end - window, 0) // step * step + step, end, step), end]
        scale = groups[0].describe_scale()
        with open_sources(self._backend) as sources:
            lines = evaluate_history(groups[0].monitor, sources, seconds) if scale else {}
        ordered = [group for group in dict.fromkeys([*(known.group for known in groups), *lines]) if group in lines]
        shown = [{"group": group, "values": lines[group]} for group in ordered[:MAX_LINES]]
        return respond({"seconds": seconds, "lines": shown, "line_count": len(lines), "scale": scale})

    def _list_alerts(self) -> list[Alert]:
        firing = (group for groups in self._explain_all(firing=True) for group in groups)
        groups = (group for group in firing if not ParsedMonitor(group.body).is_part)
        return list_alerts(groups, self._backend.now_s())

    def _explain_all(self, *, firing: bool = False) -> Iterator[list[Explanation]]:
        backend = self._backend
        states, metadata = backend.group_states.every(), Metadata(backend)
        slos = {slo["id"]: slo for slo in backend.objects.all("slo")}
        monitors = {str(body["id"]): body for body in backend.objects.all("monitor")}
        mutes = Mutes(backend)
        for monitor_id, body in monitors.items():
            groups = states.get(monitor_id, {})
            if not firing or any(group.state in FIRING for group in groups.values()):
                slo_id = slo_figures.find_slo_id(body, monitors.get)
                yield _explain(body, groups, slos.get(slo_id), metadata, mutes=mutes, find_monitor=monitors.get)

    def _explain_one(self, monitor_id: str) -> list[Explanation]:
        backend = self._backend
        body = backend.objects.get("monitor", monitor_id)
        if body is None:
            raise ApiError(404, "Monitor not found")
        find_monitor = partial(backend.objects.get, "monitor")
        slo_id = slo_figures.find_slo_id(body, find_monitor)
        slo = backend.objects.get("slo", slo_id) if slo_id else None
        states = backend.group_states.groups(monitor_id)
        return _explain(body, states, slo, Metadata(backend), mutes=Mutes(backend), find_monitor=find_monitor)


def _explain(
    body: Mapping[str, Any],
    states: Mapping[Group, GroupState],
    slo: Mapping[str, Any] | None,
    metadata: Metadata,
    *,
    mutes: Mutes,
    find_monitor: FindMonitor,
) -> list[Explanation]:
    """Return at least one group of a monitor: the worst first, then the others that fire.

    Among the worst, one that is not muted comes first, so that a muted group does not pass for a muted monitor.
    """
    monitor = prepare(body)
    worst = worst_group(states)
    find_muting = mutes.match(body)
    groups = [
        Explanation(body, monitor, group, states.get(group), slo, metadata, find_muting(group), find_monitor)
        for group in states or [()]
    ]

    def rank(group: Explanation) -> tuple[bool, bool, bool, bool, Group]:
        is_milder = group.state is not None and worst is not None and group.state.state is not worst.state
        return is_milder, not group.is_firing, group.muting is not None, group.state is not worst, group.group

    return sorted(groups, key=rank)
