"""Collects the endpoints of flows: pods in the manifests, declared peers, unknown pods, and addresses."""

import ipaddress
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_kube.flows.networks import Network, find_parents, size
from sightline_kube.flows.policies import Policy, read_policy
from sightline_kube.label_selectors import PodIndex
from sightline_kube.pods import PodTemplate, templates

if TYPE_CHECKING:
    from sightline_kube.flows.declarations import Declared, DeclaredPeer
    from sightline_kube.manifests import Bundle

NAME_LABEL = "kubernetes.io/metadata.name"
ELSEWHERE = "the rest of the network"
EVERYTHING: tuple[Network, ...] = (ipaddress.ip_network("0.0.0.0/0"), ipaddress.ip_network("::/0"))


@dataclass(frozen=True, slots=True, eq=False)
class Pod:
    """Pods with the same labels. `names` are the declared peers that match them; `stranger`: any other pod."""

    title: str
    namespace: str
    labels: Mapping[str, str]
    ports: tuple[tuple[str, str, int], ...] = ()
    names: frozenset[str] = frozenset()
    subject: bool = False
    stranger: bool = False
    on_node: bool = False
    """It uses the network of its node, so policies do not apply to it, and it has the node's address."""


@dataclass(frozen=True, slots=True, eq=False)
class Addresses:
    """A part of the address space that all peers and rules treat the same."""

    title: str
    network: Network
    names: frozenset[str] = frozenset()
    subject: bool = False
    stranger: bool = False


Endpoint = Pod | Addresses


@dataclass(frozen=True, slots=True)
class Topology:
    """The endpoints and policies that decide which flows are allowed."""

    endpoints: tuple[Endpoint, ...]
    policies: tuple[Policy, ...]
    namespaces: Mapping[str, Mapping[str, str]]
    """The labels of each namespace."""
    pod_networks: tuple[Network, ...] = field(default=())


def read_topology(bundle: Bundle, declared: Declared) -> tuple[Topology, list[Diagnostic]]:
    """Collect the endpoints and policies of manifests and a declaration."""
    policies: list[Policy] = []
    findings: list[Diagnostic] = []
    for manifest in bundle.of("NetworkPolicy"):
        policy, policy_findings = read_policy(manifest)
        policies.append(policy)
        findings += policy_findings
    subjects = set(declared.subjects) or {policy.namespace for policy in policies}
    pods = [_pod(template, names, subjects) for template, names in _match_peers(bundle, declared.peers)]
    known = {name for pod in pods for name in pod.names}
    for peer in declared.peers:
        if not peer.networks and peer.name not in known:
            held = peer.namespace in subjects
            pods.append(Pod(peer.name, peer.namespace, peer.labels, peer.ports, frozenset({peer.name}), held))
    endpoints: tuple[Endpoint, ...] = (
        *pods,
        *_list_undeclared_pods(pods, declared.peers, subjects),
        *_addresses(declared.peers, policies),
    )
    return Topology(endpoints, tuple(policies), _namespaces(bundle, declared, pods), declared.pod_networks), findings


def _match_peers(bundle: Bundle, peers: Sequence[DeclaredPeer]) -> list[tuple[PodTemplate, frozenset[str]]]:
    """Return each pod template with the names of the peers that match it."""
    index = PodIndex(templates(bundle))
    names: dict[int, set[str]] = defaultdict(set)
    for peer in peers:
        for template in () if peer.networks else index.select(peer.namespace, {"matchLabels": dict(peer.labels)}):
            names[id(template.owner)].add(peer.name)
    return [(template, frozenset(names[id(template.owner)])) for template in templates(bundle)]


def _pod(template: PodTemplate, names: frozenset[str], subjects: set[str]) -> Pod:
    title = ", ".join(sorted(names)) or f"{template.owner} of {template.namespace}"
    return Pod(
        title,
        template.namespace,
        template.labels,
        tuple(template.ports()),
        names,
        subject=template.namespace in subjects,
        on_node=template.get("spec", "hostNetwork") is True,
    )


def _list_undeclared_pods(pods: Sequence[Pod], peers: Sequence[DeclaredPeer], subjects: set[str]) -> list[Pod]:
    """Return examples of undeclared pods: some without labels, and some that lack one label or the namespace of a peer.

    They reveal policies that check fewer labels than the declaration.
    """
    taken = {(pod.namespace, frozenset(pod.labels.items())) for pod in pods}
    undeclared = [Pod("a pod of any other namespace", "", {}, stranger=True)]
    undeclared += [
        Pod(f"any other pod of {name}", name, {}, subject=name in subjects, stranger=True)
        for name in sorted({*subjects, *(pod.namespace for pod in pods)})
        # A peer without labels is any pod of its namespace.
        if (name, frozenset()) not in taken
    ]
    for peer in peers:
        if peer.labels:
            title = f"a pod with the labels of {peer.name} in any other namespace"
            undeclared.append(Pod(title, "", peer.labels, peer.ports, stranger=True))
        for key in peer.labels if len(peer.labels) > 1 else ():
            fewer = {label: value for label, value in peer.labels.items() if label != key}
            if (peer.namespace, frozenset(fewer.items())) not in taken:
                title = f"a pod like {peer.name} without its label {key}"
                undeclared.append(Pod(title, peer.namespace, fewer, subject=peer.namespace in subjects, stranger=True))
    return undeclared


def _namespaces(bundle: Bundle, declared: Declared, pods: Iterable[Pod]) -> Mapping[str, Mapping[str, str]]:
    labels: dict[str, dict[str, str]] = {pod.namespace: {} for pod in pods}
    for manifest in bundle.of("Namespace"):
        labels.setdefault(manifest.name, {}).update(manifest.labels)
    for peer in declared.peers:
        labels.setdefault(peer.namespace, {}).update(peer.namespace_labels)
    # The API server always sets this label.
    return {name: {**label, NAME_LABEL: name} for name, label in labels.items() if name}


def _addresses(peers: Sequence[DeclaredPeer], policies: Sequence[Policy]) -> list[Addresses]:
    """Split the address space at all networks of peers and rules.

    CIDRs never overlap partially. So each one, without the smaller ones in it, is completely inside or outside of any
    other, and can be represented by its own network.
    """
    named = {network: peer.name for peer in peers for network in peer.networks}
    cuts = {*EVERYTHING, *named}
    for policy in policies:
        for rule in (*policy.ingress, *policy.egress):
            for peer in rule.peers:
                cuts |= {peer.block, *peer.excepted} if peer.block else set()
    parents = find_parents(cuts)
    children = group_by(parents, parents.get)
    parts = []
    for network, parent in parents.items():
        name = named.setdefault(network, "" if parent is None else named[parent])
        if size(children.get(network, ())) == network.num_addresses:
            continue
        title = f"{name} ({network})" if name else f"{ELSEWHERE} ({network})"
        parts.append(Addresses(title, network, frozenset({name} - {""}), stranger=not name))
    return parts
