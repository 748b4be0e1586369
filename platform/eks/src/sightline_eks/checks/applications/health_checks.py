"""The rule that compares the load balancer's health check with the pods' probes."""

import re
from collections.abc import Iterator
from dataclasses import replace

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_eks.checks.applications.backends import Backend, list_targets
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.applications.workloads import list_containers
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.frontends import ALB_ANNOTATION
from sightline_kube.pods import PodTemplate

_PROBES = ("readinessProbe", "livenessProbe", "startupProbe")
_PASSES_A_PROBE = range(200, 400)
_GRPC_ANSWERS = {"": 12, "/grpc.health.v1.Health/Check": 0}
"""The status for a path. The default path is no method, so it gets 12, which is also the default of `success-codes`."""


@rule(
    "EKS270",
    "health check that may hang a release",
    "A new pod is ready only when it passes the load balancer's health check, which by default asks for `/` over "
    "HTTP and wants 200. Its path, port, protocol or codes do not fit the pod's probes, so every release may hang. "
    "An annotation of the Service wins over that of the Ingress.",
    fix="Set the annotation `alb.ingress.kubernetes.io/healthcheck-path` to the path of the readiness probe.",
    severity=Severity.WARNING,
)
def check_health(folder: Folder) -> Iterator[Finding]:
    """Check each backend against the pods behind it."""
    for backend, pod in list_targets(folder):
        if finding := _check_port(folder, backend) or _check_request(backend, pod, folder.app.port):
            yield replace(finding, note=f"releases of {pod.owner} hang if the health check fails", subject=pod.owner)


def _check_port(folder: Folder, backend: Backend) -> Finding | None:
    setting = backend.find_setting("healthcheck-port")
    # EKS253 reports a number in the Ingress.
    if setting.text in {"", "traffic-port"} or (setting.number and setting.owner == backend.ingress.owner):
        return None
    number = setting.number
    if number is None and (port := backend.find_port(setting)):
        number = (port["targetPort"] or port["port"]).number
    if number is None:
        return flag(setting, "names no port of the Service whose `targetPort` is a number", "remove it")
    if number != folder.app.port:
        return flag(setting, f"is not {folder.app.port}, which the load balancer may reach", "remove it")
    return None


def _check_request(backend: Backend, pod: PodTemplate, port: int) -> Finding | None:
    if backend.find_setting("backend-protocol-version").text == "GRPC":
        return _check_grpc(backend)
    probes = list(_list_probes(pod))
    pages = {_find_page(probe["path"]) for probe, _ in probes}
    own = [probe for probe, number in probes if number == port]
    protocol = backend.find_setting("healthcheck-protocol") or backend.find_setting("backend-protocol")
    if own and (scheme := own[0]["scheme"].text or "HTTP") != (protocol.text or "HTTP"):
        return flag(protocol, f"does not fit the probe of {pod.owner}, which uses {scheme}", f"set it to `{scheme}`")
    path = backend.find_setting("healthcheck-path")
    codes = backend.find_setting("success-codes")
    asked = _find_page(path)
    if any(_shows_page(probe, asked) for probe in own):
        if not any(_accepts(codes.text or "200", status) for status in _PASSES_A_PROBE):
            return flag(codes, f"accepts no answer that passes the probe of {pod.owner}", "remove it")
        hosts = [header for header in own[0]["httpHeaders"] if header["name"].text.lower() == "host"]
        if hosts and not _accepts(codes.text, 400):
            return flag(hosts[0], "is a header that the load balancer does not send", "answer this page for any host")
    # A path that the team has chosen is trusted, unless a probe speaks against it.
    elif not _accepts(codes.text, 404) and (own or not path or asked in pages):
        page = f"`{_find_page(own[0]['path'])}`" if own else f"a page that answers 200 on port {port}"
        message = f"the load balancer asks {pod.owner} for `{asked}` on port {port}, which no probe does"
        return Finding(message, path.span, help=f"set `{ALB_ANNOTATION}healthcheck-path` of {path.owner} to {page}")
    return None


def _check_grpc(backend: Backend) -> Finding | None:
    codes = backend.find_setting("success-codes")
    answer = _GRPC_ANSWERS.get(backend.find_setting("healthcheck-path").text)
    if answer is None or _accepts(codes.text or "12", answer):
        return None
    return flag(codes, f"does not accept {answer}, which a gRPC server answers", f'set it to "{answer}"')


def _list_probes(pod: PodTemplate) -> Iterator[tuple[Node, int | None]]:
    """Yield each probe over HTTP with its port, whose name counts only within its container."""
    for key in _PROBES:
        for container in list_containers(pod):
            numbers = {port["name"].text: port["containerPort"].number for port in container["ports"]}
            if probe := container[key]["httpGet"]:
                yield probe, probe["port"].number or numbers.get(probe["port"].text)


def _shows_page(probe: Node, asked: str) -> bool:
    """Return whether a probe asks for a page, or for one of its group, as Spring Boot's `/actuator/health/*`."""
    page = _find_page(probe["path"])
    group = page.rpartition("/")[0]
    return asked == page or ("health" in group and f"{asked}/".startswith(f"{group}/"))


def _find_page(path: Node) -> str:
    return "/" + path.text.partition("?")[0].removeprefix("/")


def _accepts(codes: str, status: int) -> bool:
    """Return whether a list such as `200,300-399` has a status."""
    ranges = re.findall(r"([0-9]{1,3})(?:-([0-9]{1,3}))?", codes)
    return any(int(first) <= status <= int(last or first) for first, last in ranges)
