"""Groups alerts by their cause, for the console and for `investigate --watch`."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Literal, Protocol

from sightline_core.lookup_indexes import group_by
from sightline_investigation.episode_choice import list_candidates
from sightline_investigation.history import History
from sightline_investigation.model import Episode, Event, Question, Report

_MAX_EVENTS = 20
_ONSET_ERROR_MS = 60_000


@dataclass(frozen=True, slots=True)
class Symptom:
    """The requests that an alert is about. Journeys fail in whichever service they use, so they have no service.

    `unread` says why the monitor's SLO or parts could not be read. The other fields may then be incomplete.
    `kpis` are the values of their tag `sightline_kpi`, and `journeys` those whose failures the alert is about.
    These two do not make symptoms differ.
    """

    env: str
    service: str
    route: str
    kind: Literal["errors", "latency"]
    has_requests: bool
    percentile: float | None = None
    slow_ms: float | None = None
    unread: str = ""
    kpis: tuple[str, ...] = field(default=(), compare=False)
    journeys: tuple[str, ...] = field(default=(), compare=False)


@dataclass(frozen=True, slots=True)
class Alert:
    """A group of a monitor that has fired. `group` is as in Datadog's API: `*`, or `host:a,disk:b`."""

    monitor: int
    group: str
    name: str
    since: int
    symptom: Symptom


@dataclass(frozen=True, slots=True)
class AlertList:
    """Alerts of one environment, as the local backend is asked about them."""

    env: str
    alerts: tuple[Alert, ...]


@dataclass(frozen=True, slots=True)
class Group:
    """The positions of alerts in a list, and the report on them. Its first cause, if it has one, is that of all."""

    positions: tuple[int, ...]
    report: Report


class Analysis(Protocol):
    """One comparison of an environment, which answers the questions of all its alerts."""

    def find_first_cause(self, question: Question) -> str | None:
        """Return the `service` of the best cause."""

    def write_report(self, question: Question) -> Report:
        """Return the whole answer."""


def ask_about(alerts: Sequence[Alert], env: str) -> Question:
    """Return the question that alerts raise, with the first and the last ones as events."""
    symptoms = {alert.symptom for alert in alerts}
    services = {symptom.service for symptom in symptoms if symptom.has_requests}
    kinds, routes = {symptom.kind for symptom in symptoms}, {symptom.route for symptom in symptoms}
    events = sorted({(alert.since, alert.name, alert.symptom.service) for alert in alerts})
    del events[_MAX_EVENTS - 1 : -1]
    return Question(
        services=() if "" in services else tuple(sorted(services)),
        env=env,
        symptom=kinds.pop() if len(kinds) == 1 else "",
        route=routes.pop() if len(routes) == 1 else "",
        events=tuple(Event(at, "alert", name, service) for at, name, service in events),
        percentile=max((symptom.percentile for symptom in symptoms if symptom.percentile), default=None),
        slow_ms=min((symptom.slow_ms for symptom in symptoms if symptom.slow_ms), default=None),
        journeys=tuple(sorted({name for alert in alerts for name in alert.symptom.journeys})),
    )


def list_kpis(symptoms: Iterable[Symptom]) -> tuple[str, ...]:
    """Return the KPIs of all symptoms, each once."""
    return tuple(dict.fromkeys(kpi for symptom in symptoms for kpi in symptom.kpis))


def group_by_episode[A: Alert](
    alerts: Sequence[A], env: str, history: History, *, still_fire: bool
) -> list[tuple[list[A], list[Episode]]]:
    """Return the alerts that are about one episode, each group with the episodes to try; the newest episode first."""

    def list_episodes(alert: A) -> list[Episode]:
        return list_candidates(history, replace(ask_about([alert], env), still_fires=still_fire))

    groups = group_by(alerts, lambda alert: next((episode.start for episode in list_episodes(alert)), 0))
    return [(groups[start], list_episodes(groups[start][0])) for start in sorted(groups, reverse=True)]


def group_by_cause[A: Alert](
    alerts: Sequence[A], env: str, onset: int | None, find_first_cause: Callable[[Question], str | None]
) -> Iterator[tuple[list[A], Question]]:
    """Yield the alerts that have the same best cause, with a question that has it. Those without one are left out."""
    by_symptom = defaultdict(list)
    for alert in alerts:
        # What alerted before a change began has another cause.
        if alert.since >= (onset or 0) - _ONSET_ERROR_MS:
            by_symptom[alert.symptom].append(alert)
    groups: dict[str, list[A]] = defaultdict(list)
    for own in by_symptom.values():
        if first := find_first_cause(ask_about(own, env)):
            groups[first] += own
    for service, own in groups.items():
        question = ask_about(own, env)
        if find_first_cause(question) != service:
            # Together, the alerts ask about more requests than each of them does.
            first_alerts = by_symptom[own[0].symptom]
            question = replace(ask_about(first_alerts, env), events=question.events)
        yield own, question


def explain_alerts(alerts: Sequence[Alert], env: str, onset: int | None, analysis: Analysis) -> list[Group]:
    """Return a group for each cause, and one with what was compared for all alerts that have none."""
    positions = {alert: position for position, alert in enumerate(alerts)}
    groups = []
    for own, question in group_by_cause(alerts, env, onset, analysis.find_first_cause):
        groups.append(Group(tuple(positions.pop(alert) for alert in own), analysis.write_report(question)))
    if positions:
        report = analysis.write_report(ask_about(list(positions), env))
        groups.append(Group(tuple(positions.values()), replace(report, verdict="unknown", causes=(), affected=())))
    return groups


def place_groups(groups: Iterable[Group], some: Sequence[Alert], alerts: Sequence[Alert]) -> list[Group]:
    """Return the groups of some alerts with their positions among all."""
    return [replace(group, positions=tuple(alerts.index(some[at]) for at in group.positions)) for group in groups]
