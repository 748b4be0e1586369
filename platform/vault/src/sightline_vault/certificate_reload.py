"""Checks a renewed certificate, and makes a running server use it by SIGHUP.

The certificate that the server uses is compared with the mounted one, instead of watching the file: so no renewal is
missed while this process is down. Vault keeps its connections on a reload
(<https://developer.hashicorp.com/vault/docs/configuration/listener/tcp#tls_cert_file>).
"""

import datetime as dt
import enum
import json
import ssl
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization

from sightline_core.files import read_bytes
from sightline_core.outputs.times import format_time
from sightline_vault.observability import metric_map

if TYPE_CHECKING:
    from sightline_vault.dogstatsd import Dogstatsd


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
    except OSError, ValueError:
        return None
    return CertificateStatus(leaf.fingerprint(hashes.SHA256()).hex(), leaf.not_valid_after_utc)


class Action(enum.Enum):
    """The next action."""

    NOTHING = "nothing"
    SIGNAL = "signal"
    REFUSE = "refuse"


def decide(mounted: CertificateStatus | None, served: CertificateStatus | None) -> Action:
    """Return the action for the mounted certificate (None during an update) and the served one (None without a server).

    A server that is down reads the files when it starts. An invalid certificate is not reloaded: Vault would only log
    an error and keep the old one.
    """
    if mounted is None or (served is not None and mounted.fingerprint == served.fingerprint):
        return Action.NOTHING
    if mounted.problem:
        return Action.REFUSE
    return Action.NOTHING if served is None else Action.SIGNAL


@dataclass(slots=True)
class Reloader:
    """Compares the certificates and reloads the server. `log` gets JSON lines."""

    mounted: Callable[[], CertificateStatus | None]
    served: Callable[[], CertificateStatus | None]
    find_servers: Callable[[], Sequence[int]]
    send_sighup: Callable[[int], bool]
    metrics: Dogstatsd
    log: Callable[[str], None]
    now: Callable[[], dt.datetime]
    service: str = "vault"
    _last: tuple[Action, str] = (Action.NOTHING, "")

    def run_once(self) -> Action:
        """Compare the certificates, and reload the server if they differ."""
        mounted, served = self.mounted(), self.served()
        action = decide(mounted, served)
        if action is Action.SIGNAL:
            reloaded = [pid for pid in self.find_servers() if self.send_sighup(pid)]
            self.metrics.count(metric_map.CERTIFICATE_RELOADS, len(reloaded))
            self._log_change(
                action,
                mounted,
                f"reloaded {reloaded}" if reloaded else "no server process found, or no permission to signal it",
            )
        elif action is Action.REFUSE:
            self._log_change(action, mounted, mounted.problem if mounted else "")
        elif self._last[0] is not Action.NOTHING and served is not None:
            self._log_change(action, served, "the certificate on disk is served")
        if served is not None and served.ends is not None:
            self.metrics.gauge(
                metric_map.CERTIFICATE_DAYS_LEFT, round((served.ends - self.now()) / dt.timedelta(days=1), 3)
            )
            self.metrics.gauge(metric_map.CERTIFICATE_STALE, 0 if action is Action.NOTHING else 1)
        self.metrics.gauge(metric_map.CERTIFICATE_REFUSED, 1 if action is Action.REFUSE else 0)
        return action

    def _log_change(self, action: Action, certificate: CertificateStatus | None, why: str) -> None:
        """Log a new state once; the metrics show how long it lasts."""
        fingerprint = certificate.fingerprint if certificate else ""
        if (action, fingerprint) == self._last:
            return
        self._last = (action, fingerprint)
        status = {Action.NOTHING: "info", Action.SIGNAL: "info", Action.REFUSE: "error"}[action]
        event = {
            "timestamp": round(self.now().timestamp() * 1000),
            "status": status,
            "service": self.service,
            "message": f"certificate {fingerprint[:16] or '(none)'}: {why}",
            "certificate": {
                "sha256": fingerprint,
                "ends": str(certificate.ends) if certificate else "",
                "action": action.value,
            },
        }
        self.log(json.dumps(event, separators=(",", ":")))
