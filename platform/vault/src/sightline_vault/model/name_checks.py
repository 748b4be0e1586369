"""Checks names that Kubernetes, AWS or Datadog would refuse or change, so that no rendered file has one."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, NamedTuple

from sightline_core.diagnostics import Severity
from sightline_datadog.names import normalize_tag

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path
    from sightline_vault.model.cluster import VaultClusterSpec


@dataclass(frozen=True, slots=True)
class Problem:
    """A finding in a spec: its position, its message, and how to fix it."""

    path: Path
    message: str
    help: str
    severity: Severity = Severity.ERROR


class _Form(NamedTuple):
    """A form of names: who requires it, its pattern, and the characters in words."""

    system: str
    pattern: re.Pattern[str]
    allowed: str


_LABEL = _Form("Kubernetes", re.compile(r"[a-z]([a-z0-9-]{0,61}[a-z0-9])?"), "lower-case letters, digits and -")
_DOMAIN = _Form("Kubernetes", re.compile(r"[a-z0-9]([a-z0-9.-]*[a-z0-9])?"), "lower-case letters, digits, - and .")
_LABEL_KEY = _Form(
    "Kubernetes",
    re.compile(r"([a-z0-9.-]{1,253}/)?[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?"),
    "a label such as app.kubernetes.io/name",
)
_LABEL_VALUE = _Form(
    "Kubernetes", re.compile(r"([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?"), "letters, digits, - _ and ."
)
_IMAGE = _Form(
    "Kubernetes",
    re.compile(r"[a-z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*"),
    "a name such as registry.example/vault, in lower case",
)
_FILE = _Form("the chart", re.compile(r"(/[a-z0-9._-]+)*"), "lower-case letters, digits, - _ and .")
# https://docs.aws.amazon.com/general/latest/gr/rande.html
_REGION = _Form("AWS", re.compile(r"[a-z]{2,}(-[a-z]+)+-[0-9]+"), "a region such as eu-central-1")
_ZONE = _Form("AWS", re.compile(r"[a-z0-9-]+"), "a zone such as eu-central-1a")
# https://docs.aws.amazon.com/kms/latest/APIReference/API_CreateAlias.html
_KEY = _Form("AWS", re.compile(r"(?!aws/)[a-zA-Z0-9/_-]{1,250}"), "letters, digits, / _ and -, but not aws/ first")
# https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html
_BUCKET = _Form(
    "AWS",
    re.compile(r"(?!.*\.\.|(\d+\.){3}\d+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]"),
    "3 to 63 lower-case letters, digits, . and -",
)
# These are wildcards and variables in an IAM policy.
_PREFIX = _Form("an IAM policy", re.compile(r"[^*?$]*"), "no * ? or $")
_HOST = _Form(
    "a certificate",
    re.compile(r"(?!(\d+\.){3}\d+$)(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.(?!$)|$))+"),
    "a DNS name such as vault.example.com, in lower case",
)
_SEGMENT = _Form("Vault", re.compile(r"\w[\w.-]*", re.ASCII), "letters, digits, - _ and .")
_AUTH_PATH = _Form(
    "Vault",
    re.compile(r"(?!token(/|$))(\w[\w.-]*(/\w[\w.-]*)*)?", re.ASCII),
    "a path such as kubernetes or eks/prod, but not token",
)


def find_unsupported_names(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Yield a problem for each name that a system does not support as it is."""
    for field in ("env", "team"):
        value = getattr(spec, field)
        kept = _tag_value(field, value)
        if not kept:
            yield Problem((field,), f"Datadog does not support the tag `{field}:{value}`", f"use {_LABEL.allowed}")
        elif kept != value:
            message = f"the tag `{field}:{value}` becomes `{field}:{kept}`"
            yield Problem((field,), message, f"write `{kept}`", Severity.WARNING)
    for path, text, form in _names(spec):
        if not form.pattern.fullmatch(text):
            # Vault itself supports other names of audit devices, so only the rendered files would not work.
            severity = Severity.WARNING if path[0] == "audit" else Severity.ERROR
            yield Problem(path, f"{form.system} does not support the name `{text}`", f"use {form.allowed}", severity)


def with_supported_tags(spec: VaultClusterSpec) -> VaultClusterSpec:
    """Return the spec with `env` and `team` as Datadog stores them, so that all tags and queries have one form."""
    return replace(spec, env=_tag_value("env", spec.env), team=_tag_value("team", spec.team))


def _tag_value(field: str, value: str) -> str:
    """Return the value of a tag in a form that Datadog, Kubernetes and all queries keep."""
    kept = normalize_tag(f"{field}:{value}").partition(":")[2]
    return re.sub("[^a-z0-9._-]+", "_", kept)[:63].strip("._-")


def _names(spec: VaultClusterSpec) -> Iterator[tuple[Path, str, _Form]]:
    yield ("region",), spec.region, _REGION
    yield from ((("zones", index), zone, _ZONE) for index, zone in enumerate(spec.zones))
    yield ("software", "image"), spec.software.image, _IMAGE
    yield ("helper", "image"), spec.helper.image, _IMAGE
    yield ("storage", "class_name"), spec.storage.class_name, _DOMAIN
    yield ("certificates", "issuer"), spec.certificates.issuer, _DOMAIN
    yield from ((("certificates", "names", index), name, _HOST) for index, name in enumerate(spec.certificates.names))
    if balancer := spec.load_balancer:
        yield from ((("load_balancer", "names", index), name, _HOST) for index, name in enumerate(balancer.names))
        yield from ((("load_balancer", "annotations", key), key, _LABEL_KEY) for key in balancer.annotations)
        yield ("load_balancer", "class_name"), balancer.class_name, _LABEL_KEY
    for index, cluster in enumerate(spec.clusters):
        yield ("clusters", index, "name"), cluster.name, _SEGMENT
        yield ("clusters", index, "auth_path"), cluster.auth_path, _AUTH_PATH
    yield ("seal", "key"), spec.seal.key, _KEY
    if spec.seal.retired_key:
        yield ("seal", "retired_key"), spec.seal.retired_key, _KEY
    yield ("snapshots", "bucket"), spec.snapshots.bucket, _BUCKET
    yield ("snapshots", "prefix"), spec.snapshots.prefix, _PREFIX
    if spec.snapshots.replica_region:
        yield ("snapshots", "replica_region"), spec.snapshots.replica_region, _REGION
    for index, device in enumerate(spec.audit):
        yield ("audit", index, "name"), device.name, _LABEL
        yield ("audit", index, "path"), device.path, _FILE
    for index, client in enumerate(spec.clients):
        yield ("clients", index, "namespace"), client.namespace, _LABEL_VALUE
        for key, value in client.labels.items():
            yield ("clients", index, "labels", key), key, _LABEL_KEY
            yield ("clients", index, "labels", key), value, _LABEL_VALUE
