"""A Sigstore without servers: it issues certificates, timestamps and log entries for any time that a test asks for."""

import base64
import hashlib
import json
import struct
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

START = datetime(2024, 1, 1, tzinfo=UTC)
NOW = datetime(2025, 6, 1, 12, tzinfo=UTC)
ISSUER = "https://issuer.example.test"
_ECDSA = ec.ECDSA(hashes.SHA256())
_PURPOSES = x509.ExtendedKeyUsageOID


def encode(content):
    """Return base64."""
    return base64.b64encode(content).decode()


def sha256(content):
    """Return the digest."""
    return hashlib.sha256(content).digest()


def export(key, encoding=Encoding.DER):
    """Return the public half of a key."""
    return key.public_key().public_bytes(encoding, PublicFormat.SubjectPublicKeyInfo)


def generate_key():
    """Return a new P-256 key."""
    return ec.generate_private_key(ec.SECP256R1())


def _der(tag, *parts):
    content = b"".join(parts)
    size = len(content).to_bytes(2).lstrip(b"\0") or b"\0"
    return bytes([tag]) + (bytes([0x80 + len(size)]) if len(content) > 127 else b"") + size + content


def _sequence(*parts):
    return _der(0x30, *parts)


def _oid(hexadecimal):
    return _der(6, bytes.fromhex(hexadecimal))


def _name(text):
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, text)] if text else [])


def _begin(name, key, issuer_key, start, end, *, is_ca=False):
    # Not trustme: callers add Sigstore's extensions.
    usage = x509.KeyUsage(not is_ca, *[False] * 4, is_ca, is_ca, *[False] * 2)
    builder = x509.CertificateBuilder(_name("root"), _name(name), key.public_key(), 1 + is_ca, start, end)
    identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key())
    builder = builder.add_extension(usage, critical=True).add_extension(identifier, critical=False)
    return builder.add_extension(x509.BasicConstraints(is_ca, None), critical=True)


