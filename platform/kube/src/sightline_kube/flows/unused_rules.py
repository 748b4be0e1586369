"""Finds unused parts of network policies: removing or widening them changes no finding of the comparison."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.lookup_indexes import TermIndex
from sightline_kube.flows.comparison import compare, is_checked
from sightline_kube.flows.policies import Peer, Policy, PortEntry, Rule
from sightline_kube.flows.reachability import EGRESS, INGRESS, Graph, Link, Pair, Reach, Side, build_side, orient

if TYPE_CHECKING:
    from sightline_kube.flows.declarations import Declared

UNNOTICED = Code(
    "FLOW005",
    "unused part of a policy",
    "Removing or widening this part of a policy changes no declared flow. It is either unnecessary, "
    "or its purpose is not declared.",
    fix="Remove it, or declare the peer that it is for.",
)


@dataclass(frozen=True, slots=True)
class Mutant:
    """A change to a policy.

    Args:
        change: its description.
        policy: the policy before it.
        directions: those that it affects.
        rule: the rule that it removes; None if it removes the directions.
        peer: if set, only this peer of the rule is removed.
        replacement: a rule in place of what is removed.
    """

    change: str
    policy: Policy
    directions: tuple[str, ...]
    rule: Rule | None = None
    peer: Peer | None = None
    replacement: Rule | None = None

    def removes(self, link: Link) -> bool:
        """Whether it removes a link of one of its directions."""
        if self.peer is not None:
            return link.peer is self.peer
        return link.policy is self.policy if self.rule is None else link.rule is self.rule


def mutants(policy: Policy) -> Iterator[Mutant]:
    """Yield the changes that remove or widen one part of a policy."""
    yield Mutant(f"removing `{policy.name}`", policy, policy.directions)
    # To remove the only direction is to remove the policy.
    for direction in policy.directions if len(policy.directions) > 1 else ():
        yield Mutant(f"removing {direction} from the policy types of `{policy.name}`", policy, (direction,))
    for direction in policy.directions:
        for number, rule in enumerate(policy.rules(direction), 1):
            for change, peer, replacement in _changes(rule):
                title = f"{change} {direction.lower()} rule {number} of `{policy.name}`"
                yield Mutant(title, policy, (direction,), rule, peer, replacement)


def _changes(rule: Rule) -> Iterator[tuple[str, Peer | None, Rule | None]]:
    """Yield a text that the name of the rule completes, and `peer` and `replacement` of a `Mutant`."""
    yield "removing", None, None
    if rule.peers:
        yield "allowing all peers in", None, replace(rule, peers=())
    for number, peer in enumerate(rule.peers, 1):
        for change, wider in _widen(peer, number):
            yield change, peer, replace(rule, peers=(wider,))
        if len(rule.peers) > 1:
            yield f"removing peer {number} from", peer, None
    if rule.ports:
        yield "allowing all ports in", None, replace(rule, ports=())
    for index, entry in enumerate(rule.ports):
        before, after = rule.ports[:index], rule.ports[index + 1 :]
        if entry.port is not None:
            opened = PortEntry(entry.protocol)
            yield f"allowing all {entry.protocol} ports in", None, replace(rule, ports=(*before, opened, *after))
        if len(rule.ports) > 1:
            yield f"removing port {index + 1} from", None, replace(rule, ports=(*before, *after))


def _widen(peer: Peer, number: int) -> Iterator[tuple[str, Peer]]:
    if peer.pods:
        yield f"allowing all pods for peer {number} of", replace(peer, pods={})
    if peer.namespaces:
        yield f"allowing all namespaces for peer {number} of", replace(peer, namespaces={})
    for excluded in peer.excepted:
        kept = tuple(network for network in peer.excepted if network != excluded)
        yield f"allowing {excluded} for peer {number} of", replace(peer, excepted=kept)


class Baseline:
    """The findings of the unchanged policies. A change is compared with them only at the pairs that it can affect."""

    def __init__(self, graph: Graph, reaches: Sequence[Reach], declared: Declared) -> None:
        self._graph, self._declared = graph, declared
        self._messages = {(reach.source, reach.target): self._list_messages(reach) for reach in reaches}
        self._counts = Counter(message for messages in self._messages.values() for message in messages)
        self._pairs = TermIndex(self._messages, lambda pair: zip((EGRESS, INGRESS), pair, strict=True))

    def is_unaffected_by(self, mutant: Mutant) -> bool:
        """Whether the findings stay the same."""
        seen: set[Pair] = set()
        lost: Counter[str] = Counter()
        for pair, added in self._find_affected(mutant):
            if pair in seen or not is_checked(*pair):
                continue
            seen.add(pair)
            egress, ingress = (self._build_side(mutant, direction, pair, added) for direction in (EGRESS, INGRESS))
            messages = self._list_messages(Reach(*pair, egress, ingress))
            if any(message not in self._counts for message in messages):
                return False
            lost.update(self._messages.get(pair, ()))
            lost.subtract(messages)
        return all(count < self._counts[message] for message, count in lost.items())

    def _list_messages(self, reach: Reach) -> list[str]:
        return [finding.message for finding in compare(reach, self._declared, "")]

    def _find_affected(self, mutant: Mutant) -> Iterator[tuple[Pair, list[Link]]]:
        """Yield the pairs that may change with the links that they gain; if a pair is repeated, the first counts."""
        graph, policy = self._graph, mutant.policy
        for direction in mutant.directions:
            for pod in graph.select_pods(policy):
                for peer, added in _list_changed_peers(mutant, direction):
                    yield from ((orient(direction, pod, other), added) for other in graph.select_peers(policy, peer))
                if mutant.rule is None and len(graph.policies[direction, pod]) == 1:
                    # The pod loses its only policy, so the other side alone decides.
                    yield from ((pair, []) for pair in self._pairs.find_any([(direction, pod)]))
                    opposite = EGRESS if direction == INGRESS else INGRESS
                    for other in chain(graph.unrestricted[opposite], graph.select_pods(policy)):
                        yield orient(direction, pod, other), []

    def _build_side(self, mutant: Mutant, direction: str, pair: Pair, added: list[Link]) -> Side:
        source, target = pair
        # Messages only depend on whether any policy is left, which two of them show.
        policies = self._graph.policies.get((direction, target if direction == INGRESS else source), [])[:2]
        links = self._graph.links.get((direction, pair), [])
        if direction in mutant.directions:
            links = [link for link in links if not mutant.removes(link)] + added
            if mutant.rule is None:
                policies = [policy for policy in policies if policy is not mutant.policy]
        return build_side(policies, links, target)


def _list_changed_peers(mutant: Mutant, direction: str) -> Iterator[tuple[Peer | None, list[Link]]]:
    """Yield the added peers with their links, then the removed ones."""
    if mutant.replacement is not None:
        for peer in mutant.replacement.peers or (None,):
            yield peer, [Link(mutant.policy, mutant.replacement, peer)]
    for rule in (mutant.rule,) if mutant.rule else mutant.policy.rules(direction):
        for peer in (mutant.peer,) if mutant.peer else rule.peers or (None,):
            yield peer, []


def diagnostics(survivors: Sequence[Mutant]) -> Iterator[Diagnostic]:
    """Return a finding for each unused part."""
    for mutant in survivors:
        yield Diagnostic(
            UNNOTICED,
            Severity.WARNING,
            f"{mutant.change} has no effect",
            (mutant.rule or mutant.policy).span,
            "not required by a declared flow",
            "remove it, or declare the peer that it is for",
            url=page(UNNOTICED),
        )
