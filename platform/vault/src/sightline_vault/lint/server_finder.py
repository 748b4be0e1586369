"""Finds the Vault and OpenBao servers in manifests, with their configuration, volumes, commands and Services."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.diagnostics import Span
from sightline_core.lookup_indexes import group_by
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_kube.label_selectors import equals
from sightline_kube.manifests import Bundle, Manifest
from sightline_kube.pods import Container, PodTemplate, templates
from sightline_vault.lint.config_reader import Configuration, Part, combine, locate_lines, read_part
from sightline_vault.model.cluster import Software
from sightline_vault.model.releases import needs_ipc_lock

_IMAGE = re.compile(r"(?:.*/)?(?P<name>(vault|openbao)(-enterprise|-ubi|-hsm|-hsm-ubi|-fips)?)(?:[:@].*)?")
_RUN = re.compile(r"(?:^|[\s/;&|(])(?P<program>vault|bao)\s+server(?:\s+-|\s*$)")
_VERSION = re.compile(r"v?(\d{1,9}(?:\.\d{1,9}){1,2})(?![\d.])")
_COMMUNITY = re.compile(r"(?:.*/)?hashicorp/vault(?:[:@].*)?|vault(?:[:@].*)?")
_LOCAL = ("VAULT_LOCAL_CONFIG", "BAO_LOCAL_CONFIG")

_COMMAND_PATHS: tuple[Path, ...] = (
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


@dataclass(frozen=True, slots=True)
class Release:
    """The product and the version of an image, each empty if it is not known.

    `is_community` is true if it is known not to be Vault Enterprise.
    """

    product: str = ""
    version: tuple[int, ...] = ()
    is_community: bool = False

    def __str__(self) -> str:
        """Return the version."""
        return ".".join(map(str, self.version))

    @property
    def needs_ipc_lock(self) -> bool:
        """Whether the program in the image only runs with this capability."""
        return self.product == "vault" and needs_ipc_lock(Software(str(self), "vault"))


def parse_release(image: str, version: str = "", product: str = "") -> Release:
    """Return the release of an image. `version` and `product` count if its tag and its name do not tell."""
    named, tag = _IMAGE.fullmatch(image), image.partition("@")[0].rpartition("/")[2].partition(":")[2]
    match = _VERSION.match(tag) or _VERSION.match(version)
    return Release(
        named[2] if named else product,
        tuple(map(int, match[1].split("."))) if match else (),
        _COMMUNITY.fullmatch(image) is not None and "ent" not in f"{tag} {version}",
    )


def find_release(container: Container, *, is_server: bool) -> Release:
    """Return the release in a container. The version label of another program's pod is not Vault's."""
    labels = {**container.pod.owner.labels, **container.pod.labels}
    is_ours = is_server or labels.get("app.kubernetes.io/name") in {"vault", "openbao"}
    run = _RUN.search(_join_command(container))
    product = "" if run is None else "openbao" if run["program"] == "bao" else "vault"
    version = labels.get("app.kubernetes.io/version", "") if is_ours else ""
    return parse_release(str(container.get("image")), version, product)


@dataclass(frozen=True, slots=True)
class Server:
    """A workload that runs servers."""

    pod: PodTemplate
    container: Container
    configurations: tuple[Configuration, ...]

    @property
    def manifest(self) -> Manifest:
        """The workload."""
        return self.pod.owner

    @property
    def release(self) -> Release:
        """The release of the servers."""
        return find_release(self.container, is_server=True)

    @property
    def is_openbao(self) -> bool:
        """Whether the servers are OpenBao."""
        return self.release.product == "openbao"

    @property
    def replicas(self) -> int:
        """The number of servers."""
        count = self.manifest.get("spec", "replicas")
        return count if isinstance(count, int) else 1

    @property
    def raft_path(self) -> str:
        """The folder of the Raft data. The default is that of the common charts."""
        paths = [configuration.raft.get("path") for configuration in self.configurations if configuration.raft]
        return next((path for path in paths if isinstance(path, str)), "/vault/data")

    def env(self, *names: str) -> tuple[Any, Span] | None:
        """Return the value and the position of the first environment variable with one of these names."""
        return next(((value, span) for name, value, span in variables(self.container) if name in names), None)

    def mounts(self) -> Iterator[tuple[str, Mapping[str, Any], Span]]:
        """Yield the path, volume and position of each mount. The volume is empty if it is from a claim template."""
        volumes = {str(dig(volume, ("name",))): mapping(volume) for volume in items(self.pod.get("spec", "volumes"))}
        for index, mount in enumerate(items(self.container.get("volumeMounts"))):
            path, name = str(dig(mount, ("mountPath",)) or ""), str(dig(mount, ("name",)))
            yield path.rstrip("/"), volumes.get(name, {}), self.container.at("volumeMounts", index)

    def has_claim(self, path: str) -> bool:
        """Return whether the innermost mount of a path is from a volume claim template."""
        names = {str(dig(claim, ("metadata", "name"))) for claim in self.manifest.items("spec", "volumeClaimTemplates")}
        volumes = {
            str(dig(mount, ("mountPath",)) or "").rstrip("/"): str(dig(mount, ("name",)))
            for mount in items(self.container.get("volumeMounts"))
        }
        above = [mount for mount in volumes if f"{path}/".startswith(f"{mount}/")]
        return bool(above) and volumes[max(above, key=len)] in names


def variables(container: Container) -> Iterator[tuple[str, Any, Span]]:
    """Yield the name, value and position of each environment variable. The value is None with `valueFrom`."""
    for index, variable in enumerate(items(container.get("env"))):
        yield str(dig(variable, ("name",))), dig(variable, ("value",)), container.at("env", index)


def find_servers(bundle: Bundle, sources: Mapping[str, str]) -> tuple[Server, ...]:
    """Return the servers in a bundle; `sources` has the text of each file."""
    return tuple(
        Server(pod, container, tuple(_configurations(bundle, sources, pod, container)))
        for pod in templates(bundle)
        for container in pod.containers(running=True)
        if _is_server(container)
    )


def find_unused(bundle: Bundle, sources: Mapping[str, str], used: tuple[Server, ...]) -> tuple[Configuration, ...]:
    """Return the configurations in ConfigMaps that no server in the bundle uses."""
    known = {id(part.manifest) for server in used for config in server.configurations for part in config.parts}
    unused: list[Configuration] = []
    for manifest in bundle.of("ConfigMap"):
        if id(manifest) not in known:
            parts = [
                part for part in _parts(manifest, sources) if part.broken or {"listener", "storage"} & part.value.keys()
            ]
            unused += combine([part for part in parts if "auto_auth" not in part.value])
    return tuple(unused)


def _is_server(container: Container) -> bool:
    """Return whether a container runs a server: by its command in any image, or by the official entry point."""
    command = _join_command(container)
    if not _IMAGE.fullmatch(str(container.get("image"))):
        return "-config" in command and _RUN.search(command) is not None
    # Without a command, the image runs a server in dev mode.
    return not command or re.search(r"\b(vault|bao)\s+server\b|^server$", command, re.MULTILINE) is not None


def _join_command(container: Container) -> str:
    return "\n".join(str(word) for key in ("command", "args") for word in items(container.get(key)))


def _configurations(
    bundle: Bundle, sources: Mapping[str, str], pod: PodTemplate, container: Container
) -> Iterator[Configuration]:
    parts: list[Part] = []
    mounted = {str(dig(mount, ("name",))) for mount in items(container.get("volumeMounts"))}
    for volume in items(pod.get("spec", "volumes")):
        if str(dig(volume, ("name",))) not in mounted:
            continue
        for name in _config_maps(volume):
            manifest = bundle.find("ConfigMap", pod.namespace, name)
            parts += _parts(manifest, sources) if manifest else []
    for index, variable in enumerate(items(container.get("env"))):
        value = dig(variable, ("value",))
        if dig(variable, ("name",)) in _LOCAL and isinstance(value, str):
            span = container.at("env", index, "value")
            part = read_part(pod.owner, value, locate_lines(value, span, sources.get(span.file, "")))
            parts += [part] if part else []
    yield from combine(parts)


def _config_maps(volume: Any) -> Iterator[str]:
    for source in (volume, *items(dig(volume, ("projected", "sources")))):
        name = dig(source, ("configMap", "name"))
        if isinstance(name, str):
            yield name


def _parts(manifest: Manifest, sources: Mapping[str, str]) -> list[Part]:
    parts = []
    for key, text in manifest.mapping("data").items():
        if isinstance(text, str):
            span = manifest.at("data", key)
            part = read_part(manifest, text, locate_lines(text, span, sources.get(span.file, "")))
            parts += [part] if part else []
    return parts


def containers(bundle: Bundle) -> Iterator[Container]:
    """Yield all containers of all workloads."""
    for pod in templates(bundle):
        yield from pod.containers()


def commands(container: Container) -> Iterator[tuple[str, Span]]:
    """Yield the parts of all commands of a container, including those of its probes and hooks."""
    for path in _COMMAND_PATHS:
        for index, word in enumerate(items(container.get(*path))):
            if isinstance(word, str):
                yield word, container.at(*path, index)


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
