"""Datadog: its operator, CSI driver and agents, and the monitors and SLOs in `ENV/datadog`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_datadog.document_files import file_name, to_json
from sightline_eks.components.datadog import checks, credentials, pods
from sightline_eks.components.datadog.agent import AGENT_IMAGE, CLUSTER_AGENT_IMAGE, build_agent
from sightline_eks.components.datadog.charts import NAMESPACE, build_driver, build_operator
from sightline_eks.components.datadog.monitors import list_monitors
from sightline_eks.components.datadog.slos import list_slos, render_admission
from sightline_eks.model.component import Component, Webhook

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.fleet import Environment


def build(env: Environment) -> Iterator[Component]:
    """Yield the three components, which each environment has."""
    yield build_operator(env)
    yield build_driver(env)
    documents = (*list_monitors(env), *list_slos(env))
    files = {f"datadog/{file_name(document)}": to_json(document) for document in documents} | render_admission(env)
    yield Component(
        pods.NAME,
        NAMESPACE,
        manifests={"agent.yaml": (build_agent(env),), "vault-ca.yaml": (credentials.build_authority(env),)},
        files={f"{env.name}/{path}": text for path, text in files.items()},
        images=(env.fleet.image(AGENT_IMAGE), env.fleet.image(CLUSTER_AGENT_IMAGE)),
        flows=(*pods.list_flows(env), *checks.list_flows(env)),
        webhooks=(Webhook(f"{pods.NAME}-webhook", pods.CLUSTER_AGENTS, pods.WEBHOOK_PORT),),
        vault_roles=(credentials.ROLE,),
    )
