"""Those who sign in a scene, honestly or not, and the tools of a forger."""

import base64
import copy
import json
from functools import cache, reduce
from operator import getitem

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding

from sightline_signing import dsse, intoto
from tests.signing.registry.memory import BUNDLE
from tests.signing.verification.authorities import encode, export, generate_key, sha256

PAYLOAD = ("dsseEnvelope", "payload")
SIG = ("dsseEnvelope", "signatures", 0, "sig")
MATERIAL = ("verificationMaterial",)
CERTIFICATE = (*MATERIAL, "certificate", "rawBytes")
ENTRIES = (*MATERIAL, "tlogEntries")
TIMESTAMPS = (*MATERIAL, "timestampVerificationData", "rfc3161Timestamps")


class KeyHolder:
    """Writes the bundles that cosign 3 writes for a key without a log."""

    def __init__(self):
        self.key = generate_key()
        self.pem = export(self.key, Encoding.PEM)
        self.material = {"publicKey": {"hint": encode(sha256(export(self.key)))}}

    def sign(self, message):
        """Return a signature in base64."""
        return encode(self.key.sign(message, ec.ECDSA(hashes.SHA256())))

    def sign_statement(self, payload, payload_type=intoto.PAYLOAD_TYPE):
        """Return a bundle with an envelope."""
        signatures = [{"sig": self.sign(dsse.pae(payload_type, payload))}]
        envelope = {"payload": encode(payload), "payloadType": payload_type, "signatures": signatures}
        return {"mediaType": BUNDLE, "verificationMaterial": self.material, "dsseEnvelope": envelope}

    def sign_blob(self, content):
        """Return a bundle with the signature of a message."""
        digest = {"algorithm": "SHA2_256", "digest": encode(sha256(content))}
        signed = {"messageDigest": digest, "signature": self.sign(content)}
        return {"mediaType": BUNDLE, "verificationMaterial": self.material, "messageSignature": signed}


class TokenHolder:
    """Signs with the real cosign at a running Sigstore; each statement once, because that takes a second."""

    def __init__(self, sigstore, token, folder):
        self._sigstore, self._token, self._folder = sigstore, token, folder
        self.sign_statement = cache(self._sign_statement)

    def _sign_statement(self, payload):
        statement, bundle = self._folder / "statement.json", self._folder / "bundle.json"
        statement.write_bytes(payload)
        bundle.unlink(missing_ok=True)
        self._sigstore.cosign(
            "attest-blob", *self._sigstore.keyless(self._token), "--statement", statement, "--bundle", bundle
        )
        return json.loads(bundle.read_bytes())


def read(bundle, path):
    """Return a part of a bundle."""
    return reduce(getitem, path, bundle)


def alter(bundle, path, change):
    """Return a copy in which a part is replaced by a value, or by what a function makes of it; None removes it."""
    altered = copy.deepcopy(bundle)
    parent = read(altered, path[:-1])
    if change is None:
        del parent[path[-1]]
    else:
        parent[path[-1]] = change(parent[path[-1]]) if callable(change) else change
    return altered


def graft(bundle, path, donor):
    """Return a copy with a part of another bundle."""
    return alter(bundle, path, read(donor, path))


def flip(text):
    """Return base64 with another last bit."""
    content = base64.b64decode(text)
    return encode(content[:-1] + bytes([content[-1] ^ 1]))


def rewrite(old, new):
    """Return a function that replaces a text within base64."""

    def change(text):
        content = base64.b64decode(text)
        assert old.encode() in content
        return encode(content.replace(old.encode(), new.encode()))

    return change
