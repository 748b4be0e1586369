"""The sample shop: a Kustomize base that all environments share, and an overlay for each."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_eks.components.shop import services, stores
from sightline_eks.components.shop.credentials import build_role
from sightline_eks.components.shop.overlay import BASE, KUSTOMIZATION, build_overlay, find_image
from sightline_eks.components.shop.topology import (
    ENTRANCE,
    NAMESPACE,
    POSTGRES,
    REDIS,
    SERVICES,
    WORKLOADS,
    find_port,
    select_pods,
)
from sightline_eks.model.component import Component, Flow, Namespace, PodRole
from sightline_eks.model.peers import Peers

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.fleet import Environment
    from sightline_eks.model.spec import Shop


def build(env: Environment) -> Iterator[Component]:
    """Yield the shop, if the spec has one."""
    shop = env.spec.shop
    if shop is None:
        return
    yield Component(
        "shop",
        Namespace(NAMESPACE, injection=True, application=True),
        manifests=build_overlay(env, shop),
        files=_render_base(),
        images=tuple(find_image(env, name) for name in WORKLOADS),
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
