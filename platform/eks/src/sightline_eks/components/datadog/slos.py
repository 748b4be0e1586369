"""The SLOs of an environment: its API server's, the shop's from `slo/specs/shop`, and those of Kyverno's admission.

The first two know no environment. They are compiled once, and each environment gets a copy that counts only its events.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.files import read_texts
from sightline_core.shop_files import shop_path
from sightline_datadog.document_files import file_name, to_json
from sightline_datadog.documents import Document
from sightline_eks.components.datadog.monitors import link_runbook, link_runbooks
from sightline_eks.model.component import Json
from sightline_signing.monitoring.files import AGENT, SLOS, render_monitoring
from sightline_signing.monitoring.monitors import Routing
from sightline_slo.backends.datadog.documents import documents
from sightline_slo.compiler import compile_builtin_specs
from sightline_slo.model import Backend, Events, Query, Slo

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_REQUESTS = "kube_apiserver.apiserver_request_total.count"
_DURATIONS = "kube_apiserver.request_duration_seconds.count"
_FILTER = re.compile(r"(?<!by )\{(\*)?")


def list_slos(env: Environment) -> list[Document]:
    """Return the SLOs with their burn-rate monitors."""
    team = {"team": env.fleet.shared.team}
    slos = [
        _adapt(env, slo, f"kube_cluster_name:{env.name}", "webhook-blocks-pods", team) for slo in _compile_cluster()
    ]
    if env.spec.shop:
        slos += (_adapt(env, slo, f"env:{env.name}", "pods-crashing", {}) for slo in _compile_shop())
    return documents(slos)


def _describe_cluster() -> Json:
    # Kubernetes promises one second for requests on one object; a list may take longer, and a watch has no end.
    single = "!verb:list,!verb:watch,!verb:connect"
    errors = {"error_query": _count(_REQUESTS, "code:5*"), "total_query": _count(_REQUESTS, "*")}
    latency = {
        "good_query": _count(_DURATIONS, f"{single},upper_bound:1.0"),
        "total_query": _count(_DURATIONS, f"{single},upper_bound:none"),
    }
    slos = [
        {
            "name": "availability",
            "description": "Requests to the API server without a server error.",
            "objective": 99.9,
            "sli": {"events": {"datadog": errors}},
            "alerting": {"name": "ApiServerErrors"},
        },
        {
            "name": "latency",
            "description": "Requests for one object that the API server answered within a second.",
            "objective": 99,
            "sli": {"events": {"datadog": latency}},
            "alerting": {"name": "ApiServerSlow"},
        },
    ]
    return {"version": "sightline/v1", "service": "kube-apiserver", "slos": slos}


def _count(metric: str, where: str) -> str:
    return f"sum:{metric}{{{where}}}.as_count()"


@cache
def _compile_cluster() -> tuple[Slo, ...]:
    return compile_builtin_specs({"api-server.yaml": yaml_writer.dump(_describe_cluster())}).slos


@cache
def _compile_shop() -> tuple[Slo, ...]:
    # No journeys run in the cluster, and `orders-purchases` is there for its alert on missing traffic.
    slos = compile_builtin_specs(read_texts([str(shop_path("slo/specs/shop"))])).slos
    return tuple(slo for slo in slos if slo.kind != "journey" and slo.key != "orders-purchases")


def _adapt(env: Environment, slo: Slo, scope: str, runbook: str, labels: Mapping[str, str]) -> Slo:
    shared, sli = env.fleet.shared, slo.sli[Backend.DATADOG]
    if not isinstance(sli, Events):
        raise TypeError(f"the SLO {slo.key} does not count events")

    def limit(query: Query) -> Query:
        return replace(query, text=_FILTER.sub(lambda match: f"{{{scope}{'' if match[1] else ','}", query.text))

    return replace(
        slo,
        name=f"{slo.name}-{env.name}",
        labels={**slo.labels, **labels, "env": env.name},
        sli={Backend.DATADOG: Events(sli.bad and limit(sli.bad), sli.good and limit(sli.good), limit(sli.total))},
        alerts={severity: replace(alert, notify=shared.notify) for severity, alert in slo.alerts.items()},
        traffic_alert=None,  # the shop of a cluster may have no visitors; monitors on its pods page instead
        runbook=link_runbook(shared.repository, runbook),
    )


def render_admission(env: Environment) -> dict[str, str]:
    """Return the monitors, SLOs and tests of admission by their path in the environment; none without `signing`."""
    shared, policy = env.fleet.shared, env.admission
    routing = Routing(shared.notify, link_runbooks(shared.repository, "signing"), shared.team, env.spec.production)
    files = render_monitoring(policy, [env.name], routing) if policy else {}
    if files:
        # `checks` configures the agents.
        del files[AGENT]
        documents = compile_builtin_specs({SLOS: files[SLOS]}).documents
        files |= {f"datadog/{file_name(document)}": to_json(document) for document in documents}
    return files
