"""Decides which alerts are one incident, and when it gets a message. All I/O is in the source."""

import hashlib
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_datadog.monitor_groups import GroupState
from sightline_investigation.alert_groups import Alert, Group, Symptom, list_kpis
from sightline_investigation.model import Cause, Event, Gap, Report, Window
from sightline_investigation.output.phrases import HEADLINES
from sightline_investigation.sources.datadog.trace_metrics import MAX_LISTED
from sightline_investigation.watch.alert_status import find_end, find_start, has_resolved, is_firing, set_status
from sightline_investigation.watch.faults import is_earlier_fault, is_later_fault, is_same_fault
from sightline_investigation.watch.messages import describe_end, describe_incident
from sightline_investigation.watch.model import GONE, OK, Incident, Key, Message, QueuedMessage, State, TrackedAlert
from sightline_investigation.watch.seen_alerts import is_unseen, list_seen
from sightline_investigation.watch.sources import CauseSource

_MINUTE = 60_000
_SAME_INCIDENT_MS = 60 * _MINUTE
"""An alert that comes this long after the last one is news, even if an old alert with its cause still fires."""
_HANDOVER_MS = 5 * _MINUTE  # from the end of one alert to the start of the next, in one outage
_WAIT_FOR_OK_MS = 30 * _MINUTE  # for an alert that has gone to Warn or No Data
_RECHECK_SHARE = 4  # the pause between two checks is this part of the time since the last news
_MAX_RECHECK_MS = 15 * _MINUTE
_MAX_ANALYSES = 3  # in a poll, for new alerts; others wait for the next one
_MAX_UNEXPLAINED = 2  # incidents without a cause that open at once; more are probably one outage
_MAX_ENDED_ALERTS = 1000  # kept by an incident that never ends
_MAX_EVENTS = 200

_Explained = tuple[list[TrackedAlert], Report]


