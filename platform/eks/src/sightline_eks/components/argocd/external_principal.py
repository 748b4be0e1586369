"""The principal beside an Argo CD that others run, in any cloud. It changes and selects none of their objects."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components.argocd.common import (
    READ,
    REDIS_PORT,
    Workload,
    bind_roles,
    build_rule,
    build_service,
    build_workload,
    select,
)
from sightline_eks.components.argocd.installation import SERVER
from sightline_eks.components.argocd.principal import PORTS, build_command, choose_image
from sightline_eks.model.argocd import FOR_AGENTS, name_fleet
from sightline_eks.model.component import ON_SYSTEM_NODES, Json
from sightline_kube import builders
from sightline_kube.network_policies import build_network_policy, build_pod_peer, build_ports

if TYPE_CHECKING:
    from sightline_eks.model.external_hub import ExternalArgoCd
    from sightline_eks.model.fleet import Fleet


def build_external_principal(fleet: Fleet, argocd: ExternalArgoCd) -> Iterator[Json]:
    """Yield its objects, which the caller moves to `argocd.namespace`. `prepare.sh` writes its Secrets."""
    prefix = name_fleet(fleet)
    name = f"{prefix}-principal"
    yield from _build_admission_policy(name, argocd.namespace)
    # Its agents are managed, so it only reports on Applications. It creates one ConfigMap, with its identity.
    local = [
        build_rule("argoproj.io", "applications", ("update", "patch", "delete")),
        build_rule("argoproj.io", "appprojects", READ),
        build_rule("", "configmaps", (*READ, "create")),
        build_rule("", "secrets", ("list", "watch")),
    ]
    watched = [build_rule("argoproj.io", "applications", READ), build_rule("", "namespaces", READ)]
    yield from bind_roles(name, argocd.namespace, local, watched)
    yield _admit_clients(name, argocd.namespace)
    yield from _build_workload(name, fleet, argocd)
    yield _build_entrance(name, fleet, argocd)
    for proxy in ("resource-proxy", "redis-proxy") if argocd.redis else ("resource-proxy",):
        yield build_service(f"{prefix}-{proxy}", name, proxy, PORTS[proxy])


def _build_workload(name: str, fleet: Fleet, argocd: ExternalArgoCd) -> tuple[Json, Json]:
    redis = {
        "redis-server-address": argocd.redis or f"127.0.0.1:{REDIS_PORT}",
        "disable-redis-proxy": "false" if argocd.redis else "true",
    }
    secrets = {folder: f"{name_fleet(fleet)}-{folder}" for folder in ("grpc", "resource-proxy", "jwt")}
    command, ready = build_command(fleet, argocd.namespace, redis), {"httpGet": {"path": "/healthz", "port": "healthz"}}
    workload = Workload(name, choose_image(fleet), command, PORTS, ready, secrets, "512Mi", part_of=name)
    account, deployment = build_workload(workload)
    pod = deployment["spec"]["template"]["spec"]
    # That cluster has other nodes, and the principal must not preempt its pods.
    for key in ("priorityClassName", *ON_SYSTEM_NODES):
        del pod[key]
    (container,) = pod["containers"]
    if argocd.redis:
        container["env"][0]["valueFrom"] = {"secretKeyRef": {"name": argocd.redis_secret, "key": "auth"}}
    else:
        del container["env"]
        pod["containers"].append(_build_own_redis(fleet))
    return account, deployment


def _build_own_redis(fleet: Fleet) -> Json:
    """Return a Redis for the state of the connections.

    Argo CD's network policy keeps the principal from Argo CD's Redis. A policy of ours could admit it, but would cut
    that Redis off from Argo CD wherever it has no other policy.
    """
    return {
        "name": "redis",
        "image": str(fleet.image("argocd-redis")),
        "command": ["redis-server", "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"],
        "resources": {"requests": {"cpu": "10m", "memory": "32Mi"}, "limits": {"memory": "64Mi"}},
        "securityContext": builders.CONTAINER_SECURITY,
    }


def _build_entrance(name: str, fleet: Fleet, argocd: ExternalArgoCd) -> Json:
    service = build_service(name, name, "grpc", PORTS["grpc"])
    service["spec"]["ports"][0]["port"] = argocd.address.port
    service["spec"]["type"] = argocd.service_type
    if argocd.service_annotations:
        service["metadata"]["annotations"] = dict(argocd.service_annotations)
    # Over the internet the agents come from NAT gateways, whose addresses no spec has.
    vpcs = [] if argocd.is_public else [cidr for spoke in fleet.spokes for cidr in spoke.spec.network.cidrs]
    if argocd.service_type == "LoadBalancer" and (clients := argocd.allow_from or vpcs):
        service["spec"]["loadBalancerSourceRanges"] = sorted(set(map(str, clients)))
    return service


def _admit_clients(name: str, namespace: str) -> Json:
    proxies = build_ports(PORTS["resource-proxy"], PORTS["redis-proxy"])
    ingress: list[Json] = [
        {"ports": build_ports(PORTS["grpc"])},
        {"from": [build_pod_peer(SERVER.labels)], "ports": proxies},
    ]
    # The namespace may deny by default, and the address of its API server is unknown.
    return build_network_policy(name, namespace, select(name).labels, ingress=ingress, egress=[{}])


def _build_admission_policy(name: str, namespace: str) -> Iterator[Json]:
    """Keep the principal from other Applications: it writes an agent's report to whichever one that names."""
    version, label = "admissionregistration.k8s.io/v1", FOR_AGENTS[0]
    rule = {
        "apiGroups": ["argoproj.io"],
        "apiVersions": ["*"],
        "operations": ["UPDATE", "DELETE"],
        "resources": ["applications"],
    }
    is_principal = f"request.userInfo.username == 'system:serviceaccount:{namespace}:{name}'"
    validation = {
        "expression": f"has(oldObject.metadata.labels) && '{label}' in oldObject.metadata.labels",
        "message": f"The principal changes only Applications with the label {label}.",
    }
    policy = {
        "failurePolicy": "Fail",
        "matchConstraints": {"resourceRules": [rule]},
        "matchConditions": [{"name": "principal", "expression": is_principal}],
        "validations": [validation],
    }
    binding = {"policyName": name, "validationActions": ["Deny"]}
    yield builders.build_object(version, "ValidatingAdmissionPolicy", name, spec=policy)
    yield builders.build_object(version, "ValidatingAdmissionPolicyBinding", name, spec=binding)
