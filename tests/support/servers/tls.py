"""A certificate authority for one test: server certificates by name, and the key pair of service accounts."""

import datetime as dt
from collections.abc import Sequence
from pathlib import Path

import trustme
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa


class Authority:
    """Issues certificates of P-256 into a folder; `ca` is its own, to be trusted."""

    def __init__(self, folder: Path, name: str = "sightline test authority") -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder = folder
        self.ca = folder / "ca.crt"
        self._issuer = trustme.CA(path_length=0, organization_unit_name=name[:64])
        _write(self.ca, self._issuer.cert_pem.bytes())

    def issue(self, stem: str, names: Sequence[str], days: float = 1) -> tuple[Path, Path]:
        """Write `<stem>.crt` and `<stem>.key` for DNS names and addresses, each swapped in whole; return both.

        Issued again under the same stem, with a new key, it is what a rotation puts there.
        """
        now = dt.datetime.now(dt.UTC)
        start, end = now - dt.timedelta(minutes=5), now + dt.timedelta(days=days)
        leaf = self._issuer.issue_cert(*names, common_name=names[0][:64], not_before=start, not_after=end)
        crt, pem = self.folder / f"{stem}.crt", self.folder / f"{stem}.key"
        _write(pem, leaf.private_key_pem.bytes())
        _write(crt, leaf.cert_chain_pems[0].bytes())
        return crt, pem


def service_account_keys(folder: Path) -> tuple[Path, Path]:
    """Write the RSA pair by which an API server signs tokens; return the private and the public key."""
    folder.mkdir(parents=True, exist_ok=True)
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    private, public = folder / "sa.key", folder / "sa.pub"
    plain = serialization.NoEncryption()
    _write(private, key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, plain))
    subject = serialization.PublicFormat.SubjectPublicKeyInfo
    _write(public, key.public_key().public_bytes(serialization.Encoding.PEM, subject))
    return private, public


def _write(path: Path, content: bytes) -> None:
    half = path.with_suffix(f"{path.suffix}.new")
    half.touch(mode=0o600)
    half.write_bytes(content)
    half.replace(path)
