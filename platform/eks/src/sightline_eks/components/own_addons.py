"""A team's own add-ons: those that Argo CD installs, and the webhooks of further EKS add-ons."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components._addon import reach_api_server
from sightline_eks.model.component import Component, Flow, Namespace, Permits, Pods, Release, Webhook
from sightline_eks.model.flow_peers import DNS, HTTPS, POD_IDENTITY, Peers

if TYPE_CHECKING:
    from sightline_eks.model.addon_spec import EksAddon, OwnAddon
    from sightline_eks.model.fleet import Environment


def build(env: Environment) -> Iterator[Component]:
    """Yield a component for each entry of `addons.own`, and for those of `addons.eks` that have webhooks."""
    for addon in env.spec.addons.own:
        yield Component(
            addon.name,
            Namespace(addon.home, addon.pod_security, addon.why, addon=True),
            Release(addon.name, dict(addon.values)) if addon.chart else None,
            flows=tuple(_list_flows(env, addon)),
            webhooks=_list_webhooks(env, addon),
            source=addon.path or "",
            permits=Permits(addon.kinds, addon.cluster_kinds, addon.other_namespaces),
        )
    for managed in env.spec.addons.eks:
        if managed.webhook_ports:
            yield Component(f"eks.{managed.name}", webhooks=_list_webhooks(env, managed))


def select_namespace(env: Environment, namespace: str) -> Pods:
    """Return all pods of an application's or an add-on's namespace. Only the add-on's makers know its labels."""
    if any(app.name == namespace for app in env.spec.applications):
        return Pods(namespace, namespace)
    return Pods(f"addon-{namespace}", namespace)


def _list_webhooks(env: Environment, addon: OwnAddon | EksAddon) -> tuple[Webhook, ...]:
    pods = select_namespace(env, addon.home)
    return tuple(Webhook(f"{addon.name}:{port}", pods, port) for port in sorted(set(addon.webhook_ports)))


def _list_flows(env: Environment, addon: OwnAddon) -> Iterator[Flow]:
    """Yield all but `connections`, which are derived with those of the applications."""
    pods = select_namespace(env, addon.home)
    yield Flow(pods, DNS, ("53/UDP", 53), "DNS")
    if addon.api_server:
        yield reach_api_server(env, pods, "Kubernetes API")
    if addon.roles or any(role.namespace == addon.home for needs in env.needs for role in needs.roles):
        yield Flow(pods, POD_IDENTITY, (80,), "credentials from EKS Pod Identity")
        yield Flow(pods, Peers(env).endpoints, (HTTPS,), "services of AWS")
    for server in addon.reaches:
        yield Flow(pods, select_namespace(env, server.namespace), (server.port,), f"`reaches` of {addon.name}")
    for client in addon.reached_by:
        yield Flow(select_namespace(env, client.namespace), pods, (client.port,), f"`reached_by` of {addon.name}")