@dataclass(frozen=True, slots=True)
class Tracker:
    """Changes `state`, and puts its messages into the outbox."""

    state: State
    source: CauseSource
    warn: Callable[[str], None]

    def find_new(self, groups: Mapping[Key, GroupState]) -> list[GroupState]:
        """Return the unmuted groups that fire and are not tracked, or that have fired and ended since the last poll."""
        known = {tracked.key for tracked in self.state.pending}
        for tracked in self._list_tracked():
            listed = groups.get(tracked.key)
            is_back = tracked.status == GONE and listed is not None and listed.fired_at == tracked.fired_at
            if (tracked.ended_at is None or is_back) and not has_resolved(tracked, listed):
                known.add(tracked.key)
        new = []
        for key, group in groups.items():
            if (group.firing or is_unseen(self.state, group)) and not group.muted and key not in known:
                new.append(group)
        return new

    def find_unread(self, groups: Mapping[Key, GroupState]) -> list[GroupState]:
        """Return the groups of the alerts whose SLO or parts could not be read."""
        return [groups[tracked.key] for tracked in self._list_unread() if tracked.key in groups]

    def correct(self, alerts: Iterable[Alert]) -> None:
        """Take the symptoms of the alerts of `find_unread`."""
        symptoms = {(alert.monitor, alert.group): alert.symptom for alert in alerts}
        for tracked in self._list_unread():
            tracked.alert = replace(tracked.alert, symptom=symptoms.get(tracked.key, tracked.alert.symptom))

    def update(self, groups: Mapping[Key, GroupState], new: Iterable[Alert], now: int) -> None:
        """Take the states of a poll, with the alerts of `find_new`. A failing source only leaves causes unknown."""
        state = self.state
        state.polled_at = now
        state.seen = list_seen(state, groups.values(), now)
        state.pending += [TrackedAlert(alert, "Alert", groups[alert.monitor, alert.group].fired_at) for alert in new]
        state.pending = [row for row in state.pending if row.key not in groups or not groups[row.key].muted]
        alerts = [*self._list_tracked(), *state.pending]
        # An alert that fires again is tracked anew, since it may have another cause now.
        latest = {tracked.key: tracked for tracked in sorted(alerts, key=find_start)}
        for tracked in alerts:
            group = groups.get(tracked.key)
            if latest[tracked.key] is tracked:
                set_status(tracked, group, now)
            elif tracked.ended_at is None:
                tracked.status = OK
                tracked.ended_at = find_end(tracked, group, now)
        for _ in range(_MAX_ANALYSES):
            if batch := self._choose_batch(now):
                self._assign(batch, now)
        due = [incident for incident in state.incidents if self._is_due(incident, now)]
        if due:
            self._recheck(min(due, key=lambda incident: incident.checked_at), now)
        for incident in list(state.incidents):
            if _is_over(incident, now) and not any(_may_join(incident, tracked.alert) for tracked in state.pending):
                self._close(incident, groups, now)

    def _list_tracked(self) -> list[TrackedAlert]:
        return [tracked for incident in self.state.incidents for tracked in incident.alerts]

    def _list_unread(self) -> list[TrackedAlert]:
        firing = [tracked for tracked in self._list_tracked() if tracked.ended_at is None]
        return [tracked for tracked in (*firing, *self.state.pending) if tracked.alert.symptom.unread]

    def _choose_batch(self, now: int) -> list[TrackedAlert]:
        """Return pending alerts that the data covers, and that one analysis can explain together."""
        due = [
            tracked
            for tracked in self.state.pending
            if now >= max(tracked.alert.since + self.source.delay_ms, tracked.checked_at + self.source.retry_ms)
        ]
        due.sort(key=lambda tracked: (tracked.checked_at, -tracked.alert.since))
        batch: list[TrackedAlert] = []
        symptoms: set[Symptom] = set()
        for tracked in due:
            alert, first = tracked.alert, due[0].alert
            alike = alert.symptom.env == first.symptom.env and abs(alert.since - first.since) <= _SAME_INCIDENT_MS
            if alike and (alert.symptom in symptoms or len(symptoms) < MAX_LISTED):
                symptoms.add(alert.symptom)
                batch.append(tracked)
        return batch

    def _explain(self, alerts: Sequence[TrackedAlert], now: int, *, since: int = 0) -> list[_Explained]:
        """Return the alerts by cause. They are taken to have begun at `since` at the earliest."""
        env = alerts[0].alert.symptom.env
        traced = [tracked for tracked in alerts if tracked.alert.symptom.has_requests]
        others = [tracked for tracked in alerts if not tracked.alert.symptom.has_requests]
        asked = [replace(tracked.alert, since=max(tracked.alert.since, since)) for tracked in traced]
        try:
            groups = self.source.explain(asked, env, now) if asked else []
        except Exception as error:  # noqa: BLE001 - whatever stops an analysis, its alerts must still get a message
            reason = describe_error(error)
            self.warn(f"cannot investigate: {reason}")
            groups = [Group(tuple(range(len(asked))), _build_gap(env, Gap("telemetry", reason), now))]
        explained = [([traced[position] for position in group.positions], group.report) for group in groups]
        for unread, own in group_by(others, lambda tracked: tracked.alert.symptom.unread).items():
            reason = "the monitor is not about a service"
            if unread:
                reason = f"what the monitor is about could not be read: {unread}"
            explained.append((own, _build_gap(env, Gap("requests", f"none were compared, because {reason}"), now)))
        return explained

    def _assign(self, batch: Sequence[TrackedAlert], now: int) -> None:
        """Give an incident to the pending alerts whose answer is sure enough, or has been awaited long enough."""
        for tracked in batch:
            tracked.checked_at = now
            tracked.first_checked_at = tracked.first_checked_at or now
        explained = self._explain(batch, now)
        # The surest causes come first, so that doubtful alerts can join them.
        explained.sort(key=lambda pair: (not _is_likely(pair[1]), not pair[1].causes, -len(pair[0])))
        for alerts, report in explained:
            waited = min(tracked.first_checked_at or now for tracked in alerts) + self.source.patience_ms <= now
            suspect = report.causes[0].service if report.causes else ""
            held = any(tracked.suspect == suspect for tracked in alerts)
            for tracked in alerts:
                tracked.suspect = suspect
            if not suspect:
                symptom = alerts[0].alert.symptom
                if waited or not (symptom.has_requests or symptom.unread):
                    self._assign_unexplained(alerts, report, now)
            elif incident := self._find_by_cause(alerts, report):
                self._join(incident, alerts)
            elif _is_likely(report) or held or waited:
                self._open(alerts, report, now)

    def _list_recent(self, alert: Alert) -> list[Incident]:
        return [incident for incident in self.state.incidents if _may_join(incident, alert)]

    def _find_by_cause(self, alerts: Sequence[TrackedAlert], report: Report) -> Incident | None:
        """Return the incident with this cause, else one that explains a doubtful cause, or that this one explains."""
        service = report.causes[0].service
        incidents = self._list_recent(alerts[0].alert)
        for incident in incidents:
            if is_same_fault(report, incident.report) or _has_announced(incident, report):
                return incident
        for incident in incidents:
            if is_later_fault(report, incident.report) or is_later_fault(incident.report, report):
                continue
            if incident.cause and not _is_likely(report) and service in _list_reached(incident.report):
                return incident
            if not incident.cause and not _list_reached(report).isdisjoint(_list_services(incident)):
                incident.suspect = service
                return incident
        return None

    def _assign_unexplained(self, alerts: Sequence[TrackedAlert], report: Report, now: int) -> None:
        """An alert without a cause belongs to the incident that reaches its service, else to one of that service."""
        by_subject: dict[str | int, list[TrackedAlert]] = defaultdict(list)
        for tracked in alerts:
            related = [incident for incident in self._list_recent(tracked.alert) if _concerns(incident, tracked.alert)]
            if related:
                self._join(related[-1], [tracked])
            elif tracked.alert.symptom.journeys and report.failed_run:
                by_subject[""].append(tracked)  # the report has one run, which a second message would repeat
            else:
                by_subject[tracked.alert.symptom.service or tracked.alert.monitor].append(tracked)
        groups = list(by_subject.values())
        if len(groups) > _MAX_UNEXPLAINED:
            groups = [[tracked for group in groups for tracked in group]]
        for group in groups:
            self._open(group, report, now)

    def _join(self, incident: Incident, alerts: Sequence[TrackedAlert]) -> None:
        joining = {tracked.key for tracked in alerts}
        self.state.pending = [tracked for tracked in self.state.pending if tracked.key not in joining]
        incident.alerts += alerts
        ended = [tracked for tracked in incident.alerts if tracked.ended_at is not None]
        for tracked in ended[1:-_MAX_ENDED_ALERTS]:
            incident.alerts.remove(tracked)

    def _open(self, alerts: Sequence[TrackedAlert], report: Report, now: int) -> None:
        first = min((tracked.alert for tracked in alerts), key=lambda alert: alert.since)
        name = hashlib.sha256(ascii((first.monitor, first.group, first.since, now)).encode()).hexdigest()[:8]
        incident = Incident(name, first.symptom.env or report.env, [], report, now, now)
        self._join(incident, alerts)
        self.state.incidents.append(incident)
        self._announce(incident, report, now)

    def _announce(self, incident: Incident, report: Report, now: int, news: str | None = None) -> None:
        causes = tuple(replace(cause, charts=()) for cause in report.causes[:1])
        impact = tuple(replace(row, charts=()) for row in report.impact)
        report = self.source.complete(replace(report, causes=causes, impact=impact))
        if kpis := list_kpis(tracked.alert.symptom for tracked in incident.alerts):
            report = self.source.add_losses(report, kpis)
        incident.report = replace(report, timeline=(), episodes=())
        incident.suspect = ""
        incident.shared_cause = ""
        incident.timeline += [event for event in report.timeline if event.kind != "alert"]
        if cause := incident.cause:
            incident.timeline.append(
                Event(now, "cause", f"{HEADLINES[cause.confidence]}: {cause.title}", cause.service)
            )
        incident.timeline = list(dict.fromkeys(incident.timeline))[:_MAX_EVENTS]
        self._send(incident, describe_incident(incident, now, self._link(incident), news))

    def _is_due(self, incident: Incident, now: int) -> bool:
        """Whether to check the cause again: soon if it is in doubt, and less often as the last news gets older."""
        news_at = max((event.at for event in incident.timeline if event.kind == "cause"), default=incident.opened_at)
        pause = min(max((incident.checked_at - news_at) // _RECHECK_SHARE, 2 * self.source.retry_ms), _MAX_RECHECK_MS)
        if incident.suspect:
            pause = self.source.retry_ms
        return now >= incident.checked_at + pause and bool(_list_traced(incident))

    def _recheck(self, incident: Incident, now: int) -> None:
        """Announce a later fault whose cause is likely, and any other cause once two checks in a row have named it."""
        incident.checked_at = now
        alerts = _list_traced(incident)
        symptoms = list(dict.fromkeys(tracked.alert.symptom for tracked in alerts))[:MAX_LISTED]
        alerts = [tracked for tracked in alerts if tracked.alert.symptom in symptoms]
        explained = [pair for pair in self._explain(alerts, now, since=now) if pair[1].causes]
        explained.sort(key=lambda pair: (not _is_likely(pair[1]), -len(pair[0])))
        reports = [report for _, report in explained if not _has_announced(incident, report)]
        previous, incident.suspect = incident.suspect, ""
        later = [report for report in reports if is_later_fault(report, incident.report)]
        if reports and not later and _brings_trigger(reports[0], incident):
            self._announce(incident, reports[0], now, "A trigger was found.")
            return
        if not later and not (reports and _replaces(reports, incident.cause)):
            return
        report = (later or reports)[0]
        service = report.causes[0].service
        others = [other for other in self._list_recent(replace(alerts[0].alert, since=now)) if other is not incident]
        if any(is_same_fault(report, other.report) or _has_announced(other, report) for other in others):
            # That one's message has said it. A later fault does not keep this one from having ended.
            if not later:
                incident.shared_cause = service
        elif later and (service == previous or _is_likely(report)):
            has_ended = report.causes[0].ended_at is not None
            self._announce(incident, report, now, f"Another fault has {'come and gone' if has_ended else 'begun'}.")
        elif service == previous:
            self._announce(incident, report, now, "The cause has changed.")
        else:
            incident.suspect = service

    def _close(self, incident: Incident, groups: Mapping[Key, GroupState], now: int) -> None:
        # What ended it, such as a rollback, came after the last message.
        if services := sorted({*_list_reached(incident.report), *_list_services(incident)})[:MAX_LISTED]:
            window = Window(incident.report.window.end, now)
            incident.timeline += self.source.list_deployments(incident.report.env, services, window)
        self.state.incidents.remove(incident)
        firing = {tracked.key for tracked in incident.alerts if is_firing(groups.get(tracked.key))}
        related = [
            tracked.alert
            for other in self.state.incidents
            if other.env == incident.env and _list_causes(other) & _list_causes(incident)
            for tracked in other.alerts
            if tracked.ended_at is None and tracked.key not in firing
        ]
        self._send(incident, describe_end(incident, now, self._link(incident), firing, related))

    def _link(self, incident: Incident) -> str:
        return self.source.link_monitor(incident.alerts[0].alert.monitor)

    def _send(self, incident: Incident, message: Message) -> None:
        incident.messages += 1
        self.state.outbox.append(QueuedMessage(message))


def describe_error(error: Exception) -> str:
    """Return an error as one line."""
    if isinstance(error, SightlineError):
        return error.describe()
    return f"{type(error).__name__}: {error}"


def _may_join(incident: Incident, alert: Alert) -> bool:
    """Whether an alert began about when one of the incident did, and before that one had been over for long."""
    envs = {incident.env, alert.symptom.env} - {""}
    return len(envs) <= 1 and any(
        abs(tracked.alert.since - alert.since) <= _SAME_INCIDENT_MS
        and (tracked.ended_at is None or alert.since <= tracked.ended_at + _HANDOVER_MS)
        for tracked in incident.alerts
    )


def _is_over(incident: Incident, now: int) -> bool:
    """Whether all alerts have ended. One that is gone must stay so: a list that is paged through can miss a monitor."""
    for tracked in {tracked.key: tracked for tracked in incident.alerts}.values():
        wait_ms = 1 if tracked.status in {OK, GONE} else _WAIT_FOR_OK_MS
        if tracked.ended_at is None or now < tracked.ended_at + wait_ms:
            return False
    return True


def _has_announced(incident: Incident, report: Report) -> bool:
    """Whether a report is about an earlier fault than the incident's last message, and another message has named it."""
    named = {event.service for event in incident.timeline if event.kind == "cause" and event.at >= report.window.start}
    return is_earlier_fault(report, incident.report) and report.causes[0].service in named


def _is_likely(report: Report) -> bool:
    return bool(report.causes) and report.causes[0].confidence == "likely"


def _replaces(reports: Sequence[Report], known: Cause | None) -> bool:
    """Whether the first report's cause is news. A recovery also changes traffic, so it must explain a symptom."""
    if known is None:
        return True
    if any(report.causes[0].service == known.service for report in reports):
        return False
    best, *others = reports[0].causes
    is_gone = all(cause.service != known.service for cause in others)
    return best.confidence == "likely" or (best.share is not None and is_gone)


def _brings_trigger(report: Report, incident: Incident) -> bool:
    """Whether the known cause now has a sure trigger from before the alerts: a pipeline may report only at its end."""
    known, cause = incident.cause, report.causes[0]
    if known is None or cause.trigger is None or cause.service != known.service:
        return False
    # A restart only stands in for the change that has not been reported yet.
    if known.trigger and known.trigger.kind != "restart":
        return False
    return cause.confidence == "likely" and cause.trigger.at <= min(tracked.alert.since for tracked in incident.alerts)


def _list_reached(report: Report) -> set[str]:
    """Return the first cause, and the services that suffer from it."""
    return {name for cause in report.causes[:1] for name in (cause.service, *cause.path, *report.affected)}


def _list_causes(incident: Incident) -> set[str]:
    return {incident.cause.service if incident.cause else "", incident.shared_cause} - {""}


def _list_services(incident: Incident) -> set[str]:
    return {tracked.alert.symptom.service for tracked in incident.alerts} - {""}


def _list_traced(incident: Incident) -> list[TrackedAlert]:
    return [tracked for tracked in incident.alerts if tracked.ended_at is None and tracked.alert.symptom.has_requests]


def _concerns(incident: Incident, alert: Alert) -> bool:
    if any(tracked.alert.monitor == alert.monitor for tracked in incident.alerts) and not alert.symptom.service:
        return True
    if alert.symptom.service:
        return alert.symptom.service in _list_reached(incident.report) | _list_services(incident)
    # A journey may use any service.
    return alert.symptom.has_requests and incident.cause is not None


def _build_gap(env: str, gap: Gap, now: int) -> Report:
    return Report("unknown", env, Window(now, now), None, missing=(gap,))
