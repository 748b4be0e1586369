"""The keys and certificates of a private Sigstore, in files."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

PASSWORD = "none"
"""Of Fulcio's key: it reads only encrypted ones."""
_PEM = serialization.Encoding.PEM


def write_keys(folder: Path) -> None:
    """Write NAME.key and NAME.pub for fulcio, ct, rekor and tsa, and the chains fulcio.pem and tsa.pem."""
    folder.mkdir(parents=True, exist_ok=True)
    keys = {name: ec.generate_private_key(ec.SECP256R1()) for name in ("fulcio", "ct", "tsa", "tsa-root")}
    for name, key in (keys | {"rekor": ed25519.Ed25519PrivateKey.generate()}).items():
        locked = serialization.BestAvailableEncryption(PASSWORD.encode())
        encryption = locked if name == "fulcio" else serialization.NoEncryption()
        form = serialization.PrivateFormat.TraditionalOpenSSL if name == "ct" else serialization.PrivateFormat.PKCS8
        (folder / f"{name}.key").write_bytes(key.private_bytes(_PEM, form, encryption))
        public = key.public_key().public_bytes(_PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
        (folder / f"{name}.pub").write_bytes(public)
    (folder / "fulcio.pem").write_bytes(_certify("fulcio", "fulcio", keys))
    (folder / "tsa.pem").write_bytes(_certify("tsa", "tsa-root", keys) + _certify("tsa-root", "tsa-root", keys))


def _certify(name: str, by: str, keys: dict[str, ec.EllipticCurvePrivateKey]) -> bytes:
    # Not trustme: a timestamp authority needs time stamping as its only extended key usage.
    root, now = name == by, datetime.now(UTC)
    subject, issuer = (x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, each)]) for each in (name, by))
    unused = dict.fromkeys(("content_commitment", "key_encipherment", "data_encipherment", "key_agreement"), False)
    usage = x509.KeyUsage(
        not root, **unused, key_cert_sign=root, crl_sign=root, encipher_only=False, decipher_only=False
    )
    builder = (
        x509.CertificateBuilder(issuer, subject, keys[name].public_key(), x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=3650))
        .add_extension(x509.BasicConstraints(root, 0 if root else None), critical=True)
        .add_extension(usage, critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(keys[name].public_key()), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(keys[by].public_key()), critical=False)
    )
    if not root:
        builder = builder.add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.TIME_STAMPING]), critical=True)
    return builder.sign(keys[by], hashes.SHA256()).public_bytes(_PEM)
