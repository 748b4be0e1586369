"""Runs all checks in their order."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial

from sightline_core.errors import SightlineError
from sightline_core.http_client.network import find_proxy
from sightline_core.project.model import Project
from sightline_core.quantities import join_names
from sightline_datadog import settings
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import ExternalDocument
from sightline_datadog.query import tree
from sightline_datadog.sites import is_datadog
from sightline_project.compiler import CompiledEnvironment, compile_environment
from sightline_project.doctor.access import check_keys, check_reading, check_writing
from sightline_project.doctor.assumptions import check_assumptions
from sightline_project.doctor.endpoints import check_endpoints
from sightline_project.doctor.findings import Finding, report_unread
from sightline_project.doctor.handles import Directory
from sightline_project.doctor.inspection import check_logs, check_settings, collect
from sightline_project.doctor.installation import check_installation, has_extra
from sightline_project.doctor.late_data import Wait, check_ages, list_waits
from sightline_project.doctor.missing_data import DataCheck
from sightline_project.doctor.mixed_kinds import check_span_kinds
from sightline_project.doctor.pages import Alert, PageCheck, list_alerts
from sightline_project.doctor.prometheus import check_prometheus
from sightline_project.doctor.reader import BATCH_SIZE, DAY_S, Reader, UnreadError
from sightline_project.doctor.silence import Use, check_silence
from sightline_project.doctor.verdicts import Verdict
from sightline_project.loader import find_file, load_project
from sightline_project.part_compiler import read_external, report_failure

_NOT_CHECKED = Verdict("unknown", "data", "no permission, no query and no page was checked")
_PAGE_WITHOUT_HANDLE = "SLO048"


def examine(
    env: str | None, period: tuple[int, int], tell: Callable[[str], None], *, read_only: bool = False
) -> Iterator[Verdict]:
    """Yield the verdicts on the project, the installation and the target; `period` has two Unix seconds.

    With `read_only`, the key needs no permission to write.

    Raises:
        SightlineError: the project file cannot be read, or has no such environment.
    """
    project, findings, _ = load_project() if find_file() else (None, [], {})
    documents: list[Document] = []
    alerts: list[Alert] = []
    waits: list[Wait] = []
    kinds = {Kind.SLO, Kind.MONITOR, Kind.DASHBOARD}
    environments = [compile_environment(project, environment) for environment in project.select(env)] if project else []
    if project is not None:
        for compiled in environments:
            documents += [document for owned in compiled.documents.values() for document in owned]
            findings += compiled.findings
            alerts += _list_alerts(compiled)
            waits += [wait for owned in compiled.documents.values() for wait in list_waits(owned)]
        kinds = {document.kind for document in documents}
        for part in (part for part in project.unmanaged if part.area == "external"):
            try:
                external, part_findings, _ = read_external(part)
            except SightlineError as error:
                external, part_findings = [], [report_failure(part, error)]
            documents, findings = [*documents, *external], [*findings, *part_findings]
            alerts += list_alerts("", external)
            waits += list_waits(external)
    if first := next((finding for finding in findings if finding.is_error), None):
        fix = "run `sightline check`; files with errors are not checked"
        yield Verdict("failed", "project", first.message, fix, str(first.span or ""))
        broken = {finding.span.file for finding in findings if finding.is_error and finding.span}
        documents = [document for document in documents if document.span and document.span.file not in broken]
        alerts = [alert for alert in alerts if alert.document.span and alert.document.span.file not in broken]
        waits = [wait for wait in waits if wait.monitor.span and wait.monitor.span.file not in broken]
    elif project is None:
        yield Verdict("unknown", "project", "no sightline.yaml, so there are no queries", "run `sightline init`")
    else:
        yield Verdict("ok", "project", f"{project.name} ({project.file})")
    datadog = project is None or _uses_datadog(project, environments)
    yield from check_installation(sorted({part.area for part in project.parts}) if project else (), pushes=datadog)
    yield from check_prometheus(environments, period)
    if datadog:
        yield from _check_target(
            documents, alerts if project else None, waits, kinds=kinds, period=period, tell=tell, read_only=read_only
        )


def _uses_datadog(project: Project, environments: Sequence[CompiledEnvironment]) -> bool:
    """Whether Datadog is checked: always, unless all objects of these environments are for Prometheus."""
    parts = [part for compiled in environments for part in compiled.environment.parts]
    parts += [part for part in project.unmanaged if part.area == "external"]
    return not parts or not all(part.is_for_prometheus for part in parts)


def _list_alerts(compiled: CompiledEnvironment) -> Iterator[Alert]:
    warned = {finding.span for finding in compiled.findings if finding.code == _PAGE_WITHOUT_HANDLE}
    forgotten = [slo.key for part in compiled.parts for slo in part.slos if slo.places.name in warned]
    for owner, documents in compiled.documents.items():
        for alert in list_alerts(owner, documents, forgotten):
            yield replace(alert, moves=compiled.environment.moves)


def _check_target(
    documents: Sequence[Document],
    alerts: Sequence[Alert] | None,
    waits: Sequence[Wait],
    *,
    kinds: Collection[Kind],
    period: tuple[int, int],
    tell: Callable[[str], None],
    read_only: bool,
) -> Iterator[Verdict]:
    try:
        target = settings.resolve(os.environ)
        if not has_extra("datadog"):
            yield from (Verdict("unknown", "site", target.host), _NOT_CHECKED)
            return
        from sightline_datadog.transport import ClientTransport

        transport = ClientTransport(target, waiting=tell)
        keys = check_keys(transport)
        is_backend = not is_datadog(target.host) and transport.request("GET", "/api/local/v1/status").ok
    except SightlineError as error:
        yield from (Verdict.of("site", error), _NOT_CHECKED)
        return
    site = f"{target.host} (the local backend, not Datadog)" if is_backend else target.host
    proxy = find_proxy(target.host)
    yield Verdict("ok", "site", f"{site}, through the proxy {proxy.address}" if proxy else site)
    yield keys if target.has_keys or keys.state != "ok" else Verdict("ok", "keys", "none are set or needed")
    if keys.state != "ok":
        yield _NOT_CHECKED
        return
    reader = Reader(transport, lambda: period[1])
    try:
        yield from check_reading(transport, kinds)
        if not is_backend and not read_only:
            yield from check_writing(transport, kinds, target.app_key)
        yield from DataCheck(transport, *period, partial(_look_back, reader, period[1] - period[0])).run(
            documents, tell
        )
        yield from check_ages(transport, waits, period[1])
        yield from check_span_kinds(transport, documents, *period)
        yield from _check_monitors(reader, documents)
    except SightlineError as error:
        yield Verdict.of("data", error)
    if alerts is not None:
        yield from PageCheck(transport, Directory(None if is_backend else transport), period[1]).run(alerts, tell)
    tell("trying monitors, queries and endpoints")
    try:
        yield from check_assumptions(reader, [own for own in documents if not isinstance(own, ExternalDocument)])
        yield from check_endpoints(transport, _find_env(documents), period[1])
    except SightlineError as error:
        yield Verdict.of("site", error)
    tell("")


def _look_back(reader: Reader, since_s: int, queries: list[tree.MetricQuery]) -> dict[tree.MetricQuery, Finding | None]:
    """Return what the history says about empty queries. With less than a day, the user has asked for fresh data."""

    def check(query: tree.MetricQuery) -> Finding | None:
        try:
            return check_silence(reader, query, Use(is_established=False))
        except UnreadError as error:
            return report_unread(str(error))

    return dict(zip(queries, reader.run(check, queries), strict=True)) if since_s >= DAY_S else {}


def _check_monitors(reader: Reader, documents: Sequence[Document]) -> Iterator[Verdict]:
    """Yield the verdicts on thresholds, full windows and log searches."""
    monitors = [document for document in documents if document.kind is Kind.MONITOR]
    names: dict[Verdict, list[str]] = {}
    for start in range(0, len(monitors), BATCH_SIZE):
        batch = monitors[start : start + BATCH_SIZE]
        results = reader.run(
            lambda monitor: collect(check_settings(reader, monitor), check_logs(reader, monitor)), batch
        )
        for monitor, findings in zip(batch, results, strict=True):
            for finding in findings:
                verdict = Verdict(
                    "failed" if finding.health.is_fault else "unknown", "monitor", finding.evidence, finding.fix
                )
                names.setdefault(verdict, []).append(monitor.name)
    yield from (replace(verdict, where=join_names(found)) for verdict, found in names.items())


def _find_env(documents: Sequence[Document]) -> str:
    """Return an environment to ask for; any shows whether the key may ask."""
    tags = (str(tag) for document in documents for tag in document.body.get("tags") or ())
    return next((tag.removeprefix("env:") for tag in tags if tag.startswith("env:")), "prod")
