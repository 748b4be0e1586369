"""Rules about the network policies of the servers."""

from collections.abc import Iterator, Sequence
from typing import Any

from sightline_core.diagnostics import Span
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_kube.flows.endpoints import NAME_LABEL
from sightline_kube.flows.networks import network
from sightline_kube.flows.policies import directions
from sightline_kube.label_selectors import PodIndex, matches
from sightline_kube.manifests import Manifest
from sightline_kube.pods import PodTemplate, templates
from sightline_vault.lint.lint_input import LintInput, ServerPods
from sightline_vault.model.derived_names import API_PORT, CLUSTER_PORT

_PEERS = {"ingress": "from", "egress": "to"}


@rule(
    "VLT132",
    "cluster port open to others",
    "Port 8201 is only for traffic between servers, but the policy allows others.",
    fix="Allow the port only from the servers' labels, in a separate rule.",
)
def check_cluster_port(inputs: LintInput) -> Iterator[Finding]:
    """Check that all rules for the port only allow pods with the servers' labels."""
    pods = PodIndex(templates(inputs.bundle))
    for servers in inputs.selected():
        for policy in _find_policies(inputs, servers, "ingress"):
            for index, entry in enumerate(policy.items("spec", "ingress")):
                if _allows_port(entry, CLUSTER_PORT) and not _allows_only_servers(entry, servers, pods):
                    text = f"{policy} allows {CLUSTER_PORT} from others than the servers"
                    help_text = "allow the port only from the servers' labels, in a separate rule"
                    yield Finding(text, policy.at("spec", "ingress", index), help=help_text, subject=policy)


def _allows_only_servers(entry: Any, servers: ServerPods, pods: PodIndex[PodTemplate]) -> bool:
    peers = items(dig(entry, ("from",)))
    return bool(peers) and all(
        dig(peer, ("podSelector",))
        and dig(peer, ("namespaceSelector",)) is None
        and matches(dig(peer, ("podSelector",)), servers.labels)
        and all(pod.labels == servers.labels for pod in pods.select(servers.namespace, dig(peer, ("podSelector",))))
        for peer in peers
    )


_MIN_PREFIX_LENGTH = 8


@rule(
    "VLT133",
    "API port open to whole namespaces",
    "All pods of whole namespaces can connect to Vault's API.",
    fix="Allow each client by its labels and namespace.",
)
def check_api_port(inputs: LintInput) -> Iterator[Finding]:
    """Check that ingress is restricted, and that each client is selected by labels or a network."""
    help_text = "allow each client by its labels and namespace"
    for servers in inputs.selected():
        policies = _find_policies(inputs, servers, "ingress")
        if not policies:
            yield Finding(
                "all pods of all namespaces can connect", servers.place, help=help_text, subject=servers.owner
            )
        for policy, entry, span in _find_broad_rules(policies, "ingress"):
            if _allows_port(entry, API_PORT):
                text = f"{policy} allows whole namespaces on port {API_PORT}"
                yield Finding(text, span, help=help_text, subject=policy)


def _find_broad_rules(policies: Sequence[Manifest], direction: str) -> Iterator[tuple[Manifest, Any, Span]]:
    """Yield each rule that has no peers or a broad one, with its policy and the position of that peer."""
    for policy in policies:
        for index, entry in enumerate(policy.items("spec", direction)):
            peers = items(dig(entry, (_PEERS[direction],)))
            wide = [place for place, peer in enumerate(peers) if _is_broad(peer)]
            if wide or not peers:
                where: Path = (_PEERS[direction], wide[0]) if wide else ()
                yield policy, entry, policy.at("spec", direction, index, *where)


def _is_broad(peer: object) -> bool:
    """Return whether a peer is a large network, or all pods of a namespace."""
    block = network(dig(peer, ("ipBlock", "cidr")))
    return block.prefixlen < _MIN_PREFIX_LENGTH if block else not any(mapping(dig(peer, ("podSelector",))).values())


