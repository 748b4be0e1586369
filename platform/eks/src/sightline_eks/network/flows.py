"""Collects the flows of an environment: those that components declare, and those that follow from them.

`declare` writes them in the format of `sightline kube flows`, which compares them with the policies.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from ipaddress import IPv4Network
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_eks.components.own_addons import select_namespace
from sightline_eks.model.component import Addresses, Component, Flow, Json, Pods
from sightline_eks.model.flow_peers import DNS, HTTPS, POD_IDENTITY, Peers
from sightline_eks.model.frontends import Frontend
from sightline_kube.flows.declarations import VERSION

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def list_flows(env: Environment, parts: Sequence[Component]) -> list[Flow]:
    """Return all flows. Pods that components describe alike have one name, the first."""
    peers = Peers(env)
    flows = [flow for part in parts for flow in part.flows]
    for part in parts:
        flows += (Flow(peers.control_plane, hook.pods, (hook.port,), f"webhook {hook.name}") for hook in part.webhooks)
    flows += _list_vault_flows(env, parts, flows)
    known = _name_pods(end for flow in flows for end in (flow.source, flow.target))
    flows = [Flow(_find(flow.source, known), _find(flow.target, known), flow.ports, flow.why) for flow in flows]
    with_roles = _list_namespaces_with_roles(env, parts)
    everyone = [Pods(app.name, app.name) for app in env.spec.applications]
    flows += _list_application_flows(env)
    # `addons.needs` declares an endpoint for each of its services.
    own_roles = {role.namespace for needs in env.needs for role in needs.roles}
    for pods in (*known.values(), *everyone):
        if pods.namespace in own_roles:
            flows.append(Flow(pods, peers.endpoints, (HTTPS,), "the AWS resources of `addons.needs`"))
        if pods.namespace != DNS.namespace:
            flows.append(Flow(pods, DNS, ("53/UDP", 53), "DNS"))
        if pods.namespace in with_roles:
            flows.append(Flow(pods, POD_IDENTITY, (80,), "credentials from EKS Pod Identity"))
    return _fit_to_existing_vpc(peers, flows) if env.spec.network.vpc_id else flows


def _fit_to_existing_vpc(peers: Peers, flows: Sequence[Flow]) -> list[Flow]:
    """Allow both ways to a service, since the VPC's owner decides which services have an endpoint."""
    # There may be no public subnets, and a policy's rule without peers would admit everyone.
    fitted = [flow for flow in flows if isinstance(flow.source, Pods) or flow.source.cidrs]
    endpoints, internet = peers.endpoints, peers.internet
    applications = {application.name for application in peers.env.spec.applications}
    applications |= {addon.home for addon in peers.env.spec.addons.own}
    for flow in flows:
        # An application or own add-on that declares the internet does not get the VPC with it.
        is_application = isinstance(flow.source, Pods) and flow.source.namespace in applications
        if flow.target == endpoints:
            fitted.append(Flow(flow.source, internet, (HTTPS,), "services for which the VPC has no endpoint"))
        elif flow.target == internet and HTTPS in flow.ports and not is_application:
            fitted.append(Flow(flow.source, endpoints, (HTTPS,), "services for which the VPC has an endpoint"))
    return fitted


def _list_application_flows(env: Environment) -> Iterator[Flow]:
    peers = Peers(env)
    for app in env.spec.applications:
        pods = Pods(app.name, app.name)
        for public in Frontend(app.name, app).public_choices:
            yield Flow(peers.load_balancers(public=public), pods, (app.port,), "Ingress")
    owners = [(app.name, app.name, app.connections) for app in env.spec.applications]
    owners += [(addon.name, addon.home, addon.connections) for addon in env.spec.addons.own]
    for name, namespace, connections in owners:
        pods = select_namespace(env, namespace)
        for connection in connections:
            networks = connection.list_networks(env.spec.network)
            is_internet = networks[0].prefixlen == 0
            target = peers.internet if is_internet else Addresses(f"{name}/{connection.name}", networks)
            yield Flow(pods, target, (f"{connection.port}/{connection.protocol}",), connection.name)


