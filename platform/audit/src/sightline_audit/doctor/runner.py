"""Runs all checks in their order."""

import os
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from sightline_audit.doctor.access import check_keys, check_log_monitors, check_reading, check_writing
from sightline_audit.doctor.assumptions import check_assumptions
from sightline_audit.doctor.causes import check_causes
from sightline_audit.doctor.endpoints import check_endpoints
from sightline_audit.doctor.event_intake import check_event_intake
from sightline_audit.doctor.installation import check_installation, has_extra
from sightline_audit.doctor.missing_data import DataCheck
from sightline_audit.doctor.mixed_kinds import check_span_kinds
from sightline_audit.doctor.monitors import KINDS, FindLive, check_firing, needs_each_query, to_verdicts
from sightline_audit.doctor.pages import Alert, PageCheck, list_alerts
from sightline_audit.doctor.prometheus import check_prometheus
from sightline_audit.doctor.verdicts import Verdict
from sightline_audit.health.handles import Directory
from sightline_audit.health.reader import Reader
from sightline_core.errors import SightlineError
from sightline_core.http_client.network import find_proxy
from sightline_core.project.model import Project
from sightline_datadog import settings
from sightline_datadog.checks import CANNOT_WORK
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import ExternalDocument
from sightline_datadog.sites import is_datadog
from sightline_project.compiler import CompiledEnvironment, compile_environment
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
    owned: dict[str, list[Document]] = {}
    alerts: list[Alert] = []
    kinds = {Kind.SLO, Kind.MONITOR, Kind.DASHBOARD}
    environments = [compile_environment(project, environment) for environment in project.select(env)] if project else []
    if project is not None:
        for compiled in environments:
            for owner, documents in compiled.documents.items():
                owned.setdefault(owner, []).extend(documents)
            findings += compiled.findings
            alerts += _list_alerts(compiled)
        kinds = {document.kind for documents in owned.values() for document in documents}
        for part in (part for part in project.unmanaged if part.area == "external"):
            try:
                external, part_findings, _ = read_external(part)
            except SightlineError as error:
                external, part_findings = [], [report_failure(part, error)]
            owned.setdefault("", []).extend(external)
            findings += part_findings
            alerts += list_alerts("", external)
    if first := next((finding for finding in findings if finding.is_error), None):
        fix = "run `sightline check`; invalid files are not checked"
        yield Verdict("failed", "project", first.message, fix, str(first.span or ""))
        invalid = [finding for finding in findings if finding.is_error and finding.code not in CANNOT_WORK]
        broken = {finding.span.file for finding in invalid if finding.span}
        for documents in owned.values():
            documents[:] = [document for document in documents if document.span and document.span.file not in broken]
        alerts = [alert for alert in alerts if alert.document.span and alert.document.span.file not in broken]
    elif project is None:
        yield Verdict("unknown", "project", "no sightline.yaml, so there are no queries", "run `sightline init`")
    else:
        yield Verdict("ok", "project", f"{project.name} ({project.file})")
    datadog = project is None or _uses_datadog(project, environments)
    yield from check_installation(sorted({part.area for part in project.parts}) if project else (), pushes=datadog)
    yield from check_prometheus(environments, period)
    yield from check_causes(environments, period)
    if datadog:
        yield from _check_target(
            owned, alerts if project else None, kinds=kinds, period=period, tell=tell, read_only=read_only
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
    owned: Mapping[str, Sequence[Document]],
    alerts: Sequence[Alert] | None,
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
        keys = check_keys(transport, target)
        is_backend = not is_datadog(target.host) and transport.request("GET", "/api/local/v1/status").ok
    except SightlineError as error:
        yield from (Verdict.of("site", error), _NOT_CHECKED)
        return
    site = f"{target.host} (the local backend, not Datadog)" if is_backend else target.host
    proxy = find_proxy(target.host)
    yield Verdict("ok", "site", f"{site}, through the proxy {proxy.address}" if proxy else site)
    yield keys
    if keys.state != "ok":
        yield _NOT_CHECKED
        return
    reader = Reader(transport, lambda: period[1])
    documents = [document for declared in owned.values() for document in declared]
    pages = PageCheck(transport, Directory(None if is_backend else transport), period[1])
    try:
        yield from check_reading(transport, kinds)
        if not is_backend and not read_only:
            yield from check_writing(transport, kinds, target)
        if not read_only:
            yield from check_log_monitors(
                transport, [own for own in documents if not isinstance(own, ExternalDocument)]
            )
        pages.read(alerts or (), tell)
        yield from _check_data(reader, owned, pages.find_live, period[1] - period[0], tell)
        yield from check_span_kinds(transport, documents, *period)
    except SightlineError as error:
        yield Verdict.of("data", error)
    if alerts is not None:
        yield from pages.run(alerts, tell)
    tell("trying monitors, queries and endpoints")
    try:
        yield from check_assumptions(reader, [own for own in documents if not isinstance(own, ExternalDocument)])
        yield from check_endpoints(transport, _find_env(documents), period[1])
        yield check_event_intake(target)
    except SightlineError as error:
        yield Verdict.of("site", error)
    tell("")


def _check_data(
    reader: Reader,
    owned: Mapping[str, Sequence[Document]],
    find_live: FindLive,
    since_s: int,
    tell: Callable[[str], None],
) -> Iterator[Verdict]:
    """Yield the verdicts on monitors and SLOs, and then those on the queries that must each have recent data."""
    tell("reading the data of monitors and SLOs")
    results = check_firing(reader, owned, find_live)
    strict = [document for declared in owned.values() for document in declared if document.kind not in KINDS]
    strict += [document for document, findings in results if needs_each_query(document, findings, since_s)]
    yield from to_verdicts(results, since_s)
    yield from DataCheck(reader, since_s).run(strict, tell)


def _find_env(documents: Sequence[Document]) -> str:
    """Return an environment to ask for; any shows whether the key may ask."""
    tags = (str(tag) for document in documents for tag in document.body.get("tags") or ())
    return next((tag.removeprefix("env:") for tag in tags if tag.startswith("env:")), "prod")
