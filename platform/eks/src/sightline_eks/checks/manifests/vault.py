"""Rules for the Vault Agent Injector, the pods that it serves, and certificates."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, OFF, SET, between, expect, flag, one_of, require, unless_unset
from sightline_eks.checks.manifests.workloads import find_pod
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model import fixed_settings
from sightline_eks.model.secret_injection import ANNOTATION_PREFIX, VAULT
from sightline_kube.pods import templates

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_eks.checks.readers.rendered_env import Rendered

_HARMLESS = re.compile(
    r"agent-inject|agent-init-first|agent-pre-populate-only|agent-service-account-token-volume-name|auth-path|role"
    r"|preserve-secret-case|agent-(requests|limits)-\w+|(agent-inject-(template|secret|file)|error-on-missing-key)-.+"
    r"|agent-inject-containers|template-static-secret-render-interval|agent-revoke-grace|log-format"
)
"""The injector's annotations that leave the agent's server, image, user and token alone."""
_SECRET_PATH = re.compile(r'\bsecrets?\s+"([^"]*)"')
_YEAR_HOURS = 24 * 366


def find_vault(summary: Summary) -> str:
    """Return the URL of Vault for an environment's pods."""
    host = f"{VAULT}.{VAULT}.svc" if summary.is_hub else summary.hosts.get("vault")
    return f"https://{host}:{summary.port('vault')}"


@rule(
    "EKS220",
    "unsafe injector",
    "The injector must refuse pods while it is down, or they start without their secrets. So it must only see the "
    "namespaces that opt in, or it blocks the cluster. It uses the hub's Vault over TLS, and installs no server.",
    fix="Restore the value. The chart's defaults are unsafe.",
)
def check_injector(env: Rendered) -> Iterator[Finding]:
    """Check the values of `vault-injector`."""
    wanted = {
        "global.tlsDisable": False,
        "global.externalVaultAddr": find_vault(env.summary),
        "server.enabled": False,
        "csi.enabled": OFF,
        "injector.enabled": True,
        "injector.externalVaultAddr": EMPTY,
        "injector.authPath": env.summary.vault_layout.auth_path,
        "injector.revokeOnShutdown": True,
        "injector.certs.secretName": SET,
        "injector.webhook.objectSelector": one_of(None),
        "injector.webhook.timeoutSeconds": between(1, 10),
        "injector.logLevel": one_of(None, "info", "warn", "error"),
    }
    if (values := env.values.get("vault-injector")) is not None:
        yield from require(values, wanted)
        yield from require(values["injector.webhook"], fixed_settings.INJECTOR_WEBHOOK)
        for variable in values["injector.extraEnvironmentVars"].entries():
            yield from expect(variable, EMPTY) if "CACERT" not in variable.key else ()


@rule(
    "EKS221",
    "unsafe annotation for the injector",
    "An annotation gives the agent another server, image or token; or the pod reads secrets of another environment, "
    "logs in with a token that the API server accepts too, or is in a namespace that the injector does not serve.",
    fix="Restore the annotation. Declare secrets in the component's `vault_roles`.",
)
def check_annotations(env: Rendered) -> Iterator[Finding]:
    """Check each pod that has an annotation of the injector, or its token."""
    summary = env.summary
    for template in templates(env.bundle):
        pod = find_pod(template)
        annotations = pod["metadata.annotations"]
        own = [entry for entry in annotations.entries() if entry.key.startswith(ANNOTATION_PREFIX)]
        tokens = [
            (volume, source["serviceAccountToken"])
            for volume in pod["spec.volumes"]
            for source in volume["projected.sources"]
        ]
        if not own and not (template.namespace in summary.injected and tokens):
            continue
        if template.namespace not in summary.injected:
            yield flag(annotations, f"has no effect in the namespace `{template.namespace}`", "remove the annotations")
        wanted = {"agent-inject": "true", **summary.vault_layout.login_settings, "role": SET}
        volumes = [volume["name"].text for volume, token in tokens if token]
        wanted["agent-service-account-token-volume-name"] = one_of(*volumes) if volumes else EMPTY
        for name, want in wanted.items():
            yield from expect(annotations.child(ANNOTATION_PREFIX + name), want)
        if not volumes:
            yield flag(pod["spec.volumes"], "has no token for Vault", "restore the volume")
        for _, token in tokens:
            if token:
                yield from require(token, {"audience": VAULT, "expirationSeconds": unless_unset(between(600, 3600))})
        for annotation in own:
            yield from _check_annotation(annotation, summary)


def list_secret_paths(annotation: Node) -> list[str]:
    """Return the paths in Vault that an annotation of the injector reads."""
    is_path = annotation.key.startswith(f"{ANNOTATION_PREFIX}agent-inject-secret-")
    return [annotation.text] if is_path else _SECRET_PATH.findall(annotation.text)


def _check_annotation(annotation: Node, summary: Summary) -> Iterator[Finding]:
    name = annotation.key.removeprefix(ANNOTATION_PREFIX)
    layout = summary.vault_layout
    if name not in layout.login_settings and not _HARMLESS.fullmatch(name):
        yield flag(annotation, "changes how the agent works", "remove it")
    for path in list_secret_paths(annotation):
        if not path.startswith(f"{layout.data_path}/") or ".." in path:
            yield flag(annotation, f"reads `{path}`", f"read below {layout.data_path}/")


@rule(
    "EKS222",
    "weak certificate",
    "A certificate has a short key or is valid for more than a year. Or the platform's CA, which the agents trust, "
    "signs another CA or a client certificate that no component declares: its holder could act as an environment.",
    fix="Restore the setting.",
)
def check_certificates(env: Rendered) -> Iterator[Finding]:
    """Check cert-manager's Certificates."""
    declared = {name for part in env.summary.components.values() for name in part.objects}
    for certificate in env.of("Certificate"):
        spec, name = certificate["spec"], certificate["metadata.name"].text
        bits = 2048 if spec["privateKey.algorithm"].text in {"", "RSA"} else 256
        yield from expect(spec["privateKey.size"], unless_unset(between(bits)))
        hours = spec["duration"].text.partition("h")[0]
        if not spec["isCA"] and spec["duration"] and not (hours.isdecimal() and int(hours) <= _YEAR_HOURS):
            yield flag(spec["duration"], "is not a number of hours up to a year", "restore it")
        if spec["issuerRef.kind"].text == "ClusterIssuer":
            yield from expect(spec["isCA"], OFF)
            if spec["subject"] and f"Certificate/{certificate['metadata.namespace'].text}/{name}" in declared:
                yield from expect(spec["commonName"], name.partition(".")[0])
            elif spec["subject"]:
                yield flag(spec["subject"], "names a client that is not declared", "remove the certificate")