@rule(
    "VLT134",
    "unrestricted egress",
    "The servers can connect to any destination, which makes it easy to steal data.",
    fix="Allow only DNS, the servers, the API servers and AWS's interface endpoints.",
)
def check_egress(inputs: LintInput) -> Iterator[Finding]:
    """Check that egress is restricted, and that each destination is selected by labels or a network."""
    help_text = "allow only DNS, the servers, the API servers and AWS's interface endpoints"
    for servers in inputs.selected():
        policies = _find_policies(inputs, servers, "egress")
        if not policies:
            yield Finding("all destinations are allowed", servers.place, help=help_text, subject=servers.owner)
        for policy, _, span in _find_broad_rules(policies, "egress"):
            yield Finding(f"{policy} allows all egress", span, help=help_text, subject=policy)


@rule(
    "VLT135",
    "network policy without policyTypes",
    "Without `policyTypes`, the policy only restricts egress while it has an egress rule.",
    fix="Set `policyTypes: [Ingress, Egress]`.",
)
def check_policy_types(inputs: LintInput) -> Iterator[Finding]:
    """Check that each policy for the servers has `policyTypes`."""
    for servers in inputs.selected():
        for policy in inputs.bundle.in_namespace("NetworkPolicy", servers.namespace):
            applies = matches(policy.get("spec", "podSelector"), servers.labels)
            if applies and not policy.items("spec", "policyTypes"):
                text, span = f"{policy} has no `policyTypes`", policy.key_at("spec")
                yield Finding(text, span, help="set `policyTypes: [Ingress, Egress]`", subject=policy)


@rule(
    "VLT160",
    "servers cannot reach each other",
    "The network policies block port 8200, by which servers join, or port 8201, by which they replicate.",
    fix="Allow both ports from and to the servers' labels.",
)
def check_servers_connect(inputs: LintInput) -> Iterator[Finding]:
    """Find a port that no rule allows between the servers. A network or a named port may be theirs."""
    for servers in inputs.selected():
        if servers.server and (servers.server.replicas < 2 or servers.server.pod.get("spec", "hostNetwork") is True):
            continue
        for direction, side in _PEERS.items():
            policies = _find_policies(inputs, servers, direction)
            rules = [entry for policy in policies for entry in policy.items("spec", direction)]
            own = [entry for entry in rules if _may_include(items(dig(entry, (side,))), servers)]
            named = any(
                isinstance(dig(port, ("port",)), str) for entry in own for port in items(dig(entry, ("ports",)))
            )
            blocked = [
                str(port) for port in (API_PORT, CLUSTER_PORT) if not any(_allows_port(one, port) for one in own)
            ]
            if policies and blocked and not named:
                text = f"no {direction} rule allows port {' and '.join(blocked)} between the servers"
                help_text = f"allow ports {API_PORT} and {CLUSTER_PORT} {side} the servers' labels"
                yield Finding(text, policies[-1].key_at("spec", direction), help=help_text, subject=policies[-1])


def _may_include(peers: Sequence[Any], servers: ServerPods) -> bool:
    """Return whether the peers of a rule can be the servers. Of their namespace's labels, only its name is known."""
    return not peers or any(
        dig(peer, ("namespaceSelector", "matchLabels", NAME_LABEL)) in (None, servers.namespace)
        and matches(dig(peer, ("podSelector",)) or {}, servers.labels)
        for peer in peers
    )


def _find_policies(inputs: LintInput, servers: ServerPods, direction: str) -> list[Manifest]:
    """Return the network policies that apply to a direction of the servers."""
    return [
        policy
        for policy in inputs.bundle.in_namespace("NetworkPolicy", servers.namespace)
        if matches(policy.get("spec", "podSelector"), servers.labels) and direction.title() in directions(policy)
    ]


def _allows_port(entry: Any, port: int) -> bool:
    """Return whether a rule of a network policy allows a port. Named ports are ignored."""
    listed = items(dig(entry, ("ports",)))
    if not listed:
        return True
    for allowed in listed:
        first, last = dig(allowed, ("port",)), dig(allowed, ("endPort",))
        if first is None or (isinstance(first, int) and first <= port <= (last if isinstance(last, int) else first)):
            return True
    return False
