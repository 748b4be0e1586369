"""Datadog: its operator, CSI driver and agents, and the monitors and SLOs in `ENV/datadog`."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_datadog.document_files import file_name, to_json
from sightline_eks.components import _addon
from sightline_eks.components.datadog import agent, checks, pods
from sightline_eks.components.datadog.agent import AGENT_IMAGE, CLUSTER_AGENT_IMAGE, ON_ALL_NODES, build_agent
from sightline_eks.components.datadog.monitors import list_monitors
from sightline_eks.components.datadog.pods import NAME
from sightline_eks.components.datadog.slos import list_slos, render_admission
from sightline_eks.components.datadog.sockets import APM_SOCKET, DOGSTATSD_SOCKET
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Namespace, Pods, Release, Webhook
from sightline_kube.builders import CONTAINER_SECURITY, STANDALONE_CONTAINER_SECURITY

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


NAMESPACE = Namespace(
    NAME, "privileged", "The agents read the logs and processes of their node, and the CSI driver mounts into pods."
)
_OPERATOR, _DRIVER = f"{NAME}-operator", f"{NAME}-csi-driver"


def build(env: Environment) -> Iterator[Component]:
    """Yield the three components, which each environment has."""
    yield _build_operator(env)
    yield _build_driver(env)
    documents = (*list_monitors(env), *list_slos(env))
    files = {f"datadog/{file_name(document)}": to_json(document) for document in documents} | render_admission(env)
    yield Component(
        NAME,
        NAMESPACE,
        manifests={"agent.yaml": (build_agent(env),), "vault-ca.yaml": (agent.build_authority(env),)},
        files={f"{env.name}/{path}": text for path, text in files.items()},
        images=(env.fleet.image(AGENT_IMAGE), env.fleet.image(CLUSTER_AGENT_IMAGE)),
        flows=(*pods.list_flows(env), *checks.list_flows(env)),
        webhooks=(Webhook(f"{NAME}-webhook", pods.CLUSTER_AGENTS, pods.WEBHOOK_PORT),),
        vault_roles=(agent.ROLE,),
    )


def _build_operator(env: Environment) -> Component:
    """Return the operator. It has no API key, and reaches only the API server."""
    image, operator = env.fleet.image(_OPERATOR), Pods(_OPERATOR, NAME, {"app.kubernetes.io/name": _OPERATOR})
    values = {
        "image": image.helm_values,
        **ON_SYSTEM_NODES,
        "resources": _addon.reserve(cpu="25m", memory="128Mi", memory_limit="512Mi"),
        "containerSecurityContext": STANDALONE_CONTAINER_SECURITY,
        "clusterRole": {"kubeletFineGrainedAuthorization": True},
        "operatorMetricsEnabled": "false",
        "collectOperatorMetrics": False,
    }
    return Component(
        _OPERATOR,
        NAMESPACE,
        Release(_OPERATOR, values),
        images=(image,),
        flows=(_addon.reach_api_server(env, operator, "the DatadogAgent and the objects that it makes of it"),),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def _build_driver(env: Environment) -> Component:
    """Return the CSI driver, which only mounts the sockets: it downloads no tracing libraries, and has no flows."""
    driver, registrar = env.fleet.image(_DRIVER), env.fleet.image(f"{NAME}-csi-registrar")
    values = {
        "image": driver.helm_values,
        "driver": {"resources": _addon.reserve(cpu="10m", memory="32Mi", memory_limit="128Mi")},
        "registrar": {"image": registrar.helm_values, "securityContext": CONTAINER_SECURITY},
        "sockets": {"apmHostSocketPath": APM_SOCKET, "dsdHostSocketPath": DOGSTATSD_SOCKET},
        "apm": {"enabled": False},
        **ON_ALL_NODES,
    }
    release = Release(_DRIVER, values)
    return Component(_DRIVER, NAMESPACE, release, images=(driver, registrar), kinds=("storage.k8s.io/CSIDriver",))
