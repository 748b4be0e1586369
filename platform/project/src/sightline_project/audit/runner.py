"""Runs an audit: lists the objects, checks them in batches, replays monitors, and builds the report."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from urllib.parse import quote

from sightline_core.outputs.times import format_elapsed, format_time
from sightline_core.progress import Progress
from sightline_core.quantities import count_of
from sightline_core.suggestions import KnownNames, suggestion
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitor_groups import has_tags, is_paging
from sightline_datadog.monitor_roles import ParsedMonitor, Role
from sightline_datadog.query import canonical, tree
from sightline_datadog.references import Address
from sightline_datadog.transport_protocol import Transport
from sightline_project.audit.checkpoint import Checkpoint, fingerprint
from sightline_project.audit.firing import LATE_OR_STOPPED, FiringCheck, list_metric_queries, weigh, weigh_alerting
from sightline_project.audit.model import Entry, Report, Service
from sightline_project.audit.noise import check_noise
from sightline_project.audit.organisation import list_parts, read_organisation
from sightline_project.audit.parts import check_parts
from sightline_project.audit.reach import UNCONFIRMED, check_handles, check_mutes, list_routed
from sightline_project.audit.services import find_unwatched, read_services
from sightline_project.doctor.findings import FAILED_REQUEST, Chart, Finding, Health, find_worst, report_unread
from sightline_project.doctor.handles import Directory
from sightline_project.doctor.inspection import collect
from sightline_project.doctor.pages import list_recipients
from sightline_project.doctor.reader import BATCH_SIZE, DAY_S, MAX_LOOKUPS, Reader, UnreadError
from sightline_project.doctor.replay import Agreement, Replay, replay
from sightline_project.doctor.triggers import WEEK_S, list_last_triggers, read_triggers

REPLAY_BATCH_DAYS = 10
SECOND_READING_S = 70
_INTERRUPTED = report_unread("the audit was interrupted")


@dataclass(frozen=True, slots=True)
class Request:
    """What to audit: the objects with all `tags`. `source` names the target, and `app` is its address for browsers."""

    source: str
    app: str = ""
    tags: Sequence[str] = ()
    max_replays: int = 0
    replay_s: int = DAY_S


class Audit:
    """One run. Creating it lists the objects, and raises `SightlineError` if the monitors cannot be listed."""

    def __init__(
        self,
        transport: Transport,
        request: Request,
        checkpoint: Checkpoint,
        tell: Callable[[str], None],
        *,
        clock: Callable[[], float] = time.time,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self._request = request
        self._checkpoint = checkpoint
        self._tell = tell
        self._clock = clock
        self._sleep = sleep
        self._reader = Reader(transport, clock)
        tell("listing monitors, SLOs and alert events")
        self._organisation = read_organisation(transport)
        self._check = FiringCheck(self._reader, self._organisation)
        self._triggers = read_triggers(self._reader)
        documents = self._organisation.documents.values()
        self._selected = [document for document in documents if has_tags(document.body.get("tags") or (), request.tags)]
        self._parts = {part for document in documents for part in list_parts(document)}
        self._firing = {document.address: [_INTERRUPTED] for document in self._organisation.add_parts(self._selected)}
        self._notifying = {document.address: [_INTERRUPTED] for document in self._selected}
        self._charts: dict[Address, Chart | None] = {}
        self._replays: dict[Address, Replay] = {}
        self._unwatched: list[Service] = []
        self._failures = list(filter(None, [*self._organisation.unread.values(), self._triggers.failure]))
        self._left_out: list[str] = []
        self.was_interrupted = False

    @property
    def has_more(self) -> bool:
        """Whether it stopped before the end of its work."""
        return self.was_interrupted or self._reader.lookups > MAX_LOOKUPS

    def run(self) -> Report:
        """Return the report; after Ctrl-C, of what is known by then."""
        if self._checkpoint.findings:
            began = format_time(self._checkpoint.began)
            self._left_out.append(f"data that the unfinished audit of {began} had read was not read again")
        known = {tag for document in self._organisation.documents.values() for tag in document.body.get("tags") or ()}
        for tag in self._request.tags:
            if not has_tags(known, [tag]):
                self._left_out.append(f"nothing has the tag {tag}; {suggestion(tag, KnownNames(known), 'check it')}")
        try:
            self._check_notifications()
            self._check_queries()
            read_at = self._reader.now
            self._replay_monitors()
            self._read_again(read_at + SECOND_READING_S)
            self._check_services()
        except KeyboardInterrupt:
            self.was_interrupted = True
            self._failures.append(_INTERRUPTED.evidence)
        self._tell("")
        return self._build_report()

    def _in_batches(self, what: str, documents: Sequence[Document], size: int) -> Iterator[Sequence[Document]]:
        progress = Progress(what, self._tell)
        progress.expect(len(documents))
        for start in range(0, len(documents), size):
            progress.done = start
            self._tell(progress.line())
            yield documents[start : start + size]

    def _check_notifications(self) -> None:
        directory = Directory(self._reader.transport)
        for batch in self._in_batches("looking up handles", self._selected, 10):
            for document in batch:
                self._notifying[document.address] = list(self._check_notification(document, directory))

    def _check_notification(self, document: Document, directory: Directory) -> Iterator[Finding]:
        is_used = document.address in self._parts
        if document.kind is Kind.SLO:
            if not is_used:
                yield Finding(Health.NO_FAULT, "alert", "no monitor alerts on this SLO")
            return
        if issues := self._organisation.quality.get(document.id):
            yield Finding(Health.NO_FAULT, "quality", f"Datadog's Monitor Quality reports {', '.join(issues)}")
        if not list_recipients(document.body):
            if is_used or _is_silent_by_design(ParsedMonitor(document.body)):
                return
            if Kind.SLO in self._organisation.unread:  # it may only feed an SLO
                yield report_unread(self._organisation.unread[Kind.SLO])
                return
        yield from check_mutes(document, self._reader.now)
        yield from check_handles(document, self._organisation, directory)
        yield from check_noise(document.body, self._triggers)

    def _check_queries(self) -> None:
        pending = []
        for document in self._organisation.add_parts(self._selected):
            if fingerprint(document) in self._checkpoint.findings:
                self._firing[document.address] = self._checkpoint.findings[fingerprint(document)]
            else:
                pending.append(document)
        # Monitors with the same queries come together, and share requests.
        pending.sort(
            key=lambda document: [(query.metric, canonical(query)) for query in list_metric_queries([document])]
        )
        self._read_data(pending)

    def _read_again(self, at: int) -> None:
        """Read old points again at a later Unix second: late data has advanced by then, and stopped data has not."""
        doubtful = [address for address, findings in self._firing.items() if _has(findings, LATE_OR_STOPPED)]
        while doubtful and self._clock() < at:
            self._tell(f"waiting {at - self._clock():.0f} s, to tell late data from data that has just stopped")
            self._sleep(1)
        self._read_data([self._organisation.documents[address] for address in doubtful])

    def _read_data(self, documents: Sequence[Document]) -> None:
        def inspect(document: Document) -> list[Finding]:
            findings = self._check.run(document)
            if find_worst([*findings, *self._notifying.get(document.address, ())]).is_fault:
                self._charts[document.address] = self._check.draw(document)
            return self._add_charts(document, findings)

        for batch in self._in_batches("reading data", documents, BATCH_SIZE):
            for document, findings in zip(batch, self._reader.run(inspect, batch), strict=True):
                self._firing[document.address] = findings
                if not _has(findings, FAILED_REQUEST) and not _has(findings, LATE_OR_STOPPED):
                    self._checkpoint.findings[fingerprint(document)] = findings
            self._checkpoint.save()

    def _add_charts(self, document: Document, findings: Sequence[Finding]) -> list[Finding]:
        chart = self._charts.get(document.address)
        return [
            replace(finding, chart=finding.chart or chart) if finding.health.is_fault else finding
            for finding in findings
        ]

    def _check_services(self) -> None:
        self._tell("listing services")
        try:
            if Kind.SLO in self._organisation.unread:
                raise UnreadError("an SLO may watch any of them")  # noqa: TRY301 - reported like the other reasons
            (services,) = self._reader.run(read_services, [self._reader])
        except UnreadError as error:
            self._failures.append(f"services were not checked: {error}")
            return
        if not services:
            self._left_out.append("no service was checked, because APM shows no traffic in the last day")
        elif self._request.tags:
            others = set(find_unwatched(services, self._selected))
            services = {service: operations for service, operations in services.items() if service not in others}
            self._left_out.append("services that no selected monitor or SLO names were not checked")
        verdicts = {document.address: find_worst(self._list_findings(document)) for document in self._selected}
        watchers = [
            document
            for document in self._organisation.documents.values()
            if (document.kind is Kind.SLO or self._pages(document))
            and verdicts.get(document.address) not in {Health.CANNOT_FIRE, Health.REACHES_NOBODY}
        ]
        # The queries of the parts say more exactly what is watched than the tags of the whole.
        parts = [part for part in self._organisation.add_parts(watchers) if not list_parts(part)]
        alive = [part for part in parts if verdicts.get(part.address) is not Health.CANNOT_FIRE]
        self._unwatched = find_unwatched(services, alive)

    def _replay_monitors(self) -> None:
        monitors = [
            document
            for document in self._selected
            if isinstance(monitor_query(document), tree.MetricAlert)
            and not any(finding.check in {"data", FAILED_REQUEST} for finding in self._firing[document.address])
        ]
        monitors.sort(key=lambda monitor: (not self._pages(monitor), -max(list_last_triggers(monitor.body), default=0)))
        length_s = self._request.replay_s
        saved = self._checkpoint.replays

        def run(monitor: Document) -> Replay:
            key = f"{fingerprint(monitor)} {length_s}"
            try:
                saved[key] = saved.get(key) or replay(self._reader, monitor.body, self._triggers, length_s)
            except UnreadError as error:
                self._failures.append(f"some monitors were not replayed: {error}")
                return Replay(Agreement.NOT_REPLAYED, str(error))
            return saved[key]

        if skipped := len(monitors[self._request.max_replays :]):
            self._left_out.append(f"the replay left out {count_of(skipped, 'metric monitor')}; see --max-replays")
        size = max(REPLAY_BATCH_DAYS * DAY_S // max(length_s, DAY_S), 1)
        for batch in self._in_batches("replaying", monitors[: self._request.max_replays], size):
            self._replays.update(zip((monitor.address for monitor in batch), self._reader.run(run, batch), strict=True))
            self._checkpoint.save()

    def _pages(self, document: Document) -> bool:
        if document.kind is Kind.SLO or ParsedMonitor(document.body).is_part:
            return False
        handles = [*list_recipients(document.body), *list_routed(document, self._organisation)]
        if not handles and document.address in self._parts:
            return False
        return is_paging({**document.body, "message": " ".join(handle.text for handle in handles)})

    def _list_findings(self, document: Document) -> list[Finding]:
        now = self._reader.now
        firing = collect(self._firing[document.address], check_parts(document, self._organisation, self._firing, now))
        weighed = [weigh(weigh_alerting(finding, document, now), document, now) for finding in firing]
        findings = self._add_charts(document, collect(weighed, self._notifying[document.address]))
        return sorted(findings, key=lambda finding: finding.health.rank)

    def _build_entry(self, document: Document) -> Entry:
        body = document.body
        is_slo = document.kind is Kind.SLO
        queries = dict.fromkeys(map(canonical, list_metric_queries([document]))) if is_slo else [str(body.get("query"))]
        path = "slo?slo_id=" if is_slo else "monitors/"
        return Entry(
            kind=str(document.kind),
            id=document.id,
            name=str(body.get("name") or ""),
            query=", ".join(queries),
            team=", ".join(sorted(ParsedMonitor(body).list_values("team:"))),
            url=self._request.app and f"{self._request.app}/{path}{quote(document.id, safe='')}",
            pages=self._pages(document),
            findings=tuple(self._list_findings(document)),
            replay=self._replays.get(document.address),
        )

    def _build_report(self) -> Report:
        entries = list(map(self._build_entry, self._selected))
        failures = Counter(dict.fromkeys(self._failures, 0))
        failures.update(
            finding.evidence for entry in entries for finding in entry.findings if finding.check == FAILED_REQUEST
        )
        left_out = [
            f"{reason} ({number} not fully checked)" if number else reason for reason, number in failures.items()
        ]
        if unconfirmed := sum(_has(entry.findings, UNCONFIRMED) for entry in entries):
            monitors = count_of(unconfirmed, "monitor")
            left_out.append(f"the API cannot confirm that the handles of {monitors} exist; a test notification can")
        if 0 < (covered_s := self._triggers.until - self._triggers.since) < WEEK_S:
            left_out.append(f"there are too many alert events, so flapping was counted for {format_elapsed(covered_s)}")
        left_out += self._left_out
        return Report(self._request.source, self._reader.now, entries, self._unwatched, left_out, not failures)


def _is_silent_by_design(monitor: ParsedMonitor) -> bool:
    """Whether another monitor pages in its place without naming it. Other parts are orphans without their composite."""
    return monitor.role is Role.SITE_CHECK or (monitor.role is Role.WINDOW and bool(monitor.part_ids))


def _has(findings: Sequence[Finding], check: str) -> bool:
    return any(finding.check == check for finding in findings)
