"""Checks the Jaeger and the Alertmanager with which `investigate` finds the cause of a page."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from sightline_audit.doctor.installation import has_extra
from sightline_audit.doctor.verdicts import Verdict
from sightline_core.errors import SightlineError
from sightline_core.installation import install_command
from sightline_core.lookup_indexes import group_by
from sightline_core.project.model import Environment, PrometheusServer
from sightline_core.quantities import count_of, join_names
from sightline_core.suggestions import suggestion
from sightline_investigation.model import Window
from sightline_investigation.sources.jaeger.api import NAME_JAEGER, JaegerApi
from sightline_investigation.sources.prometheus.alertmanager import AlertmanagerApi
from sightline_investigation.sources.prometheus.slos import name_service
from sightline_project.compiler import CompiledEnvironment
from sightline_slo.model import Slo
from sightline_slo.status.prometheus_api import IN_PROJECT, PrometheusApi


def check_causes(environments: Sequence[CompiledEnvironment], period: tuple[int, int]) -> Iterator[Verdict]:
    """Yield the verdicts on the servers that these environments name; `period` has two Unix seconds."""
    for server, same in group_by(environments, lambda compiled: compiled.environment.jaeger).items():
        if server is None:
            if any(compiled.environment.alertmanagers for compiled in same):
                yield Verdict("failed", "jaeger", "not configured, so the watcher cannot find causes", NAME_JAEGER)
            continue
        slos = [slo for compiled in same for slo in compiled.prometheus_slos]
        try:
            yield from _check_jaeger(server, slos, Window(period[0] * 1000, period[1] * 1000))
        except SightlineError as error:
            yield Verdict.of("jaeger", error)
    for same in group_by(environments, lambda compiled: compiled.environment.alertmanagers).values():
        yield from _check_alertmanagers(same[0].environment)
    if any(compiled.environment.jaeger for compiled in environments) and not has_extra("investigate"):
        yield Verdict("warning", "extras", "`investigate` is not installed here", install_command("investigate"))


def _check_jaeger(server: PrometheusServer, slos: Sequence[Slo], period: Window) -> Iterator[Verdict]:
    api = JaegerApi(server)
    known = api.list_services()
    yield Verdict("ok", "jaeger", api.address)
    by_service = group_by((slo for slo in slos if slo.kind != "journey"), name_service)
    traced = 0
    for service, own in by_service.items():
        if service in known and api.search(service, period, 1):
            traced += 1
            continue
        fix = "check that the service still sends its traces"
        if service not in known:
            others = f"Jaeger has those of {join_names(known)}" if known else "Jaeger has none at all"
            fix = suggestion(service, known, f"send them with OTEL_SERVICE_NAME={service}; {others}")
        message = f"`{service}` has none in this time, so its pages get no cause"
        yield Verdict("failed", "traces", message, fix, str(own[0].places.name))
    if traced:
        yield Verdict("ok", "traces", f"found for {traced} of {count_of(len(by_service), 'service')}")


def _check_alertmanagers(env: Environment) -> Iterator[Verdict]:
    for replica in env.alertmanagers:
        try:
            api = AlertmanagerApi(replica)
            api.list_alerts()
            api.read_start()
        except SightlineError as error:
            yield Verdict.of("alertmanager", error)
        else:
            yield Verdict("ok", "alertmanager", api.address)
    if not (env.alertmanagers and env.prometheus):
        return
    # The verdict on Prometheus has said why it does not answer.
    with suppress(SightlineError):
        count = PrometheusApi(env.prometheus, IN_PROJECT).count_alertmanagers()
        if count > len(env.alertmanagers):
            message = f"Prometheus sends to {count} replicas, and the watcher asks only {len(env.alertmanagers)}"
            yield Verdict("warning", "alertmanager", message, "list each one under `alertmanager` in sightline.yaml")
