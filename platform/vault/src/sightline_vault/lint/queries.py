"""Queries about manifests that rules of several topics use: containers, their commands, and Services."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.indexes import group_by
from sightline_kube.label_selectors import equals
from sightline_kube.pods import templates
from sightline_kube.typed_values import Path, items

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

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
