"""Verifies a signature with a public key: ECDSA, RSA or Ed25519."""

import hashlib
from typing import TYPE_CHECKING

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from cryptography.hazmat.primitives.asymmetric.utils import Prehashed
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.asymmetric.types import PublicKeyTypes

    from sightline_signing.verification.signed_bytes import Message

_CURVES: dict[str, tuple[hashes.HashAlgorithm, ...]] = {
    "secp256r1": (hashes.SHA256(),),
    # cosign 2 hashes with SHA-256 whatever the curve.
    "secp384r1": (hashes.SHA384(), hashes.SHA256()),
    "secp521r1": (hashes.SHA512(), hashes.SHA256()),
}
_MIN_RSA_BITS = 2048


def fingerprint_key(key: PublicKeyTypes) -> str:
    """Return the SHA-256 of a key's DER encoding."""
    return hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).hexdigest()


def verify_signature(key: PublicKeyTypes, signature: bytes, message: Message) -> bool:
    """Whether the key signed the message. The key alone decides the algorithm, and a weak key has signed nothing.

    Raises:
        SightlineError: The message is a file that cannot be read.
    """
    if isinstance(key, ed25519.Ed25519PublicKey):
        return _verify_content(key, None, signature, message.read())
    if isinstance(key, ec.EllipticCurvePublicKey) and key.curve.name in _CURVES:
        if message.content is not None and key.curve.name == "secp256r1":
            return _verify_content(key, None, signature, message.content)
        return any(_verify_digest(key, algorithm, signature, message) for algorithm in _CURVES[key.curve.name])
    if isinstance(key, rsa.RSAPublicKey) and key.key_size >= _MIN_RSA_BITS:
        if message.content is not None:
            schemes = ("rsa-pkcs1v15-sha256", "rsassa-pss-sha256")
            return any(_verify_content(key, scheme, signature, message.content) for scheme in schemes)
        return _verify_digest(key, hashes.SHA256(), signature, message)
    return False


def verify_certified(key: PublicKeyTypes, signature: bytes, message: Message) -> bool:
    """As `verify_signature`, for the key of a certificate: P-256 is verified as sigstore-python does it."""
    if isinstance(key, ec.EllipticCurvePublicKey) and key.curve.name == "secp256r1":
        return _verify_digest(key, hashes.SHA256(), signature, message)
    return verify_signature(key, signature, message)


def _verify_content(key: PublicKeyTypes, scheme: str | None, signature: bytes, content: bytes | None) -> bool:
    # Imported here, because it imports boto3 if that is installed, which takes long.
    from securesystemslib.exceptions import UnverifiedSignatureError
    from securesystemslib.signer import Signature, SSlibKey  # type: ignore[attr-defined]

    if content is None:
        return False
    try:
        SSlibKey.from_crypto(key, "key", scheme).verify_signature(Signature("key", signature.hex()), content)
    except UnverifiedSignatureError:
        return False
    return True


def _verify_digest(
    key: ec.EllipticCurvePublicKey | rsa.RSAPublicKey, hashed: hashes.HashAlgorithm, signature: bytes, message: Message
) -> bool:
    """Verify with `cryptography`: securesystemslib needs a whole file in memory, and knows one hash for each curve."""
    digest = message.hash(hashed.name)
    if digest is None:
        return False
    paddings = (padding.PKCS1v15(), padding.PSS(padding.MGF1(hashed), padding.PSS.AUTO))
    for scheme in paddings if isinstance(key, rsa.RSAPublicKey) else paddings[:1]:
        try:
            if isinstance(key, rsa.RSAPublicKey):
                key.verify(signature, digest, scheme, Prehashed(hashed))
            else:
                key.verify(signature, digest, ec.ECDSA(Prehashed(hashed)))
        except InvalidSignature:
            continue
        return True
    return False
