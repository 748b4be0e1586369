"""Queries about manifests that several rules use: containers, Services, network policies and role bindings."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_core.indexes import TermIndex, group_by
from sightline_kube.flows.policies import directions
from sightline_kube.pods import templates
from sightline_kube.selecting import equals, matches
from sightline_kube.shapes import Path, dig, items, words

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from sightline_core.diagnostics import Span
    from sightline_kube.manifests import Bundle, Manifest
    from sightline_kube.pods import Container
    from sightline_vault.lint.servers import Server

_RUN: tuple[Path, ...] = (
    ("command",),
    ("args",),
    *((probe, "exec", "command") for probe in ("livenessProbe", "readinessProbe", "startupProbe")),
    *(("lifecycle", hook, "exec", "command") for hook in ("postStart", "preStop")),
)
STATE_LABELS = frozenset(
    f"{product}-{state}"
    for product in ("vault", "openbao")
    for state in ("active", "initialized", "sealed", "perf-standby", "version")
)
"""The labels that servers set on their own pods."""


def containers(bundle: Bundle) -> Iterator[Container]:
    """Yield all containers of all workloads."""
    for pod in templates(bundle):
        yield from pod.containers()


def commands(container: Container) -> Iterator[tuple[str, Span]]:
    """Yield the parts of all commands of a container, including those of its probes and hooks."""
    for path in _RUN:
        for index, each in enumerate(items(container.get(*path))):
            if isinstance(each, str):
                yield each, container.at(*path, index)


def variables(container: Container) -> Iterator[tuple[str, Any, Span]]:
    """Yield the name, value and position of each environment variable. The value is None with `valueFrom`."""
    for index, each in enumerate(items(container.get("env"))):
        yield str(dig(each, ("name",))), dig(each, ("value",)), container.at("env", index)


def find_services(bundle: Bundle, servers: Iterable[Server]) -> Iterator[tuple[Server, Manifest]]:
    """Yield each server with each Service that selects it, in any of its states."""
    by_namespace = group_by(servers, lambda server: server.pod.namespace)
    for service in bundle.of("Service"):
        selector = service.mapping("spec", "selector")
        fixed = {key: value for key, value in selector.items() if key not in STATE_LABELS}
        for server in by_namespace.get(service.effective_namespace, ()):
            if equals(fixed, server.pod.labels) or (selector and not fixed):
                yield server, service


def is_headless(service: Manifest) -> bool:
    """Return whether a Service has no address of its own."""
    return bool(service.get("spec", "clusterIP") == "None")


def policies_for(bundle: Bundle, namespace: str, labels: Mapping[str, str], direction: str) -> list[Manifest]:
    """Return the network policies that apply to a direction (`Ingress` or `Egress`) of pods with these labels."""
    return [
        each
        for each in bundle.in_namespace("NetworkPolicy", namespace)
        if matches(each.get("spec", "podSelector"), labels) and direction in directions(each)
    ]


def allows_port(rule: Any, port: int) -> bool:
    """Return whether a rule of a network policy allows a port. Named ports are ignored."""
    listed = items(dig(rule, ("ports",)))
    if not listed:
        return True
    for each in listed:
        first, last = dig(each, ("port",)), dig(each, ("endPort",))
        if first is None or (isinstance(first, int) and first <= port <= (last if isinstance(last, int) else first)):
            return True
    return False


def find_bindings(bundle: Bundle, servers: Iterable[Server]) -> Iterator[tuple[Server, Manifest]]:
    """Yield each server with each role binding of its service account."""
    bindings = TermIndex(bundle.of("RoleBinding", "ClusterRoleBinding"), _list_accounts)
    for server in servers:
        account = server.pod.service_account
        yield from (
            (server, binding) for binding in bindings.find_any([(server.pod.namespace, account), (None, account)])
        )


def _list_accounts(binding: Manifest) -> Iterator[tuple[str | None, str | None]]:
    for subject in map(words, binding.items("subjects")):
        if subject.get("kind") == "ServiceAccount":
            yield subject.get("namespace"), subject.get("name")


def role_of(bundle: Bundle, binding: Manifest) -> Manifest | None:
    """Return the role of a binding, None if it is not in the manifests."""
    kind, name = str(binding.get("roleRef", "kind")), str(binding.get("roleRef", "name"))
    return bundle.find(kind, "" if kind == "ClusterRole" else binding.effective_namespace, name)
