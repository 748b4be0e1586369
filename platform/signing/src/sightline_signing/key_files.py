"""Keys in PEM files: ECDSA over P-256, and Ed25519. They need the extra `vault`."""

import hashlib
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.atomic_files import write_bytes
from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_core.installation import require_extra

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519

type Private = ec.EllipticCurvePrivateKey | ed25519.Ed25519PrivateKey
type Public = ec.EllipticCurvePublicKey | ed25519.Ed25519PublicKey

PRIVATE_MODE = 0o600


class KeyKind(StrEnum):
    """The types of keys; KMS and cosign use P-256, too."""

    P256 = "ecdsa-p256"
    ED25519 = "ed25519"


@dataclass(frozen=True, slots=True)
class FileVerifier:
    """A public key; its `keyid` is the SHA-256 of its DER encoding."""

    key: Public
    keyid: str

    def verify(self, message: bytes, signature: bytes) -> bool:
        """Whether the signature is valid; for P-256, as DER or as two concatenated numbers."""
        from cryptography.exceptions import InvalidSignature
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import ec
        from cryptography.hazmat.primitives.asymmetric.utils import encode_dss_signature

        forms = [signature]
        if isinstance(self.key, ec.EllipticCurvePublicKey) and len(signature) == 64:
            halves = (int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:], "big"))
            forms.append(encode_dss_signature(*halves))
        for form in forms:
            try:
                if isinstance(self.key, ec.EllipticCurvePublicKey):
                    self.key.verify(form, message, ec.ECDSA(hashes.SHA256()))
                else:
                    self.key.verify(form, message)
            except InvalidSignature:
                continue
            return True
        return False


@dataclass(frozen=True, slots=True)
class FileSigner:
    """A private key, with the `keyid` of its public key."""

    key: Private
    keyid: str

    def sign(self, message: bytes) -> bytes:
        """Return the signature: DER for P-256, 64 bytes for Ed25519."""
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import ec

        if isinstance(self.key, ec.EllipticCurvePrivateKey):
            return self.key.sign(message, ec.ECDSA(hashes.SHA256()))
        return self.key.sign(message)

    def verifier(self) -> FileVerifier:
        """Return the public key."""
        return FileVerifier(self.key.public_key(), self.keyid)


def generate(path: Path, kind: KeyKind = KeyKind.P256, password: bytes | None = None) -> FileSigner:
    """Create a key: the private key in `path` (PKCS 8, mode 0600), the public key in the same place with `.pub`.

    Raises:
        SightlineError: the file exists or cannot be written, or the extra is not installed.
    """
    require_extra("vault", "cryptography", what="a key file")
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519

    if path.exists():
        raise SightlineError("key file already exists", where=str(path), help="use another path, or move the file")
    key: Private = ed25519.Ed25519PrivateKey.generate()
    if kind is KeyKind.P256:
        key = ec.generate_private_key(ec.SECP256R1())
    encryption = serialization.BestAvailableEncryption(password) if password else serialization.NoEncryption()
    private = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption)
    public = key.public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    try:
        write_bytes(path, private, mode=PRIVATE_MODE)
        write_bytes(path.with_name(f"{path.name}.pub"), public)
    except OSError as error:
        raise SightlineError("cannot write the key", where=str(path), why=str(error.strerror)) from error
    return FileSigner(key, _keyid(key.public_key()))


def load_signer(path: Path, password: bytes | None = None) -> FileSigner:
    """Read a private key from PEM.

    Raises:
        SightlineError: the file cannot be read, is readable by other users or has another type of key, or the extra is
            not installed.
    """
    require_extra("vault", "cryptography", what="a key file")
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519

    content = _read(path)
    mode = path.stat().st_mode & 0o777
    if mode & 0o077:
        why, hint = f"its mode is {mode:04o}", f"run `chmod 600 {path}`, and replace the key if others may have read it"
        raise SightlineError("private key is readable by other users", where=str(path), why=why, help=hint)
    try:
        key = serialization.load_pem_private_key(content, password)
    except (ValueError, TypeError) as error:
        why = str(error).partition("(")[0].strip()
        raise SightlineError("invalid private key", where=str(path), why=why) from error
    if isinstance(key, ed25519.Ed25519PrivateKey) or (
        isinstance(key, ec.EllipticCurvePrivateKey) and isinstance(key.curve, ec.SECP256R1)
    ):
        return FileSigner(key, _keyid(key.public_key()))
    raise _wrong_type(path)


def load_verifier(path: Path) -> FileVerifier:
    """Read a public key from PEM.

    Raises:
        SightlineError: the file cannot be read or has another type of key, or the extra is not installed.
    """
    require_extra("vault", "cryptography", what="a key file")
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519

    try:
        key = serialization.load_pem_public_key(_read(path))
    except ValueError as error:
        why = str(error).partition("(")[0].strip()
        raise SightlineError("invalid public key", where=str(path), why=why) from error
    if isinstance(key, ed25519.Ed25519PublicKey) or (
        isinstance(key, ec.EllipticCurvePublicKey) and isinstance(key.curve, ec.SECP256R1)
    ):
        return FileVerifier(key, _keyid(key))
    raise _wrong_type(path)


def _keyid(key: Public) -> str:
    from cryptography.hazmat.primitives import serialization

    der = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    return hashlib.sha256(der).hexdigest()


def _read(path: Path) -> bytes:
    try:
        return read_bytes(path)
    except OSError as error:
        raise SightlineError("cannot read the key", where=str(path), why=str(error.strerror)) from error


def _wrong_type(path: Path) -> SightlineError:
    kinds = " or ".join(KeyKind)
    return SightlineError("wrong type of key", where=str(path), help=f"use {kinds}")
