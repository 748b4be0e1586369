"""Parses NetworkPolicies, and reports values that the API server would reject."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_kube.flows.networks import Network, inside, network
from sightline_kube.flows.ports import MAX_PORT, PROTOCOLS
from sightline_kube.label_selectors import OPERATORS

if TYPE_CHECKING:
    from sightline_kube.manifests import Manifest

BAD_POLICY = Code(
    "FLOW004",
    "invalid network policy",
    "The network policy has a value that the API server would reject.",
    fix="Fix the value in the message.",
)
DIRECTIONS = ("Ingress", "Egress")


@dataclass(frozen=True, slots=True)
class Peer:
    """An entry of `from` or `to`: selectors of pods and namespaces, or a block of addresses."""

    pods: Any = None
    namespaces: Any = None
    block: Network | None = None
    excepted: tuple[Network, ...] = ()


@dataclass(frozen=True, slots=True)
class PortEntry:
    """An entry of `ports`; without a port, all ports of the protocol."""

    protocol: str = "TCP"
    port: int | str | None = None
    end: int | None = None


@dataclass(frozen=True, slots=True)
class Rule:
    """A rule of a policy. No peers means all peers, no ports means all ports."""

    peers: tuple[Peer, ...]
    ports: tuple[PortEntry, ...]
    span: Span = field(compare=False)


@dataclass(frozen=True, slots=True)
class Policy:
    """A NetworkPolicy."""

    name: str
    namespace: str
    selector: Any
    directions: tuple[str, ...]
    ingress: tuple[Rule, ...]
    egress: tuple[Rule, ...]
    span: Span = field(compare=False)

    def rules(self, direction: str) -> tuple[Rule, ...]:
        """Return the rules for a direction."""
        return self.ingress if direction == "Ingress" else self.egress


def directions(manifest: Manifest) -> tuple[str, ...]:
    """Return the directions that a policy restricts: by default ingress, and egress if it has egress rules."""
    types = manifest.get("spec", "policyTypes")
    if types:
        return tuple(direction for direction in DIRECTIONS if direction in items(types))
    return DIRECTIONS if manifest.items("spec", "egress") else DIRECTIONS[:1]


def read_policy(manifest: Manifest) -> tuple[Policy, list[Diagnostic]]:
    """Parse a policy. Invalid rules are reported and left out."""
    findings = [
        *_selector(manifest, ("spec", "podSelector")),
        *(
            _finding(manifest, ("spec", "policyTypes", index), f"unknown policy type {kind}", "use Ingress or Egress")
            for index, kind in enumerate(manifest.items("spec", "policyTypes"))
            if kind not in DIRECTIONS
        ),
    ]
    rules: dict[str, tuple[Rule, ...]] = {}
    for key, side in (("ingress", "from"), ("egress", "to")):
        read = []
        for index in range(len(manifest.items("spec", key))):
            path: Path = ("spec", key, index)
            peers, wrong = _peers(manifest, (*path, side))
            ports, odd = _ports(manifest, (*path, "ports"))
            findings += [*wrong, *odd]
            if not wrong and not odd:
                read.append(Rule(peers, ports, manifest.at(*path)))
        rules[key] = tuple(read)
    policy = Policy(
        manifest.name,
        manifest.effective_namespace,
        manifest.get("spec", "podSelector"),
        directions(manifest),
        rules["ingress"],
        rules["egress"],
        manifest.head,
    )
    return policy, findings


def _peers(manifest: Manifest, path: Path) -> tuple[tuple[Peer, ...], list[Diagnostic]]:
    peers, findings = [], []
    for index, entry in enumerate(items(manifest.get(*path))):
        here = (*path, index)
        known = {key: value for key, value in mapping(entry).items() if value is not None}
        odd = sorted(known.keys() - {"podSelector", "namespaceSelector", "ipBlock"})
        if odd:
            findings.append(
                _finding(manifest, (*here, odd[0]), f"unknown field `{odd[0]}` of a peer", "use a selector")
            )
        elif not known:
            text, hint = "empty peer", "to allow all peers, remove the list"
            findings.append(_finding(manifest, here, text, hint))
        elif "ipBlock" in known and len(known) > 1:
            text, hint = "ipBlock cannot be combined with selectors", "use two entries"
            findings.append(_finding(manifest, (*here, "ipBlock"), text, hint))
        elif "ipBlock" in known:
            peer, wrong = _block(manifest, (*here, "ipBlock"))
            findings += wrong
            peers += [peer] if peer else []
        else:
            for key in known:
                findings += _selector(manifest, (*here, key))
            peers.append(Peer(known.get("podSelector"), known.get("namespaceSelector")))
    return tuple(peers), findings


def _block(manifest: Manifest, path: Path) -> tuple[Peer | None, list[Diagnostic]]:
    text = manifest.get(*path, "cidr")
    block = network(text)
    if block is None and (meant := network(text, strict=False)):
        # The API server accepts host bits (with a warning since 1.33), but a single address may have been intended.
        return None, [
            _finding(manifest, (*path, "cidr"), f"{text} means {meant}", f"use {meant}, or a single address", "")
        ]
    if block is None:
        return None, [_finding(manifest, (*path, "cidr"), "not a CIDR", "write an address and a prefix: 10.0.0.0/8")]
    excepted, findings = [], []
    for index, cidr in enumerate(items(manifest.get(*path, "except"))):
        other = network(cidr)
        if other is None or not inside(other, block) or other == block:
            text = f"{cidr} is not inside {block}"
            findings.append(_finding(manifest, (*path, "except", index), text, "use a smaller range inside the block"))
        else:
            excepted.append(other)
    return Peer(block=block, excepted=tuple(excepted)), findings


def _ports(manifest: Manifest, path: Path) -> tuple[tuple[PortEntry, ...], list[Diagnostic]]:
    ports, findings = [], []
    for index, entry in enumerate(items(manifest.get(*path))):
        here = (*path, index)
        protocol, port, end = (dig(entry, (key,)) for key in ("protocol", "port", "endPort"))
        if protocol not in (None, *PROTOCOLS):
            findings.append(_finding(manifest, (*here, "protocol"), f"unknown protocol {protocol}", "use TCP or UDP"))
        elif port is not None and not _is_port(port) and not (isinstance(port, str) and port and not port.isdigit()):
            text, hint = f"invalid port {port!r}", f"use a number from 1 to {MAX_PORT} without quotes, or a name"
            findings.append(_finding(manifest, (*here, "port"), text, hint))
        elif end is not None and not (_is_port(end) and _is_port(port) and end >= port):
            text = "endPort requires a numeric port that is not above it"
            findings.append(_finding(manifest, (*here, "endPort"), text, "use numbers for both"))
        else:
            ports.append(PortEntry(protocol or "TCP", port, end))
    return tuple(ports), findings


def _is_port(value: Any) -> bool:
    return type(value) is int and 1 <= value <= MAX_PORT


def _selector(manifest: Manifest, path: Path) -> Iterator[Diagnostic]:
    for index, expression in enumerate(items(manifest.get(*path, "matchExpressions"))):
        operator, values = dig(expression, ("operator",)), items(dig(expression, ("values",)))
        here = (*path, "matchExpressions", index)
        if operator not in OPERATORS:
            hint = f"use one of {', '.join(sorted(OPERATORS))}"
            yield _finding(manifest, (*here, "operator"), f"unknown operator {operator}", hint)
        elif (operator in {"In", "NotIn"}) != bool(values):
            text = f"{operator} requires {('values' if not values else 'no values')}"
            yield _finding(manifest, here, text, "only In and NotIn have values")


def _finding(
    manifest: Manifest, path: Path, message: str, help_text: str, label: str = "the API server rejects it"
) -> Diagnostic:
    return Diagnostic(
        BAD_POLICY,
        Severity.ERROR,
        f"invalid {manifest}: {message}",
        manifest.at(*path),
        label,
        help_text,
        url=page(BAD_POLICY),
    )