class Authorities:
    """A certificate authority, a certificate log, a transparency log and a timestamp authority."""

    def __init__(self):
        self._ca, self._ct, self._log, self._tsa = (generate_key() for _ in range(4))
        end = START + timedelta(days=3650)
        self._root = _begin("root", self._ca, self._ca, START, end, is_ca=True).sign(self._ca, hashes.SHA256())
        stamping = x509.ExtendedKeyUsage([_PURPOSES.TIME_STAMPING])
        leaf = _begin("tsa", self._tsa, self._ca, START, end).add_extension(stamping, critical=True)
        self._stamper = leaf.sign(self._ca, hashes.SHA256())

    def describe(self, *, without=(), retired=None):
        """Return the trusted root, without some of its lists; `retired` has the end of the validity of others."""

        def period(name):
            end = (retired or {}).get(name)
            return {"validFor": {"start": START.isoformat()} | ({"end": end.isoformat()} if end else {})}

        def log(name, key):
            public = {"rawBytes": encode(export(key)), "keyDetails": "PKIX_ECDSA_P256_SHA_256"} | period(name)
            identifier = {"keyId": encode(sha256(export(key)))}
            return {"baseUrl": ISSUER, "hashAlgorithm": "SHA2_256", "publicKey": public, "logId": identifier}

        def authority(name, *chain):
            listed = [{"rawBytes": encode(each.public_bytes(Encoding.DER))} for each in chain]
            subject = {"organization": "test", "commonName": "test"}
            return {"subject": subject, "uri": ISSUER, "certChain": {"certificates": listed}} | period(name)

        lists = {
            "tlogs": [log("tlogs", self._log)],
            "ctlogs": [log("ctlogs", self._ct)],
            "certificateAuthorities": [authority("certificateAuthorities", self._root)],
            "timestampAuthorities": [authority("timestampAuthorities", self._stamper, self._root)],
        }
        kept = {name: value for name, value in lists.items() if name not in without}
        return {"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1", **kept}

    def certify(
        self, key, identity, at, *, issuer=ISSUER, source="", extensions=(), logged=True, purpose=_PURPOSES.CODE_SIGNING
    ):
        """Return a certificate for ten minutes, as Fulcio issues it."""
        name = x509.UniformResourceIdentifier(identity) if "://" in identity else x509.RFC822Name(identity)
        builder = _begin("", key, self._ca, at, at + timedelta(minutes=10))
        builder = builder.add_extension(x509.SubjectAlternativeName([name]), critical=True)
        builder = builder.add_extension(x509.ExtendedKeyUsage([purpose]), critical=False)
        for number, text in {8: issuer, 12: source, **dict(extensions)}.items():
            oid = x509.ObjectIdentifier(f"1.3.6.1.4.1.57264.1.{number}")
            if text:
                builder = builder.add_extension(
                    x509.UnrecognizedExtension(oid, _der(12, text.encode())), critical=False
                )
        if logged:
            builder = builder.add_extension(self._log_certificate(builder, at), critical=False)
        return builder.sign(self._ca, hashes.SHA256())

    def _log_certificate(self, builder, at):
        """Return the signed certificate timestamp of RFC 6962, section 3.2."""
        unsigned = builder.sign(self._ca, hashes.SHA256()).tbs_certificate_bytes
        time = struct.pack("!Q", int(at.timestamp() * 1000))
        entry = b"\0\1" + sha256(export(self._ca)) + len(unsigned).to_bytes(3) + unsigned
        signature = self._ct.sign(b"\0\0" + time + entry + b"\0\0", _ECDSA)
        stamp = b"\0" + sha256(export(self._ct)) + time + b"\0\0\4\3" + len(signature).to_bytes(2) + signature
        listed = (len(stamp) + 2).to_bytes(2) + len(stamp).to_bytes(2) + stamp
        return x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.11129.2.4.2"), _der(4, listed))

    def stamp(self, signature, at):
        """Return the timestamp response of RFC 3161 for a signature."""
        one, hashed = _der(2, b"\1"), _sequence(_oid("608648016503040201"))
        kind, time = _oid("2a864886f70d0109100104"), _der(0x18, at.strftime("%Y%m%d%H%M%SZ").encode())
        info = _sequence(one, _oid("2a03"), _sequence(hashed, _der(4, sha256(signature))), one, time)
        attributes = (
            _sequence(_oid("2a864886f70d010903"), _der(0x31, kind)),
            _sequence(_oid("2a864886f70d010904"), _der(0x31, _der(4, sha256(info)))),
        )
        signed = _sequence(_oid("2a8648ce3d040302")), _der(4, self._tsa.sign(_der(0x31, *attributes), _ECDSA))
        signer = _sequence(one, _sequence(_name("root").public_bytes(), one), hashed, _der(0xA0, *attributes), *signed)
        content = _sequence(kind, _der(0xA0, _der(4, info)))
        data = _sequence(_der(2, b"\3"), _der(0x31, hashed), content, _der(0x31, signer))
        return _sequence(_sequence(_der(2, b"\0")), _sequence(_oid("2a864886f70d010702"), _der(0xA0, data)))

    def log(self, body, at=None):
        """Return the second entry of a log of two; with `at`, it has the signed time of Rekor v1."""
        content, log_id = json.dumps(body).encode(), sha256(export(self._log))
        sibling = sha256(b"\0first")
        root = sha256(b"\1" + sibling + sha256(b"\0" + content))
        note = f"log\n2\n{encode(root)}\n"
        checkpoint = {"envelope": f"{note}\n\u2014 log {encode(log_id[:4] + self._log.sign(note.encode(), _ECDSA))}\n"}
        proof = {"logIndex": "1", "treeSize": "2", "rootHash": encode(root), "hashes": [encode(sibling)]}
        entry = {
            "logIndex": "1",
            "logId": {"keyId": encode(log_id)},
            "kindVersion": {"kind": body["kind"], "version": body["apiVersion"]},
            "inclusionProof": proof | {"checkpoint": checkpoint},
            "canonicalizedBody": encode(content),
        }
        if at:
            time = int(at.timestamp())
            promised = {"body": encode(content), "integratedTime": time, "logID": log_id.hex(), "logIndex": 1}
            promise = self._log.sign(json.dumps(promised, separators=(",", ":")).encode(), _ECDSA)
            entry |= {"integratedTime": str(time), "inclusionPromise": {"signedEntryTimestamp": encode(promise)}}
        return entry
