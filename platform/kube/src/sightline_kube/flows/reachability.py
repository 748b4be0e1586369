"""Computes the allowed flows, and the rules that allow them."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sightline_core.lookup_indexes import RangeIndex
from sightline_kube.flows.endpoints import Addresses, Endpoint, Pod, Topology
from sightline_kube.flows.networks import Network, inside, size, to_range
from sightline_kube.flows.policies import DIRECTIONS, Peer, Policy, PortEntry, Rule
from sightline_kube.flows.ports import ALL, MAX_PORT, Ports
from sightline_kube.label_selectors import PodIndex

INGRESS, EGRESS = DIRECTIONS
Pair = tuple[Endpoint, Endpoint]
"""A source and a target."""


@dataclass(frozen=True, slots=True)
class Grant:
    """The ports that a rule allows."""

    policy: Policy
    rule: Rule
    ports: Ports


@dataclass(frozen=True, slots=True)
class Side:
    """The egress of a source, or the ingress of a target.

    Without `policies`, all ports are allowed; otherwise only those of the `grants`.
    """

    policies: Sequence[Policy]
    grants: tuple[Grant, ...]

    @property
    def ports(self) -> Ports:
        """The allowed ports."""
        if not self.policies:
            return ALL
        return Ports.of(port_range for grant in self.grants for port_range in grant.ports.ranges)


@dataclass(frozen=True, slots=True)
class Reach:
    """The allowed traffic from one endpoint to another."""

    source: Endpoint
    target: Endpoint
    egress: Side
    ingress: Side

    @property
    def ports(self) -> Ports:
        """The ports that both sides allow."""
        return self.egress.ports & self.ingress.ports


class Link(NamedTuple):
    """A peer of a rule that matches the other end of a flow; None if the rule is for all peers."""

    policy: Policy
    rule: Rule
    peer: Peer | None


def build_side(policies: Sequence[Policy], links: Iterable[Link], target: Endpoint) -> Side:
    """Return a side of a flow to `target` from the policies that restrict it and the links that match."""
    by_rule = {id(link.rule): link for link in links}
    grants = (Grant(link.policy, link.rule, _list_open_ports(link.rule.ports, target)) for link in by_rule.values())
    return Side(policies, tuple(grant for grant in grants if grant.ports))


def orient(direction: str, pod: Endpoint, other: Endpoint) -> Pair:
    """Return source and target of the flow that a rule of a pod is about."""
    return (other, pod) if direction == INGRESS else (pod, other)


class Graph:
    """Which policies restrict each pod, and which rules link it to other endpoints.

    It is built from the rules, not from all pairs of endpoints, of which nearly all have no rule.
    """

    def __init__(self, topology: Topology) -> None:
        self.topology = topology
        self._pods = [endpoint for endpoint in topology.endpoints if isinstance(endpoint, Pod)]
        self._selectable = PodIndex((pod for pod in self._pods if not pod.on_node), topology.namespaces)
        addresses = (endpoint for endpoint in topology.endpoints if isinstance(endpoint, Addresses))
        self._addresses = RangeIndex(addresses, lambda part: (to_range(part.network)[0],) * 2)
        self.policies: dict[tuple[str, Endpoint], list[Policy]] = {}
        self.links: dict[tuple[str, Pair], list[Link]] = {}
        for policy in topology.policies:
            for direction in policy.directions:
                self._add(policy, direction)
        self.unrestricted = {
            direction: [endpoint for endpoint in topology.endpoints if (direction, endpoint) not in self.policies]
            for direction in DIRECTIONS
        }

    def reach(self, source: Endpoint, target: Endpoint) -> Reach:
        """Return the allowed traffic from one endpoint to another."""
        egress, ingress = (
            build_side(
                self.policies.get((direction, pod), ()), self.links.get((direction, (source, target)), ()), target
            )
            for direction, pod in ((EGRESS, source), (INGRESS, target))
        )
        return Reach(source, target, egress, ingress)

    def select_pods(self, policy: Policy) -> Iterator[Pod]:
        """Yield the pods that a policy restricts."""
        return self._selectable.select(policy.namespace, policy.selector)

    def select_peers(self, policy: Policy, peer: Peer | None) -> Iterator[Endpoint]:
        """Yield the endpoints that a peer of a policy matches; all of them for None."""
        if peer is None:
            yield from self.topology.endpoints
        elif peer.block is not None:
            excepted = {part for network in peer.excepted for part in self._select_addresses(network)}
            yield from (part for part in self._select_addresses(peer.block) if part not in excepted)
            # Whether ipBlocks match pods depends on the network plug-in. With `podNetworks`, assume that they do.
            if any(_overlaps(peer, network) for network in self.topology.pod_networks):
                yield from self._pods
        elif peer.namespaces is None:
            yield from self._selectable.select(policy.namespace, peer.pods)
        else:
            yield from self._selectable.select_across(peer.namespaces, peer.pods)

    def _select_addresses(self, block: Network) -> list[Addresses]:
        return [part for part in self._addresses.find_overlapping(*to_range(block)) if inside(part.network, block)]

    def _add(self, policy: Policy, direction: str) -> None:
        matched = [
            (other, Link(policy, rule, peer))
            for rule in policy.rules(direction)
            for peer in rule.peers or (None,)
            for other in self.select_peers(policy, peer)
        ]
        for pod in self.select_pods(policy):
            self.policies.setdefault((direction, pod), []).append(policy)
            for other, link in matched:
                self.links.setdefault((direction, orient(direction, pod, other)), []).append(link)


def _overlaps(peer: Peer, network: Network) -> bool:
    """Whether any address of a network is in the peer's block and not in its exceptions."""
    if peer.block is None or not (inside(network, peer.block) or inside(peer.block, network)):
        return False
    shared = max(network, peer.block, key=lambda block: block.prefixlen)
    if any(inside(shared, hole) for hole in peer.excepted):
        return False
    return size([hole for hole in peer.excepted if inside(hole, shared)]) < shared.num_addresses


def _list_open_ports(entries: tuple[PortEntry, ...], target: Endpoint) -> Ports:
    if not entries:
        return ALL
    ranges = []
    for entry in entries:
        if entry.port is None:
            ranges.append((entry.protocol, 1, MAX_PORT))
        elif isinstance(entry.port, int):
            ranges.append((entry.protocol, entry.port, entry.end or entry.port))
        elif isinstance(target, Pod):
            # Named ports are those of the target, also in egress rules.
            ranges += [
                (protocol, number, number)
                for name, protocol, number in target.ports
                if name == entry.port and protocol == entry.protocol
            ]
    return Ports.of(ranges)