def _list_vault_flows(env: Environment, parts: Sequence[Component], declared: Sequence[Flow]) -> list[Flow]:
    own = {part.namespace.name for part in parts if part.own_policies and part.namespace}
    port = env.fleet.port("vault")
    # The hub's pods use Vault's Service. Its servers are the pods that the load balancer reaches.
    servers = [flow.target for flow in declared if flow.source == Peers(env).hub_service("vault")]
    vault = next((server for server in servers if isinstance(server, Pods) and server.namespace in own), None)
    clients = [pods for part in parts for role in part.vault_roles for pods in role.pods]
    clients += [
        Pods(part.name, part.namespace.name)
        for part in parts
        if part.source and part.namespace and part.namespace.injection
    ]
    return [Flow(pods, vault or Peers(env).hub_service("vault"), (port,), "secrets from Vault") for pods in clients]


def _list_namespaces_with_roles(env: Environment, parts: Sequence[Component]) -> set[str]:
    needs = (*env.needs, *(part.needs for part in parts if part.needs))
    return {role.namespace for need in needs for role in need.roles} | {
        role.namespace for part in parts for role in part.pod_roles
    }


def _identify(pods: Pods) -> tuple[str, frozenset[tuple[str, str]]]:
    return pods.namespace, frozenset(pods.labels.items())


def _name_pods(ends: Iterable[Pods | Addresses]) -> dict[object, Pods]:
    """Return one peer for each namespace and set of labels, each with a name of its own."""
    known: dict[object, Pods] = {_identify(DNS): DNS}
    for pods in ends:
        if isinstance(pods, Pods) and pods.labels and _identify(pods) not in known:
            taken = {peer.name for peer in known.values()}
            names = (pods.name, f"{pods.namespace}-{pods.name}", f"{pods.namespace}-{pods.name}-{len(known)}")
            known[_identify(pods)] = Pods(
                next(name for name in names if name not in taken), pods.namespace, pods.labels
            )
    return known


def _find(end: Pods | Addresses, known: dict[object, Pods]) -> Pods | Addresses:
    return known.get(_identify(end), end) if isinstance(end, Pods) else end


def declare(flows: Sequence[Flow], subjects: Collection[str]) -> Json:
    """Return the declaration of those flows that have an end in one of the namespaces `subjects`."""
    checked = [flow for flow in flows if _is_in(flow.source, subjects) or _is_in(flow.target, subjects)]
    ends = {end.name: end for flow in checked for end in (flow.source, flow.target)}
    pods = [end for end in ends.values() if isinstance(end, Pods)]
    networks = _separate([end for end in ends.values() if isinstance(end, Addresses)])
    peers: Json = {pod.name: {"namespace": pod.namespace, "labels": dict(pod.labels)} for pod in pods}
    peers |= {"+".join(names): {"cidrs": [str(cidr) for cidr in cidrs]} for names, cidrs in networks.items()}

    def name(end: Pods | Addresses) -> str | list[str]:
        if isinstance(end, Pods):
            # A selector also matches the pods that have further labels.
            peer_names = [pod.name for pod in pods if _covers(end, pod)]
        else:
            peer_names = ["+".join(names) for names in networks if end.name in names]
        return peer_names[0] if len(peer_names) == 1 else sorted(peer_names)

    listed = [
        {"from": name(flow.source), "to": name(flow.target), "ports": list(flow.ports), "why": flow.why}
        for flow in sorted(checked, key=lambda flow: (flow.source.name, flow.target.name))
    ]
    return {"version": VERSION, "subjects": sorted(subjects), "peers": dict(sorted(peers.items())), "flows": listed}


def _is_in(end: Pods | Addresses, namespaces: Collection[str]) -> bool:
    return isinstance(end, Pods) and end.namespace in namespaces


def _covers(wide: Pods, narrow: Pods) -> bool:
    return wide.namespace == narrow.namespace and wide.labels.items() <= narrow.labels.items()


def _separate(peers: Sequence[Addresses]) -> dict[tuple[str, ...], list[IPv4Network]]:
    """Group the networks by the peers that contain them, as the format gives each network to one peer."""

    def list_owners(network: IPv4Network) -> tuple[str, ...]:
        return tuple(sorted(peer.name for peer in peers if any(map(network.subnet_of, peer.cidrs))))

    return dict(group_by(sorted({cidr for peer in peers for cidr in peer.cidrs}), list_owners))
