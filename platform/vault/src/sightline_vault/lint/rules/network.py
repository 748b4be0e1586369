"""Rules about the network policies of the servers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_kube.flows.networks import network
from sightline_kube.flows.world import NAME_LABEL
from sightline_kube.pods import PodTemplate, templates
from sightline_kube.selecting import PodIndex, matches
from sightline_kube.shapes import dig, items, mapping
from sightline_vault.lint.asking import allows_port, policies_for
from sightline_vault.model.naming import API_PORT, CLUSTER_PORT

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence
    from typing import Any

    from sightline_vault.lint.estate import Estate, Selected


@rule(
    "VLT132",
    "cluster port open to others",
    "Port 8201 is only for traffic between servers, but the policy allows others.",
    fix="Allow the port only from the servers' labels, in a separate rule.",
)
def check_cluster_port(estate: Estate) -> Iterator[Finding]:
    """Check that all rules for the port only allow pods with the servers' labels."""
    pods = PodIndex(templates(estate.bundle))
    for each in estate.selected():
        for policy in policies_for(estate.bundle, each.namespace, each.labels, "Ingress"):
            for index, entry in enumerate(policy.items("spec", "ingress")):
                if allows_port(entry, CLUSTER_PORT) and not _allows_only_servers(entry, each, pods):
                    text = f"{policy} allows {CLUSTER_PORT} from others than the servers"
                    help_text = "allow the port only from the servers' labels, in a separate rule"
                    yield Finding(text, policy.at("spec", "ingress", index), help=help_text, subject=policy)


def _allows_only_servers(entry: Any, servers: Selected, pods: PodIndex[PodTemplate]) -> bool:
    peers = items(dig(entry, ("from",)))
    return bool(peers) and all(
        dig(peer, ("podSelector",))
        and dig(peer, ("namespaceSelector",)) is None
        and matches(dig(peer, ("podSelector",)), servers.labels)
        and all(pod.labels == servers.labels for pod in pods.select(servers.namespace, dig(peer, ("podSelector",))))
        for peer in peers
    )


_WIDEST = 8


@rule(
    "VLT133",
    "API port open to whole namespaces",
    "All pods of whole namespaces can connect to Vault's API.",
    fix="Allow each client by its labels and namespace.",
)
def check_api_port(estate: Estate) -> Iterator[Finding]:
    """Check that ingress is restricted, and that each client is selected by labels or a network."""
    for each in estate.selected():
        policies = policies_for(estate.bundle, each.namespace, each.labels, "Ingress")
        owner = each.server.manifest if each.server else None
        help_text = "allow each client by its labels and namespace"
        if not policies:
            yield Finding("all pods of all namespaces can connect", each.place, help=help_text, subject=owner)
        for policy in policies:
            for index, entry in enumerate(policy.items("spec", "ingress")):
                peers = items(dig(entry, ("from",)))
                wide = [place for place, peer in enumerate(peers) if _is_broad(peer)]
                if allows_port(entry, API_PORT) and (wide or not peers):
                    where: tuple[str | int, ...] = ("from", wide[0]) if wide else ()
                    span = policy.at("spec", "ingress", index, *where)
                    yield Finding(
                        f"{policy} allows whole namespaces on port {API_PORT}", span, help=help_text, subject=policy
                    )


def _is_broad(peer: object) -> bool:
    """Return whether a peer is a large network, or all pods of a namespace."""
    block = network(dig(peer, ("ipBlock", "cidr")))
    return block.prefixlen < _WIDEST if block else not any(mapping(dig(peer, ("podSelector",))).values())


@rule(
    "VLT134",
    "unrestricted egress",
    "The servers can connect to any destination, which makes it easy to steal data.",
    fix="Allow only DNS, the servers, the API servers and AWS's interface endpoints.",
)
def check_egress(estate: Estate) -> Iterator[Finding]:
    """Check that egress is restricted, and that each destination is selected by labels or a network."""
    for each in estate.selected():
        policies = policies_for(estate.bundle, each.namespace, each.labels, "Egress")
        owner = each.server.manifest if each.server else None
        help_text = "allow only DNS, the servers, the API servers and AWS's interface endpoints"
        if not policies:
            yield Finding("all destinations are allowed", each.place, help=help_text, subject=owner)
        for policy in policies:
            for index, entry in enumerate(policy.items("spec", "egress")):
                peers = items(dig(entry, ("to",)))
                wide = [place for place, peer in enumerate(peers) if _is_broad(peer)]
                if wide or not peers:
                    where: tuple[str | int, ...] = ("to", wide[0]) if wide else ()
                    span = policy.at("spec", "egress", index, *where)
                    yield Finding(f"{policy} allows all egress", span, help=help_text, subject=policy)


@rule(
    "VLT135",
    "network policy without policyTypes",
    "Without `policyTypes`, the policy only restricts egress while it has an egress rule.",
    fix="Set `policyTypes: [Ingress, Egress]`.",
)
def check_policy_types(estate: Estate) -> Iterator[Finding]:
    """Check that each policy for the servers has `policyTypes`."""
    for each in estate.selected():
        for policy in estate.bundle.in_namespace("NetworkPolicy", each.namespace):
            applies = matches(policy.get("spec", "podSelector"), each.labels)
            if applies and not policy.items("spec", "policyTypes"):
                text, span = f"{policy} has no `policyTypes`", policy.key_at("spec")
                yield Finding(text, span, help="set `policyTypes: [Ingress, Egress]`", subject=policy)


@rule(
    "VLT160",
    "servers cannot reach each other",
    "The network policies block port 8200, by which servers join, or port 8201, by which they replicate.",
    fix="Allow both ports from and to the servers' labels.",
)
def check_servers_connect(estate: Estate) -> Iterator[Finding]:
    """Find a port that no rule allows between the servers. A network or a named port may be theirs."""
    for each in estate.selected():
        if each.server and (each.server.replicas < 2 or each.server.pod.get("spec", "hostNetwork") is True):
            continue
        for direction, side in (("ingress", "from"), ("egress", "to")):
            policies = policies_for(estate.bundle, each.namespace, each.labels, direction.title())
            rules = [entry for policy in policies for entry in policy.items("spec", direction)]
            own = [entry for entry in rules if _may_include(items(dig(entry, (side,))), each)]
            named = any(
                isinstance(dig(port, ("port",)), str) for entry in own for port in items(dig(entry, ("ports",)))
            )
            blocked = [str(port) for port in (API_PORT, CLUSTER_PORT) if not any(allows_port(one, port) for one in own)]
            if policies and blocked and not named:
                text = f"no {direction} rule allows port {' and '.join(blocked)} between the servers"
                help_text = f"allow ports {API_PORT} and {CLUSTER_PORT} {side} the servers' labels"
                yield Finding(text, policies[-1].key_at("spec", direction), help=help_text, subject=policies[-1])


def _may_include(peers: Sequence[Any], servers: Selected) -> bool:
    """Return whether the peers of a rule can be the servers. Of their namespace's labels, only its name is known."""
    return not peers or any(
        dig(peer, ("namespaceSelector", "matchLabels", NAME_LABEL)) in (None, servers.namespace)
        and matches(dig(peer, ("podSelector",)) or {}, servers.labels)
        for peer in peers
    )
