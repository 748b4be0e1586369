"""Checks the Prometheus of each environment: that it evaluates the project's rules, and that they have data."""

from collections.abc import Iterator, Sequence

from sightline_audit.doctor.prometheus_data import check_data
from sightline_audit.doctor.prometheus_rules import check_rules, check_series
from sightline_audit.doctor.verdicts import Verdict
from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of
from sightline_project.compiler import CompiledEnvironment
from sightline_slo.model import Slo
from sightline_slo.status.prometheus_api import IN_PROJECT, NAME_SERVER, PrometheusApi
from sightline_slo.status.prometheus_slos import list_recorded
from sightline_slo.status.server_connection import RefusalError


def check_prometheus(environments: Sequence[CompiledEnvironment], period: tuple[int, int]) -> Iterator[Verdict]:
    """Yield the verdicts on each server that has SLOs of these environments; `period` has two Unix seconds."""
    having = [compiled for compiled in environments if compiled.prometheus_slos]
    for server, same in group_by(having, lambda compiled: compiled.environment.prometheus).items():
        slos = [slo for compiled in same for slo in compiled.prometheus_slos]
        if server is None:
            # A project may have run its Datadog checks in CI since before it could name a server.
            message = f"no server is named for {count_of(len(slos), 'SLO')}, so no rule and no query was checked"
            has_datadog = any(part.kinds for compiled in environments for part in compiled.parts)
            yield Verdict("unknown" if has_datadog else "failed", "prometheus", message, NAME_SERVER)
            continue
        try:
            yield from _check_server(PrometheusApi(server, IN_PROJECT), slos, period)
        except SightlineError as error:
            yield Verdict.of("prometheus", error)
            yield Verdict("unknown", "data", f"the rules and queries of {count_of(len(slos), 'SLO')} were not checked")


def _check_server(api: PrometheusApi, slos: Sequence[Slo], period: tuple[int, int]) -> Iterator[Verdict]:
    recorded = list_recorded(api, period[1])
    yield Verdict("ok", "prometheus", api.address)
    try:
        loaded = api.list_rules()
        why = "the server lists no rules"
    except RefusalError as error:
        loaded = []
        why = f"the server does not list its rules: {error.why}"
    if recorded and not loaded:  # another server evaluates them, and writes to this one
        yield from check_series(slos, recorded, why)
    else:
        yield from check_rules(slos, loaded)
    yield from check_data(api, slos, *period)
    yield _check_alertmanagers(api, evaluates=bool(loaded) or not recorded)


def _check_alertmanagers(api: PrometheusApi, *, evaluates: bool) -> Verdict:
    try:
        count = api.count_alertmanagers()
    except SightlineError as error:
        return Verdict("unknown", "pages", f"the server does not list its Alertmanagers: {error.why}")
    if count:
        message = f"alerts go to {count_of(count, 'Alertmanager')}, whose routes and silences are not checked"
        return Verdict("ok", "pages", message)
    if not evaluates:
        return Verdict("unknown", "pages", "another server evaluates the rules; its Alertmanagers are not checked")
    fix = "name one under `alerting` in the server's configuration"
    return Verdict("failed", "pages", "the server sends its alerts to no Alertmanager", fix)
