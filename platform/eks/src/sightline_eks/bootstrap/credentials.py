"""The Secrets that are not in Git. Their values are never in an argument or a message.

`Data` is in base64, as the API server has it.
"""

import base64
import hashlib
import json
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.yaml_document import load_all
from sightline_eks.bootstrap.kubectl import OWN_MANAGER, Cluster
from sightline_eks.model import argocd
from sightline_eks.model.argocd import CERT_MANAGER, NAMESPACE
from sightline_eks.model.component import CA_ISSUER
from sightline_eks.model.fleet import Environment
from sightline_eks.model.reader import CA

Data = dict[str, str]
REPOSITORY = "repository"
"""The Secret with the credentials for Git. It has no project, so the principal does not send it to agents."""
_TLS_KEYS = ("ca.crt", "tls.crt", "tls.key")
_SSH = ({"sshPrivateKey"},)
_HTTPS = (
    {"username", "password"},
    {"githubAppID", "githubAppInstallationID", "githubAppPrivateKey"},
    {"githubAppID", "githubAppInstallationID", "githubAppPrivateKey", "githubAppEnterpriseBaseUrl"},
)


@dataclass(frozen=True, slots=True)
class IssuedCertificates:
    """What the hub has for a spoke: its certificates by the name of the Secret, and the end of the agent's."""

    certificates: Mapping[str, Data] = field(repr=False)
    expires: str


def read_repository_credentials(file: Path, url: str, *others: str) -> Data:
    """Return the Secret's data for a file with the keys of an Argo CD repository: `url`, unless it names another.

    Raises:
        SightlineError: The keys do not suit the URL. The error quotes nothing from the file.
    """
    documents, findings = load_all(read_text(file), str(file))
    fields = documents[0].value if len(documents) == 1 and not findings else None
    known = (url, *others)
    if isinstance(fields, dict):
        url = fields.pop("url", url)
    if url not in known:
        fix = f"use one of {', '.join(known)}"
        raise SightlineError("`url` is not a repository of this environment", where=str(file), help=fix)
    forms = _HTTPS if url.startswith("https://") else _SSH
    if (
        not isinstance(fields, dict)
        or set(fields) not in forms
        or not all(isinstance(v, str) and v for v in fields.values())
    ):
        keys = "; or ".join(", ".join(sorted(form)) for form in forms[:2])
        fix = f"for {url}, write YAML with these keys, each a string (numbers in quotes): {keys}"
        raise SightlineError("invalid credentials for the repository", where=str(file), help=fix)
    return encode(fields | {"type": "git", "url": url})


def write_repositories(cluster: Cluster, urls: Sequence[str], given: Data | None, hub: Cluster | None) -> None:
    """Write the given credentials. For its other repositories, a spoke that has none gets the hub's.

    The first of `urls` is that of the specs.
    """
    for url in urls:
        name = REPOSITORY if url == urls[0] else f"{REPOSITORY}-{hashlib.sha256(url.encode()).hexdigest()[:12]}"
        data = given if given and decode(given["url"]) == url else None
        if data is None and hub and not read_secret(cluster, name):
            data = read_secret(hub, name)
        if data:
            _write_secret(cluster, name, data, {"argocd.argoproj.io/secret-type": "repository"})


def generate_password(cluster: Cluster, name: str, key: str) -> None:
    """Give a Secret a random value, unless it has one."""
    if key not in read_secret(cluster, name):
        # Argo CD finds its own Secret by this label.
        _write_secret(cluster, name, encode({key: secrets.token_hex(32)}), {"app.kubernetes.io/part-of": "argocd"})


def read_issued(spoke: Environment, hub: Cluster) -> IssuedCertificates:
    """Return a spoke's certificates.

    Raises:
        SightlineError: The hub has not issued them, or its CA is not the rendered one.
    """
    wanted = (argocd.CLIENT_TLS, argocd.REDIS_TLS, argocd.PROXY_CLIENT_TLS)
    issued = {name: read_secret(hub, argocd.name_issued(spoke, name)) for name in wanted}
    missing = [argocd.name_issued(spoke, name) for name, data in issued.items() if not all(map(data.get, _TLS_KEYS))]
    missing += [] if read_secret(hub, argocd.name_cluster_secret(spoke)) else [argocd.name_cluster_secret(spoke)]
    if missing:
        raise SightlineError(
            f"the hub does not know `{spoke.name}` yet",
            why=f"its namespace {NAMESPACE} lacks the Secrets {', '.join(missing)}",
            help=f"push the rendered files, and wait until `{spoke.fleet.hub.name}-{argocd.ARGOCD_AGENT}` is synced",
        )
    if decode(issued[argocd.CLIENT_TLS]["ca.crt"]).strip() not in spoke.fleet.ca:
        fix = "bootstrap the hub again, render and push; if the CA is new, see the runbook certificate-rotation"
        raise SightlineError(f"the agent's certificate is not from the CA in {CA}", help=fix)
    certificate = hub.get("certificates.cert-manager.io", NAMESPACE, argocd.name_issued(spoke, argocd.CLIENT_TLS)) or {}
    certificates = {name: {key: data[key] for key in _TLS_KEYS} for name, data in issued.items()}
    return IssuedCertificates(certificates, certificate.get("status", {}).get("notAfter", ""))


def copy_certificates(issued: IssuedCertificates, spoke: Cluster) -> None:
    """Write the certificates of the agent and of Redis. Their containers restart if they changed."""
    for name, data in issued.certificates.items():
        if name != argocd.PROXY_CLIENT_TLS:
            _write_secret(spoke, name, data, kind="kubernetes.io/tls")


def register(spoke: Environment, issued: IssuedCertificates, hub: Cluster) -> None:
    """Add to a spoke's cluster secret the certificate with which Argo CD's server calls the principal."""
    data = issued.certificates[argocd.PROXY_CLIENT_TLS]
    config = {"tlsClientConfig": {"caData": data["ca.crt"], "certData": data["tls.crt"], "keyData": data["tls.key"]}}
    _write_secret(hub, argocd.name_cluster_secret(spoke), encode({"config": json.dumps(config)}))


def read_authority(hub: Cluster) -> str:
    """Return the certificate of the hub's CA. Its key is not printed by kubectl.

    Raises:
        SightlineError: There is none.
    """
    only = r"--output=jsonpath={.data.tls\.crt}"
    text = decode(hub.run("get", "secret", CA_ISSUER, f"--namespace={CERT_MANAGER}", only))
    if not text.startswith("-----BEGIN CERTIFICATE-----") or "PRIVATE KEY" in text:
        raise SightlineError("the CA's Secret has no certificate", where=f"{CERT_MANAGER}/{CA_ISSUER}")
    return text


def read_secret(cluster: Cluster, name: str) -> Data:
    """Return the data of a Secret in Argo CD's namespace; empty if there is none."""
    return dict((cluster.get("secret", NAMESPACE, name) or {}).get("data", {}))


def _write_secret(
    cluster: Cluster, name: str, data: Data, labels: dict[str, str] | None = None, kind: str = "Opaque"
) -> None:
    cluster.apply(json.dumps(argocd.build_object("v1", "Secret", name, labels, type=kind, data=data)), OWN_MANAGER)


def encode(values: Mapping[str, str]) -> Data:
    """Return texts as the data of a Secret."""
    return {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}


def decode(value: str) -> str:
    """Return a value of a Secret as text."""
    return base64.b64decode(value).decode(errors="replace")
