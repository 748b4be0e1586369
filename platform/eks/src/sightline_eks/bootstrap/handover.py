"""The certificates of a spoke whose hub is elsewhere. The hub's cluster is neither read nor written.

The owner of Argo CD hands over the agent's certificate. That of Redis is from a CA of the spoke, and ends with the
agent's, because the monitor of the certificates can only see that of Redis.
"""

import datetime as dt
from collections.abc import Mapping
from pathlib import Path
from typing import cast

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.outputs.times import format_time, format_timestamp
from sightline_eks.bootstrap.credentials import IssuedCertificates, decode, encode, read_secret
from sightline_eks.bootstrap.kubectl import Cluster
from sightline_eks.gitops.owner_files import SCRIPT
from sightline_eks.model.argocd import CLIENT_TLS, REDIS, REDIS_CA, REDIS_TLS, name_environment
from sightline_eks.model.external_hub import ExternalHub
from sightline_eks.model.fleet import Environment

_ASK_OWNER = f"the owner of Argo CD runs the rendered {SCRIPT}; give its folder as --certificates"
_CA_VALIDITY, _MAX_CLOCK_SKEW = dt.timedelta(days=36500), dt.timedelta(minutes=5)


def collect_certificates(
    spoke: Environment, hub: ExternalHub, cluster: Cluster, folder: Path | None, now: dt.datetime
) -> IssuedCertificates:
    """Return the Secrets to write. Without a folder, the agent keeps the certificate that it has.

    Raises:
        SightlineError: The agent has no certificate, or one with which it cannot log in.
    """
    if folder:
        client = {f"tls.{part}": read_text(folder / f"{spoke.name}.{part}", help=_ASK_OWNER) for part in ("crt", "key")}
    elif not (client := _read_pem(cluster, CLIENT_TLS)):
        raise SightlineError("the agent has no certificate yet", help=_ASK_OWNER)
    if fault := find_fault(client, name_environment(spoke), hub, now):
        where = str(folder / f"{spoke.name}.crt") if folder else f"Secret {CLIENT_TLS}"
        raise SightlineError("the agent cannot log in with this certificate", where=where, why=fault, help=_ASK_OWNER)
    end = _load(client).not_valid_after_utc
    # Argo CD reads this CA only at its start, so it is never replaced.
    authority = _read_pem(cluster, REDIS_CA) or _issue(REDIS_CA, now, now + _CA_VALIDITY, None)
    redis = _read_pem(cluster, REDIS_TLS)
    if redis.get("ca.crt") != authority["tls.crt"] or _load(redis).not_valid_after_utc != end:
        redis = _issue(REDIS, now, end, authority) | {"ca.crt": authority["tls.crt"]}
    secrets = {CLIENT_TLS: client | {"ca.crt": hub.argocd_ca}, REDIS_CA: authority, REDIS_TLS: redis}
    return IssuedCertificates({name: encode(data) for name, data in secrets.items()}, format_timestamp(end))


def find_fault(client: Mapping[str, str], name: str, hub: ExternalHub, now: dt.datetime) -> str:
    """Return why the agent `name` cannot log in with `tls.crt` and `tls.key` in PEM; empty if no reason is known."""
    try:
        certificate = _load(client)
        key = serialization.load_pem_private_key(client["tls.key"].encode(), None)
    except KeyError, ValueError, TypeError, UnsupportedAlgorithm:
        return "it and its key must be in PEM, without a password"
    if key.public_key() != certificate.public_key():
        return "the key is that of another certificate"
    if [attribute.value for attribute in certificate.subject.get_attributes_for_oid(NameOID.COMMON_NAME)] != [name]:
        return f"its subject is `{certificate.subject.rfc4514_string()}`, and must have CN={name}"
    start, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
    if not start - _MAX_CLOCK_SKEW <= now < end:
        return f"it is valid from {format_time(start)} to {format_time(end)}"
    for extension in certificate.extensions:
        usages = extension.value
        if isinstance(usages, x509.ExtendedKeyUsage) and ExtendedKeyUsageOID.CLIENT_AUTH not in list(usages):
            return "it lacks the usage clientAuth"
    # An existing principal may have one CA for itself and another for its agents.
    is_trusted = not hub.argocd.installs_principal or _is_issued_by(certificate, hub.argocd_ca)
    return "" if is_trusted else f"it is not from the CA in {hub.argocd.ca}, which must be the owner's ca.crt"


def _is_issued_by(certificate: x509.Certificate, authorities: str) -> bool:
    for authority in authorities.split("-----END CERTIFICATE-----"):
        try:
            certificate.verify_directly_issued_by(_load({"tls.crt": f"{authority}-----END CERTIFICATE-----"}))
        except ValueError, TypeError, InvalidSignature:
            continue
        return True
    return False


def _read_pem(cluster: Cluster, name: str) -> dict[str, str]:
    return {key: decode(value) for key, value in read_secret(cluster, name).items()}


def _load(pair: Mapping[str, str]) -> x509.Certificate:
    return x509.load_pem_x509_certificate(pair["tls.crt"].encode())


def _issue(name: str, now: dt.datetime, end: dt.datetime, authority: Mapping[str, str] | None) -> dict[str, str]:
    """Return a certificate for a host with its key; without `authority`, those of a new CA."""
    key = signer = ec.generate_private_key(ec.SECP256R1())
    subject = issuer = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
    if authority:
        stored = serialization.load_pem_private_key(authority["tls.key"].encode(), None)
        issuer, signer = _load(authority).subject, cast("ec.EllipticCurvePrivateKey", stored)
    certificate = (
        x509.CertificateBuilder(subject_name=subject, issuer_name=issuer, public_key=key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - _MAX_CLOCK_SKEW)
        .not_valid_after(end)
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        .add_extension(x509.BasicConstraints(ca=authority is None, path_length=None), critical=True)
        .sign(signer, hashes.SHA256())
    )
    pem = serialization.Encoding.PEM
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return {"tls.crt": certificate.public_bytes(pem).decode(), "tls.key": private.decode()}
