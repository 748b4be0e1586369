"""Rules about probes, and about Services that route to sealed servers.

The result of a probe in each state is predicted as `sys/health` (http/sys_health.go) computes it.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from urllib.parse import parse_qsl

from sightline_core.rules import Finding, rule
from sightline_core.typed_values import items
from sightline_kube.pods import Container
from sightline_vault.lint.config_reader import Block, is_true
from sightline_vault.lint.lint_input import LintInput
from sightline_vault.lint.server_finder import Server, find_services, is_headless

_HEALTH = re.compile(r"v1/sys/health\b/?(?:\?(?P<query>[^\s\"']*))?")
_FAILS_ON_STATUS = re.compile(r"\bwget\b|\s(-[a-zA-Z]*f[a-zA-Z]*|--fail[\w-]*)\b")
_IGNORES_EXIT_CODE = re.compile(r"\|\||\$\?")


@dataclass(frozen=True, slots=True)
class State:
    """A state of a running server: its default `status`, and the parameters that change it (`code`) or allow it."""

    name: str
    status: int
    code: str
    allow: str = ""

    @property
    def fix(self) -> str:
        """The query parameter with which a probe succeeds in this state."""
        return f"{self.allow}=true" if self.allow else f"{self.code}=204"


SEALED = State("sealed servers", 503, "sealedcode")
UNINITIALISED = State("uninitialised servers", 501, "uninitcode")
STANDBY = State("standbys", 429, "standbycode", "standbyok")
DR_SECONDARY = State("disaster recovery secondaries", 472, "drsecondarycode")
PERFORMANCE_STANDBY = State("performance standbys", 473, "performancestandbycode", "perfstandbyok")
WITHOUT_LEADER = State("standbys that cannot reach the leader", 474, "haunhealthycode")
"""Since Vault 1.19. It comes before the check of `standbyok`, which so does not cover it."""


def _fails(container: Container, probe: str, state: State) -> bool | None:
    """Return whether a probe, such as `livenessProbe`, fails in a state; None if there is none or it is not known."""
    command = " ".join(map(str, items(container.get(probe, "exec", "command"))))
    path = container.get(probe, "httpGet", "path")
    if _IGNORES_EXIT_CODE.search(command):
        return None
    if health := _HEALTH.search(command if _FAILS_ON_STATUS.search(command) else str(path)):
        query = dict(reversed(parse_qsl(health["query"] or "")))
        return not is_true(query.get(state.allow)) and not re.fullmatch(r"[23]\d\d", query.get(state.code, ""))
    if re.search(r"\b(vault|bao)\s+status\b", command):
        return state in {SEALED, UNINITIALISED}
    answers_always = re.search(r"v1/sys/(seal-status|init)\b", str(path)) or container.get(probe, "tcpSocket")
    return False if answers_always else None


@rule(
    "VLT138",
    "traffic to servers that are not ready",
    "A Service for clients also routes to servers that are sealed or starting, or the readiness probe succeeds for "
    "sealed servers.",
    fix="Set `publishNotReadyAddresses` only on the headless Service, and let the readiness probe fail while sealed.",
)
def check_not_ready(inputs: LintInput) -> Iterator[Finding]:
    """Find Services with `publishNotReadyAddresses`. Only the headless Service needs it, so that servers can join."""
    routed = [pair for pair in find_services(inputs.bundle, inputs.servers) if not is_headless(pair[1])]
    for service in {id(service): service for _, service in routed}.values():
        if service.get("spec", "publishNotReadyAddresses") is True:
            text = f"{service} routes to servers that are not ready"
            span = service.at("spec", "publishNotReadyAddresses")
            yield Finding(text, span, help="remove it here", subject=service)
    for server in {id(server): server for server, _ in routed}.values():
        if _fails(server.container, "readinessProbe", SEALED) is False:
            text, help_text = f"sealed servers of {server.manifest} are ready", "use /v1/sys/health?standbyok=true"
            yield Finding(text, server.container.at("readinessProbe"), help=help_text, subject=server.manifest)


_RESTARTING = ("liveness", "startup")


@rule(
    "VLT148",
    "sealed servers or standbys restarted",
    "The liveness or startup probe fails while a server is sealed or a standby, so Kubernetes restarts it again and "
    "again, also while KMS is unavailable.",
    fix="Use `/v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204` for these probes.",
)
def check_liveness(inputs: LintInput) -> Iterator[Finding]:
    """Check that the probes that cause restarts succeed for sealed, uninitialised and standby servers."""
    for server in inputs.servers:
        states = [SEALED, UNINITIALISED]
        if server.replicas > 1:
            states.append(STANDBY)
        for kind in _RESTARTING:
            if state := next((one for one in states if _fails(server.container, f"{kind}Probe", one)), None):
                yield Finding(
                    f"the {kind} probe of {server.manifest} restarts {state.name}",
                    server.container.at(f"{kind}Probe"),
                    help="use /v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204",
                    subject=server.manifest,
                )


@rule(
    "VLT155",
    "healthy servers restarted",
    "`sys/health` answers 474 on a standby that cannot reach the leader (Vault 1.19 and later), and in Vault "
    "Enterprise 472 and 473 on secondaries and performance standbys. `standbyok` covers none of them, so a liveness or "
    "startup probe restarts these servers, all at once after the loss of the leader.",
    fix="Add `haunhealthycode=204`, and for Vault Enterprise `perfstandbyok=true&drsecondarycode=204`.",
)
def check_health_codes(inputs: LintInput) -> Iterator[Finding]:
    """Check the codes that the release can answer. An unknown release may answer all of them, and OpenBao none."""
    for server in inputs.servers:
        release = server.release
        states = [] if release.is_community else [DR_SECONDARY, PERFORMANCE_STANDBY]
        states += [WITHOUT_LEADER] if server.replicas > 1 and not () < release.version < (1, 19) else []
        for kind in () if server.is_openbao else _RESTARTING:
            if failing := [state for state in states if _fails(server.container, f"{kind}Probe", state)]:
                yield Finding(
                    f"the {kind} probe of {server.manifest} restarts {' and '.join(state.name for state in failing)}",
                    server.container.at(f"{kind}Probe"),
                    f"they answer {' and '.join(str(state.status) for state in failing)}",
                    f"add `{'&'.join(state.fix for state in failing)}` to the query",
                    subject=server.manifest,
                )


@rule(
    "VLT156",
    "probe does not match the listener",
    "An HTTP probe has another scheme than the listener, or the listener requires a client certificate or only accepts "
    "local connections. The kubelet's probe always fails.",
    fix="Set `scheme: HTTPS` for a listener with TLS, and probe a listener that the kubelet can use.",
)
def check_probe_listener(inputs: LintInput) -> Iterator[Finding]:
    """Compare each HTTP probe with the listeners at its port."""
    for server in inputs.servers:
        for kind in (*_RESTARTING, "readiness"):
            where = (f"{kind}Probe", "httpGet")
            scheme = str(server.container.get(*where, "scheme") or "HTTP")
            reasons = [_find_mismatch(listener, scheme) for listener in _find_listeners(server, where)]
            if reasons and all(reasons):
                text = f"the {kind} probe of {server.manifest} always fails: {reasons[0]}"
                help_text = "use the scheme and the port of a listener that the kubelet can connect to"
                yield Finding(text, server.container.at(*where), help=help_text, subject=server.manifest)


def _find_listeners(server: Server, probe: tuple[str, str]) -> list[Block]:
    port = server.container.get(*probe, "port")
    number = next((number for name, _, number in server.pod.ports() if name == port), port)
    return [
        block
        for config in server.configurations
        for block in config.blocks("listener")
        if block.label == "tcp" and _get_address(block).endswith(f":{number}")
    ]


def _get_address(listener: Block) -> str:
    return str(listener.get("address") or "127.0.0.1:8200")


def _find_mismatch(listener: Block, scheme: str) -> str:
    has_tls = not is_true(listener.get("tls_disable"))
    if _get_address(listener).startswith(("127.", "[::1]", "localhost:")):
        return f"the listener only accepts connections at {_get_address(listener)}"
    if has_tls != (scheme == "HTTPS"):
        return f"it uses {scheme}, and the listener {'HTTPS' if has_tls else 'HTTP'}"
    needs_certificate = has_tls and is_true(listener.get("tls_require_and_verify_client_cert"))
    return "the listener requires a client certificate" if needs_certificate else ""


@rule(
    "VLT157",
    "servers that never start",
    "With `OrderedReady`, Kubernetes starts a pod when the one before it is ready. If standbys are never ready, the "
    "third server never starts.",
    fix="Set `podManagementPolicy: Parallel`, or add `standbyok=true` to the readiness probe.",
)
def check_ordered_start(inputs: LintInput) -> Iterator[Finding]:
    """Find StatefulSets that wait for a standby to become ready."""
    for server in inputs.servers:
        manifest = server.manifest
        ordered = manifest.kind == "StatefulSet" and manifest.get("spec", "podManagementPolicy") != "Parallel"
        if ordered and server.replicas > 2 and _fails(server.container, "readinessProbe", STANDBY):
            text = f"{manifest} waits for each server to be ready, but standbys never are"
            help_text = "set `podManagementPolicy: Parallel`, or add `standbyok=true`"
            yield Finding(text, server.container.at("readinessProbe"), help=help_text, subject=manifest)
