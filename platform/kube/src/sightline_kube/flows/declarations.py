"""Reads declared flows. The ports of Services become those of their pods, which network policies apply to.

version: sightline/flows/v1
subjects: [vault]                  # namespaces to check; default: those with policies
podNetworks: [10.0.0.0/16]         # addresses of pods, if an ipBlock can match them
peers:
  vault: {namespace: vault, labels: {app: vault}}
  dns: {namespace: kube-system, labels: {k8s-app: kube-dns}}
  api: {namespace: vault, service: vault}     # the pods of a Service; ports are those of the Service
  kms: {cidrs: [10.0.1.7/32]}
flows:
  - {from: vault, to: dns, ports: [53/UDP, 53/TCP]}
  - {from: vault, to: kms, ports: [443]}
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import product
from typing import TYPE_CHECKING, Annotated

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.lookup_indexes import group_by
from sightline_core.spec import Codes, Doc, Each, Named, Parsed, ParseError, Range, Spec, read_spec_text, spec_class
from sightline_core.suggestions import KnownNames, suggestion
from sightline_core.typed_values import dig, words
from sightline_kube.flows.networks import Network, network
from sightline_kube.flows.ports import NONE, Ports, parse
from sightline_kube.label_selectors import PodIndex
from sightline_kube.pods import PodTemplate, templates

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest

BAD_DECLARATION = Code(
    "FLOW003",
    "invalid declaration of flows",
    "The declaration has an unknown field, peer or port. Nothing was compared.",
    fix=(
        "Fix it. The format is `version: sightline/flows/v1` with peers (namespace and labels, service, "
        "or `cidrs`) and flows (`from`, `to`, `ports`)."
    ),
)
VERSION = "sightline/flows/v1"

CODES = Codes(BAD_DECLARATION)


def _port(text: str) -> Ports:
    ports = parse(text)
    if ports is None:
        raise ParseError(f"`{text}` is not a port")
    return ports


def _cidr(text: str) -> Network:
    parsed = network(text)
    if parsed is None:
        raise ParseError(f"`{text}` is not a CIDR")
    return parsed


Port = Annotated[Ports, Parsed(_port, help="write 8200, 53/UDP, 1024-2048/TCP or all", scalars=str)]
Cidr = Annotated[Network, Parsed(_cidr, help="write an address and a prefix: 10.0.0.0/8")]


@spec_class
class PeerSpec:
    """An entry of `peers`."""

    namespace: Annotated[str, Doc("The namespace of its pods. Give either this or `cidrs`.")] = ""
    labels: Annotated[Mapping[str, str], Doc("The labels of its pods.")] = field(default_factory=dict)
    namespace_labels: Annotated[Mapping[str, str], Named("namespaceLabels")] = field(default_factory=dict)
    service: Annotated[str, Doc("A Service in the manifests, instead of `labels`. Flows then name its ports.")] = ""
    ports: Annotated[Mapping[str, Port], Doc("The named ports of its pods, for policies that use the names.")] = field(
        default_factory=dict
    )
    cidrs: Annotated[tuple[Cidr, ...], Doc("Its networks, for a peer that is no pod.")] = ()


@spec_class
class FlowSpec:
    """An entry of `flows`: from each source to each target."""

    source: Annotated[str | tuple[str, ...], Named("from"), Doc("One or more names from `peers`.")]
    target: Annotated[str | tuple[str, ...], Named("to"), Doc("One or more names from `peers`.")]
    ports: Annotated[
        Port | Annotated[tuple[Port, ...], Range(least=1)], Doc("Such as 8200, 53/UDP, 1024-2048/TCP or all.")
    ]
    why: str = ""


@spec_class
class DeclarationSpec:
    """The fields of a declaration."""

    subjects: Annotated[tuple[str, ...], Doc("The namespaces to check. Default: those with policies.")] = ()
    pod_networks: Annotated[
        tuple[Cidr, ...],
        Named("podNetworks"),
        Doc("The networks of pods, if your network plug-in lets an `ipBlock` match them."),
    ] = ()
    peers: Mapping[str, PeerSpec] = field(default_factory=dict)
    flows: Annotated[tuple[FlowSpec, ...], Each()] = ()


@dataclass(frozen=True, slots=True)
class DeclaredPeer:
    """A peer: pods with certain labels in a namespace, or networks."""

    name: str
    namespace: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    namespace_labels: Mapping[str, str] = field(default_factory=dict)
    ports: tuple[tuple[str, str, int], ...] = ()
    networks: tuple[Network, ...] = ()
    service: Manifest | None = None


@dataclass(frozen=True, slots=True)
class DeclaredFlow:
    """A declared flow between two peers."""

    source: str
    target: str
    ports: Ports
    span: Span


@dataclass(frozen=True)
class Declared:
    """A parsed declaration."""

    peers: tuple[DeclaredPeer, ...] = ()
    flows: tuple[DeclaredFlow, ...] = ()
    subjects: tuple[str, ...] = ()
    pod_networks: tuple[Network, ...] = ()

    @cached_property
    def flows_by_pair(self) -> Mapping[tuple[str, str], list[DeclaredFlow]]:
        """The flows by the names of source and target."""
        return group_by(self.flows, lambda flow: (flow.source, flow.target))


def read_declared(text: str, file: str, bundle: Bundle) -> tuple[Declared, list[Diagnostic]]:
    """Parse a declaration; `bundle` must contain the Services that it refers to."""
    spec, findings = read_spec_text(DeclarationSpec, text, file, CODES, version=VERSION)
    if spec is None:
        return Declared(), findings
    reader = _Reader(spec, bundle, PodIndex(templates(bundle)), KnownNames(spec.value.peers))
    peers = {name: reader.peer(name, peer) for name, peer in spec.value.peers.items()}
    flows = [flow for written in spec.value.flows for flow in reader.flows(written, peers)]
    known = tuple(peer for peer in peers.values() if peer is not None)
    return Declared(known, tuple(flows), spec.value.subjects, spec.value.pod_networks), findings


@dataclass(frozen=True, slots=True)
class _Reader:
    """Converts peers and flows, and looks up their Services."""

    spec: Spec[DeclarationSpec]
    bundle: Bundle
    pods: PodIndex[PodTemplate]
    names: KnownNames

    def peer(self, name: str, peer: PeerSpec) -> DeclaredPeer | None:
        """Return a peer; None after reporting an error."""
        if bool(peer.cidrs) == bool(peer.namespace):
            message = f"peer `{name}` requires either `namespace` or `cidrs`"
            self.spec.report(BAD_DECLARATION, message, self.spec.span(peer), help="add one of them")
            return None
        labels, service = peer.labels, None
        if peer.service:
            service = self.bundle.find("Service", peer.namespace, peer.service)
            if service is None:
                message = f"Service `{peer.service}` not found in namespace `{peer.namespace}`"
                self.spec.report(
                    BAD_DECLARATION, message, self.spec.span(peer, "service"), help="use a Service from the manifests"
                )
                return None
            labels = words(service.get("spec", "selector"))
        ports = tuple((key, protocol, first) for key, port in peer.ports.items() for protocol, first, _ in port.ranges)
        return DeclaredPeer(name, peer.namespace, labels, peer.namespace_labels, ports, peer.cidrs, service)

    def flows(self, flow: FlowSpec, peers: Mapping[str, DeclaredPeer | None]) -> Iterator[DeclaredFlow]:
        """Yield a flow for each pair of peers, without peers that had an error."""
        sides = {"from": _as_tuple(flow.source), "to": _as_tuple(flow.target)}
        for side, names in sides.items():
            for name in names:
                if name not in peers:
                    fix = suggestion(name, self.names, "declare it under `peers`")
                    self.spec.report(BAD_DECLARATION, f"unknown peer `{name}`", self.spec.span(flow, side), help=fix)
        ports = Ports.of(part for entry in _as_tuple(flow.ports) for part in entry.ranges)
        for source, target in product(*sides.values()):
            if peers.get(source) and (there := peers.get(target)):
                yield DeclaredFlow(source, target, self._at_pods(flow, there.service, ports), self.spec.span(flow))

    def _at_pods(self, flow: FlowSpec, service: Manifest | None, ports: Ports) -> Ports:
        """Translate the ports of a Service to those of its pods; without a Service, return them unchanged."""
        if service is None:
            return ports
        there, unknown = _translate_ports(service, list(self.pods.select_behind(service)), ports)
        if unknown:
            message, span = f"{service} has no port {unknown}", self.spec.span(flow, "ports")
            self.spec.report(BAD_DECLARATION, message, span, help="use the Service's own ports")
        return there


def _as_tuple[T](value: T | tuple[T, ...]) -> tuple[T, ...]:
    return value if isinstance(value, tuple) else (value,)


def _translate_ports(service: Manifest, pods: Sequence[PodTemplate], wanted: Ports) -> tuple[Ports, Ports]:
    """Return the pods' ports for some ports of a Service, and those that the Service does not have."""
    pod_ports, rest = NONE, wanted
    for port in service.items("spec", "ports"):
        number, target = dig(port, ("port",)), dig(port, ("targetPort",))
        protocol = str(dig(port, ("protocol",)) or "TCP")
        if not isinstance(number, int):
            continue
        own = Ports(((protocol, number, number),))
        if own & wanted:
            rest -= own
            pod_ports |= _at_pods(protocol, target if target is not None else number, pods)
    return pod_ports, rest


def _at_pods(protocol: str, target: object, pods: Sequence[PodTemplate]) -> Ports:
    if isinstance(target, int):
        return Ports(((protocol, target, target),))
    return Ports.of(
        (protocol, number, number)
        for pod in pods
        for name, same, number in pod.ports()
        if name == target and same == protocol
    )
