"""The sample shop: a Kustomize base that all environments share, and an overlay for each.

An overlay has the images, replicas, tags, Vault's annotations and the Ingress.
"""

import json
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_eks.components.shop import services, shared, stores
from sightline_eks.components.shop.credentials import annotate, build_role
from sightline_eks.components.shop.services import DEREGISTRATION_S
from sightline_eks.components.shop.stores import CONNECTIONS, count_connections
from sightline_eks.components.shop.topology import (
    ENTRANCE,
    NAMESPACE,
    POSTGRES,
    REDIS,
    SERVICES,
    STORE_PORTS,
    WORKLOADS,
    find_port,
    select_pods,
)
from sightline_eks.model.component import Component, Flow, Json, Namespace, PodRole
from sightline_eks.model.flow_peers import Peers
from sightline_eks.model.frontends import ALB_ANNOTATION, Frontend
from sightline_kube.builders import build_object

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef
    from sightline_eks.model.spec import Shop


BASE = "bases/shop"
KUSTOMIZATION = {"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization"}
_NOT_SPOT = {"matchExpressions": [{"key": "karpenter.sh/capacity-type", "operator": "NotIn", "values": ["spot"]}]}
_LOG_SOURCES = {POSTGRES: "postgresql", "redis": "redis"}


def build(env: Environment) -> Iterator[Component]:
    """Yield the shop, if the spec has one."""
    shop = env.spec.shop
    if shop is None:
        return
    yield Component(
        "shop",
        Namespace(NAMESPACE, injection=True, application=True),
        manifests=_build_overlay(env, shop),
        files=_render_base(),
        images=tuple(_find_image(env, name) for name in WORKLOADS),
        flows=tuple(_list_flows(env, shop)),
        # The services call no API of AWS. `addons.needs` gives one of them rights, by a role for its account.
        pod_roles=tuple(PodRole(f"{NAMESPACE}-{service.name}", NAMESPACE, service.name) for service in SERVICES),
        vault_roles=tuple(build_role(name) for name in WORKLOADS),
    )


def _render_base() -> dict[str, str]:
    objects = {f"{service.name}.yaml": services.build_objects(service) for service in SERVICES}
    objects |= {f"{POSTGRES}.yaml": stores.build_postgres(), f"{REDIS}.yaml": stores.build_redis()}
    objects["kustomization.yaml"] = ({**KUSTOMIZATION, "resources": list(objects)},)
    return {f"{BASE}/{name}": yaml_writer.dump(*documents) for name, documents in objects.items()}


def _list_flows(env: Environment, shop: Shop) -> Iterator[Flow]:
    if shop.host:
        balancers = Peers(env).load_balancers(public=shop.public)
        yield Flow(balancers, select_pods(ENTRANCE.name), (ENTRANCE.port,), "the shop's customers")
    for service in SERVICES:
        for target, why in service.calls.items():
            yield Flow(select_pods(service.name), select_pods(target), (find_port(target),), why)


def _find_image(env: Environment, name: str) -> ImageRef:
    """Return the image of a service or a store."""
    return env.fleet.image(name) if name in STORE_PORTS else env.fleet.own_image(name)


def _build_overlay(env: Environment, shop: Shop) -> dict[str, tuple[Json, ...]]:
    """Return the files of the overlay."""
    own = {"ingress.yaml": (_build_ingress(env, shop),)} if shop.host else {}
    kustomization = {
        **KUSTOMIZATION,
        "resources": [f"../../../../{BASE}", *own],
        "images": [_replace_image(env, name) for name in WORKLOADS],
        "replicas": [{"name": service.name, "count": shop.replicas} for service in SERVICES],
        "patches": [{"path": "patches.yaml"}],
    }
    patches = tuple(_build_patch(env, shop, name) for name in WORKLOADS)
    return {"kustomization.yaml": (kustomization,), "patches.yaml": patches, **own}


def _replace_image(env: Environment, name: str) -> Json:
    image = _find_image(env, name)
    placeholder = name if name in STORE_PORTS else f"sightline-{name}"
    digest = {"digest": image.digest} if image.digest else {}
    return {"name": placeholder, "newName": image.repository, "newTag": image.tag, **digest}


def _build_patch(env: Environment, shop: Shop, name: str) -> Json:
    # A tag may begin or end with characters that a label's value may not.
    version = _find_image(env, name).tag[:63].strip("_.-")
    tags = {
        "tags.datadoghq.com/env": env.name,
        "tags.datadoghq.com/service": name,
        "tags.datadoghq.com/version": version,
    }
    logs = {f"ad.datadoghq.com/{name}.logs": json.dumps([{"source": _LOG_SOURCES.get(name, "python")}])}
    template: Json = {"metadata": {"labels": tags, "annotations": annotate(env, name) | logs}}
    if name == POSTGRES:
        connections = {"name": CONNECTIONS, "value": str(count_connections(shop.replicas))}
        template["spec"] = {"containers": [{"name": name, "env": [connections]}]}
    if name in STORE_PORTS and env.spec.production and env.spec.karpenter.spot:
        # EC2 takes a Spot instance back at any hour, and a store has no second pod.
        required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [_NOT_SPOT]}}
        template.setdefault("spec", {})["affinity"] = {"nodeAffinity": required}
    kind = "StatefulSet" if name in STORE_PORTS else "Deployment"
    return build_object("apps/v1", kind, name, NAMESPACE, tags, spec={"template": template})


def _build_ingress(env: Environment, shop: Shop) -> Json:
    """Return the Ingress. The controller finds the stack's certificate by the host, and ExternalDNS publishes it."""
    host, public = shop.host, shop.public
    settings = {
        "scheme": "internet-facing" if public else "internal",
        "target-type": "ip",
        "security-groups": f"{env.prefix}-{Frontend('shop', shop).name_group(public=public)}",
        "listen-ports": json.dumps([{"HTTP": 80}, {"HTTPS": 443}]),
        "ssl-redirect": "443",
        "ssl-policy": "ELBSecurityPolicy-TLS13-1-2-Res-2021-06",
        "healthcheck-path": "/readyz",
        "healthcheck-interval-seconds": "10",
        "load-balancer-attributes": "routing.http.drop_invalid_header_fields.enabled=true",
        "target-group-attributes": f"deregistration_delay.timeout_seconds={DEREGISTRATION_S}",
    }
    if shop.certificate:
        settings["certificate-arn"] = shop.certificate
    annotations = {ALB_ANNOTATION + name: value for name, value in settings.items()}
    backend = {"service": {"name": ENTRANCE.name, "port": {"name": "http"}}}
    rule = {"host": host, "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}}
    spec = {
        "ingressClassName": env.spec.network.ingress_class(public=public),
        "tls": [{"hosts": [host]}],
        "rules": [rule],
    }
    ingress = shared.build_object("networking.k8s.io/v1", "Ingress", ENTRANCE.name, spec)
    ingress["metadata"]["annotations"] = annotations
    return ingress
