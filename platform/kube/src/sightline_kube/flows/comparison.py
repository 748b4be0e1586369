"""Compares allowed flows with declared ones, and finds the rules that cause a difference.

Egress and ingress are also compared separately: a rule that allows too much has no effect only as long as the other
side blocks it.
"""

from collections.abc import Iterable, Iterator
from itertools import product
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Related, Severity, Span, page
from sightline_core.lookup_indexes import TermIndex, group_by
from sightline_kube.flows.endpoints import Endpoint
from sightline_kube.flows.ports import NONE, Ports
from sightline_kube.flows.reachability import EGRESS, INGRESS, Graph, Reach, Side

if TYPE_CHECKING:
    from sightline_kube.flows.declarations import Declared, DeclaredFlow

MISSING = Code(
    "FLOW001",
    "declared flow is blocked",
    "Network policies block a declared flow. The egress rules of the source and the ingress rules of "
    "the target must both allow it.",
    fix="Add the missing rule, or remove the flow.",
)
SUPERFLUOUS = Code(
    "FLOW002",
    "undeclared flow is allowed",
    "Network policies allow a flow that is not declared. Traffic that no policy restricts is allowed.",
    fix="Restrict the rule, add a policy for that direction, or declare the flow.",
)
LATENT = Code(
    "FLOW006",
    "flow blocked by one side only",
    "The rules on one side allow more than is declared; only the other side blocks it. A later change"
    " there would open it.",
    fix="Restrict the rule.",
)


def find_reaches(graph: Graph, declared: Declared) -> list[Reach]:
    """Return the checked pairs that are declared, have a rule, or are unrestricted. All others are rightly blocked."""
    pairs = {pair for _, pair in graph.links}
    named = TermIndex(graph.topology.endpoints, lambda endpoint: endpoint.names)
    for source, target in declared.flows_by_pair:
        pairs.update(product(named.find_any([source]), named.find_any([target])))
    # In groups, because most unrestricted endpoints are unknown ones, whose pairs are not checked.
    groups = (
        group_by(graph.unrestricted[direction], lambda endpoint: (endpoint.subject, endpoint.stranger)).values()
        for direction in (EGRESS, INGRESS)
    )
    for sources, targets in product(*groups):
        if is_checked(sources[0], targets[0]):
            pairs.update(product(sources, targets))
    order = {endpoint: position for position, endpoint in enumerate(graph.topology.endpoints)}
    in_order = sorted(pairs, key=lambda pair: (order[pair[0]], order[pair[1]]))
    return [graph.reach(*pair) for pair in in_order if is_checked(*pair)]


def is_checked(source: Endpoint, target: Endpoint) -> bool:
    """Whether a pair is checked: one end is in a subject namespace, and at least one end is known."""
    return (source.subject or target.subject) and not (source.stranger and target.stranger)


def compare(reach: Reach, declared: Declared, file: str) -> Iterator[Diagnostic]:
    """Yield a finding for each declared flow that is blocked, and for each allowed flow that is not declared.

    Args:
        reach: the allowed traffic of a pair.
        declared: the declared flows.
        file: the file of the declaration, for findings that have no other place.
    """
    names = product(sorted(reach.source.names), sorted(reach.target.names))
    wanted = [flow for pair in names for flow in declared.flows_by_pair.get(pair, ())]
    ports, allowed = Ports.of(port_range for flow in wanted for port_range in flow.ports.ranges), reach.ports
    for flow in wanted:
        if lost := flow.ports - allowed:
            yield _missing(reach, flow, lost)
    if extra := allowed - ports:
        yield _superfluous(reach, extra, file)
    yield from _latent(reach, ports | extra)


def _missing(reach: Reach, flow: DeclaredFlow, lost: Ports) -> Diagnostic:
    reasons, related = [], []
    for word, end, side in _sides(reach):
        if lost - side.ports:
            names = ", ".join(policy.name for policy in side.policies)
            reasons.append(f"no {word} rule of {names} ({end.title}) allows it")
            related += [Related(policy.span, f"restricts the {word} of {end.title}") for policy in side.policies]
    return Diagnostic(
        MISSING,
        Severity.ERROR,
        f"{reach.source.title} cannot reach {lost} of {reach.target.title}",
        flow.span,
        "declared here",
        "add a rule for it, or remove the flow",
        "; ".join(reasons),
        page(MISSING),
        tuple(dict.fromkeys(related)),
    )


def _superfluous(reach: Reach, extra: Ports, file: str) -> Diagnostic:
    reasons: list[str] = []
    related: list[Related] = []
    for word, end, side in _sides(reach):
        if not side.policies:
            reasons.append(f"no policy restricts the {word} of {end.title}")
        for grant in side.grants:
            if grant.ports & extra:
                reasons.append(f"an {word} rule of {grant.policy.name} allows it")
                related.append(Related(grant.rule.span, f"allows {grant.ports & extra}"))
    first = related[0].span if related else Span(file, 1, 1, 1, 1)
    return Diagnostic(
        SUPERFLUOUS,
        Severity.ERROR,
        f"undeclared flow: {reach.source.title} can reach {extra} of {reach.target.title}",
        first,
        related[0].label if related else "not declared",
        "restrict the rule, add a policy for this direction, or declare the flow",
        "; ".join(dict.fromkeys(reasons)),
        page(SUPERFLUOUS),
        tuple(dict.fromkeys(related[1:])),
    )


def _latent(reach: Reach, known: Ports) -> Iterator[Diagnostic]:
    for word, end, side in _sides(reach):
        for grant in side.grants:
            if latent := grant.ports - known:
                other = "ingress" if word == "egress" else "egress"
                yield Diagnostic(
                    LATENT,
                    Severity.WARNING,
                    (
                        f"the {word} rules of {end.title} allow {reach.source.title} to reach "
                        f"{latent} of {reach.target.title}, which is not declared"
                    ),
                    grant.rule.span,
                    f"allows {latent}",
                    "restrict the rule",
                    f"only the other side's {other} rules block it",
                    page(LATENT),
                )


def _sides(reach: Reach) -> tuple[tuple[str, Endpoint, Side], tuple[str, Endpoint, Side]]:
    return ("egress", reach.source, reach.egress), ("ingress", reach.target, reach.ingress)


def table(reaches: Iterable[Reach]) -> list[dict[str, str]]:
    """Return the allowed flows between checked pairs, by source and target."""
    rows: dict[tuple[str, str], Ports] = {}
    for reach in reaches:
        if reach.ports:
            key = (reach.source.title, reach.target.title)
            rows[key] = rows.get(key, NONE) | reach.ports
    return [{"from": source, "to": target, "ports": str(ports)} for (source, target), ports in sorted(rows.items())]
