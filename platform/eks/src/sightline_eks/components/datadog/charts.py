"""The Helm releases of Datadog's operator and of its CSI driver."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.datadog.agent import ON_ALL_NODES
from sightline_eks.components.datadog.pods import NAME
from sightline_eks.components.datadog.sockets import APM_SOCKET, DOGSTATSD_SOCKET
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Namespace, Pods, Release
from sightline_kube.builders import CONTAINER_SECURITY, STANDALONE_CONTAINER_SECURITY

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment, ImageRef

NAMESPACE = Namespace(
    NAME, "privileged", "The agents read the logs and processes of their node, and the CSI driver mounts into pods."
)
_OPERATOR, _DRIVER = f"{NAME}-operator", f"{NAME}-csi-driver"


def build_operator(env: Environment) -> Component:
    """Return the operator. It has no API key, and reaches only the API server."""
    image, pods = env.fleet.image(_OPERATOR), Pods(_OPERATOR, NAME, {"app.kubernetes.io/name": _OPERATOR})
    values = {
        "image": _pin(image),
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
        flows=(_addon.reach_api_server(env, pods, "the DatadogAgent and the objects that it makes of it"),),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def build_driver(env: Environment) -> Component:
    """Return the CSI driver, which only mounts the sockets: it downloads no tracing libraries, and has no flows."""
    driver, registrar = env.fleet.image(_DRIVER), env.fleet.image(f"{NAME}-csi-registrar")
    values = {
        "image": _pin(driver),
        "driver": {"resources": _addon.reserve(cpu="10m", memory="32Mi", memory_limit="128Mi")},
        "registrar": {"image": _pin(registrar), "securityContext": CONTAINER_SECURITY},
        "sockets": {"apmHostSocketPath": APM_SOCKET, "dsdHostSocketPath": DOGSTATSD_SOCKET},
        "apm": {"enabled": False},
        **ON_ALL_NODES,
    }
    release = Release(_DRIVER, values)
    return Component(_DRIVER, NAMESPACE, release, images=(driver, registrar), kinds=("storage.k8s.io/CSIDriver",))


def _pin(image: ImageRef) -> Json:
    return {"repository": image.repository, "tag": image.pinned_tag}
