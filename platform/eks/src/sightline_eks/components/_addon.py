"""What the values, flows and policies of the cluster's add-ons have in common."""

from typing import TYPE_CHECKING

from sightline_aws import iam
from sightline_eks.model.component import Flow, Json, Pods
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_kube.builders import HOSTNAME, ZONE, build_spread_constraint

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

CRD = "apiextensions.k8s.io/CustomResourceDefinition"
MUTATING_WEBHOOK = "admissionregistration.k8s.io/MutatingWebhookConfiguration"
VALIDATING_WEBHOOK = "admissionregistration.k8s.io/ValidatingWebhookConfiguration"
CLUSTER_ROLE = "rbac.authorization.k8s.io/ClusterRole"
CLUSTER_ROLE_BINDING = "rbac.authorization.k8s.io/ClusterRoleBinding"


def select_pods(name: str) -> Pods:
    """Return the pods of an add-on whose chart, release and namespace have one name."""
    return Pods(name, name, {"app.kubernetes.io/name": name})


def reach_api_server(env: Environment, pods: Pods, why: str) -> Flow:
    """Return the flow to the API server."""
    return Flow(pods, Peers(env).api_server, (HTTPS,), why)


def reserve(cpu: str, memory: str, memory_limit: str) -> Json:
    """Return a container's resources. A whole CPU as the limit keeps a controller from being throttled at its start."""
    return {"requests": {"cpu": cpu, "memory": memory}, "limits": {"cpu": "1", "memory": memory_limit}}


def spread(pods: Pods) -> list[Json]:
    """Return constraints that keep replicas on different nodes, and in different zones while these have nodes."""
    return [build_spread_constraint(HOSTNAME, pods.labels, required=True), build_spread_constraint(ZONE, pods.labels)]


def list_arns(env: Environment, service: str, *resources: str) -> list[str]:
    """Return the ARNs of resources in the environment's region and account."""
    return [f"arn:aws:{service}:{env.spec.region}:{env.spec.account}:{resource}" for resource in resources]


def allow(sid: str, service: str, actions: str, on: str | list[str] | Json, **condition: Json) -> Json:
    """Return a statement that allows a service's actions, which spaces separate. Keywords are condition operators."""
    resource = on[0] if isinstance(on, list) and len(on) == 1 else on
    return iam.allow(sid, [f"{service}:{action}" for action in actions.split()], resource, condition=condition)


def allow_in_region(env: Environment, sid: str, service: str, actions: str) -> Json:
    """Return a statement for actions that AWS cannot limit to resources."""
    return allow(sid, service, actions, "*", StringEquals={"aws:RequestedRegion": env.spec.region})
