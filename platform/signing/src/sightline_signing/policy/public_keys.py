"""Reads the public keys of a policy."""

import hashlib
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.installation import require_extra

_EXPORT = "export the public key with `sightline signing key`"


def read_public_key(file: Path) -> tuple[str, str]:
    """Return a key as PEM in one spelling, and the SHA-256 of its DER encoding.

    Raises:
        SightlineError: The file cannot be read, or has no public key. The error has nothing of its content.
    """
    require_extra("signing", "cryptography", what="a policy with a key")
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_public_key

    text = read_text(file, help=f"correct the path, or {_EXPORT}")
    if "PRIVATE KEY" in text:
        raise SightlineError("this is a private key", help=f"keep it out of the repository, and {_EXPORT}")
    try:
        key = load_pem_public_key(text.encode())
    except ValueError, UnsupportedAlgorithm:
        raise SightlineError("not a public key in PEM", help=_EXPORT) from None
    der, pem = (key.public_bytes(form, PublicFormat.SubjectPublicKeyInfo) for form in (Encoding.DER, Encoding.PEM))
    return pem.decode(), hashlib.sha256(der).hexdigest()
