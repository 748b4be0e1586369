"""Rules about liveness probes, and about Services that route to sealed servers."""

from __future__ import annotations

from typing import TYPE_CHECKING
from urllib.parse import parse_qs, urlsplit

from sightline_core.indexes import group_by
from sightline_core.rules import Finding, rule
from sightline_kube.selecting import equals

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_kube.manifests import Manifest
    from sightline_vault.lint.estate import Estate
    from sightline_vault.lint.servers import Server


@rule(
    "VLT138",
    "traffic to servers that are not ready",
    "A Service for clients also routes to servers that are sealed or starting.",
    fix="Set `publishNotReadyAddresses` only on the headless Service.",
)
def check_not_ready(estate: Estate) -> Iterator[Finding]:
    """Find Services with `publishNotReadyAddresses`. Only the headless Service needs it, so that servers can join."""
    servers = group_by(estate.servers, lambda server: server.pod.namespace)
    for service in estate.bundle.of("Service"):
        selects_servers = any(
            equals(service.get("spec", "selector"), server.pod.labels) or _selects_by_state(service, server)
            for server in servers.get(service.effective_namespace, ())
        )
        headless = service.get("spec", "clusterIP") == "None"
        if selects_servers and service.get("spec", "publishNotReadyAddresses") is True and not headless:
            text = f"{service} routes to servers that are not ready"
            span = service.at("spec", "publishNotReadyAddresses")
            yield Finding(text, span, help="remove it here", subject=service)


def _selects_by_state(service: Manifest, server: Server) -> bool:
    """Return whether a Service selects servers by the labels that they set on their own pods."""
    selector = {
        key: value
        for key, value in service.mapping("spec", "selector").items()
        if not key.startswith(("vault-", "openbao-"))
    }
    return equals(selector, server.pod.labels)


_STATES = ("sealedcode", "uninitcode")


@rule(
    "VLT148",
    "sealed servers restarted",
    "The liveness probe fails while a server is sealed, so Kubernetes restarts it again and again, "
    "also while KMS is unavailable.",
    fix="Use `/v1/sys/health?sealedcode=204&uninitcode=204` for the liveness probe.",
)
def check_liveness(estate: Estate) -> Iterator[Finding]:
    """Check that the liveness probe succeeds for sealed and uninitialised servers."""
    for server in estate.servers:
        probe, help_text = (
            server.container.get("livenessProbe"),
            "use /v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204",
        )
        path = server.container.get("livenessProbe", "httpGet", "path")
        command = " ".join(map(str, server.container.get("livenessProbe", "exec", "command") or []))
        query = parse_qs(urlsplit(str(path)).query)
        strict = path is not None and not all(query.get(each, ["503"])[0].startswith(("2", "3")) for each in _STATES)
        if probe and (("/v1/sys/health" in str(path) and strict) or "status" in command):
            text = f"the liveness probe of {server.manifest} restarts sealed servers"
            yield Finding(text, server.container.at("livenessProbe"), help=help_text, subject=server.manifest)
