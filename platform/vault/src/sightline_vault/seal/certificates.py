"""Checks a certificate and its key, and reads the certificate that a server uses now."""

from __future__ import annotations

import ssl
from dataclasses import dataclass
from typing import TYPE_CHECKING

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization

from sightline_core.files import read_bytes
from sightline_core.outputs.times import format_time

if TYPE_CHECKING:
    import datetime as dt
    from pathlib import Path


@dataclass(frozen=True, slots=True)
class CertificateStatus:
    """A certificate: its SHA-256 fingerprint, its expiry, and why a server could not use it (empty if valid)."""

    fingerprint: str = ""
    ends: dt.datetime | None = None
    problem: str = ""


def read_pair(certificate: Path, key: Path) -> tuple[bytes, bytes]:
    """Return the content of both files, from the same version of a mounted Secret.

    The kubelet updates a mounted Secret by replacing the symbolic link `..data`.

    Raises:
        OSError: A file does not exist, for example during an update.
    """
    folder = certificate.parent
    if key.parent == folder and (folder / "..data").is_symlink():
        version = folder / (folder / "..data").readlink()
        certificate, key = version / certificate.name, version / key.name
    return read_bytes(certificate), read_bytes(key)


def check_certificate(certificate: bytes, key: bytes, now: dt.datetime) -> CertificateStatus:
    """Check a certificate chain (leaf first, as a server sends it) against its private key."""
    try:
        leaf = x509.load_pem_x509_certificates(certificate)[0]
    except (ValueError, IndexError) as error:
        return CertificateStatus(problem=f"no certificate in the file: {error}")
    fingerprint, ends = leaf.fingerprint(hashes.SHA256()).hex(), leaf.not_valid_after_utc
    return CertificateStatus(fingerprint, ends, _problem(leaf, key, now))


def _problem(leaf: x509.Certificate, key: bytes, now: dt.datetime) -> str:
    try:
        private = serialization.load_pem_private_key(key, None)
    except (ValueError, TypeError, UnsupportedAlgorithm) as error:
        # Only the type of the error: its message could contain parts of the key.
        return f"invalid key: {type(error).__name__}"
    form = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    if private.public_key().public_bytes(*form) != leaf.public_key().public_bytes(*form):
        return "the key does not match the certificate"
    if now >= leaf.not_valid_after_utc:
        return f"the certificate expired on {format_time(leaf.not_valid_after_utc)}"
    if now < leaf.not_valid_before_utc:
        return f"the certificate is valid from {format_time(leaf.not_valid_before_utc)} on"
    return ""


def read_served(host: str, port: int, timeout_s: float = 3.0) -> CertificateStatus | None:
    """Return the certificate of a listener, None if it does not respond. The certificate is not verified."""
    try:
        leaf = x509.load_pem_x509_certificate(ssl.get_server_certificate((host, port), timeout=timeout_s).encode())
    except (OSError, ValueError):
        return None
    return CertificateStatus(leaf.fingerprint(hashes.SHA256()).hex(), leaf.not_valid_after_utc)
