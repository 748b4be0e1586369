"""Signs a file and an image in the formats of cosign, and verifies them."""

import base64
import json
from datetime import timedelta

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.serialization import Encoding

from sightline_signing import dsse, intoto
from sightline_signing.predicates import NAMES, SIGNATURE
from sightline_signing.registry.evidence import Evidence, LegacySignature, StoredBundle
from sightline_signing.verification.files import verify_file
from sightline_signing.verification.images import verify_evidence
from tests.signing.policies import make_policy
from tests.signing.verification.authorities import ISSUER, NOW, Authorities, encode, export, generate_key, sha256

CONTENT = b"the artifact"
DIGEST = f"sha256:{sha256(CONTENT).hex()}"
"""Of the file, and also of the image, so that only the kind of a signature tells them apart."""
REPOSITORY = "registry.example.test/acme/app"
SIGNED = NOW - timedelta(hours=1)
CI = "ci@example.test"


def list_errors(verdict):
    """Return the codes of the reasons for a refusal."""
    return [finding.code for finding in verdict.findings if finding.is_error]


def make_statement(kind="signature", *, name=REPOSITORY, digest=DIGEST, predicate=None, annotations=None):
    """Return a statement as cosign 3 writes it: for a signature, the name is an annotation."""
    subject = {"digest": dict([digest.split(":")])}
    if kind == "signature":
        subject["annotations"] = ({"repository": name} if name else {}) | (annotations or {})
        return {"_type": intoto.STATEMENT, "subject": [subject], "predicateType": SIGNATURE, "predicate": {}}
    statement = {"_type": "https://in-toto.io/Statement/v0.1", "subject": [subject | {"name": name}]}
    return statement | {"predicateType": NAMES.get(kind, kind), "predicate": predicate or {}}


def make_legacy_payload(name=REPOSITORY, digest=DIGEST):
    """Return what cosign 2 signs for an image."""
    critical = {"identity": {"docker-reference": name}, "image": {"docker-manifest-digest": digest}}
    return json.dumps({"critical": critical | {"type": "cosign container image signature"}, "optional": None}).encode()


def to_legacy_entry(entry):
    """Return a log entry as cosign 2 stores it."""
    promised = {"body": entry["canonicalizedBody"], "integratedTime": int(entry["integratedTime"])}
    promised |= {"logIndex": 1, "logID": base64.b64decode(entry["logId"]["keyId"]).hex()}
    return json.dumps({"SignedEntryTimestamp": entry["inclusionPromise"]["signedEntryTimestamp"], "Payload": promised})


def _sign(key, message):
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key.sign(message, ec.ECDSA(hashes.SHA384() if key.curve.key_size == 384 else hashes.SHA256()))
    if isinstance(key, rsa.RSAPrivateKey):
        return key.sign(message, padding.PKCS1v15(), hashes.SHA256())
    return key.sign(message)


def _record(version, signature, message, payload, verifier):
    """Return the body of a log entry; `verifier` is a certificate or a private key."""
    is_key = hasattr(verifier, "sign")
    pem, der = (
        export(verifier, each) if is_key else verifier.public_bytes(each) for each in (Encoding.PEM, Encoding.DER)
    )
    if version == 2:
        named = {"publicKey" if is_key else "x509Certificate": {"rawBytes": encode(der)}}
        data = {"algorithm": "SHA2_256", "digest": encode(sha256(message))}
        signed = {"content": encode(signature), "verifier": named | {"keyDetails": "PKIX_ECDSA_P256_SHA_256"}}
        spec = {"hashedRekordV002": {"data": data, "signature": signed}}
        return {"kind": "hashedrekord", "apiVersion": "0.0.2", "spec": spec}
    hashed = {"algorithm": "sha256", "value": sha256(payload or message).hex()}
    if payload:
        signatures = [{"signature": encode(signature), "verifier": encode(pem)}]
        spec = {"envelopeHash": hashed, "payloadHash": hashed, "signatures": signatures}
        return {"kind": "dsse", "apiVersion": "0.0.1", "spec": spec}
    spec = {
        "data": {"hash": hashed},
        "signature": {"content": encode(signature), "publicKey": {"content": encode(pem)}},
    }
    return {"kind": "hashedrekord", "apiVersion": "0.0.1", "spec": spec}


class World:
    """A folder with the file `app.bin`, and a policy with the identity `ci` and the keys `alice` and `bob`."""

    def __init__(self, folder):
        self.folder, self.file = folder, folder / "app.bin"
        self.file.write_bytes(CONTENT)
        self.authorities = Authorities()
        self.keys = {name: generate_key() for name in ("alice", "bob", "mallory")}

    def sign(self, by=CI, what=CONTENT, *, at=SIGNED, log=None, stamp=None, **certificate):
        """Return a bundle by an identity or a key, for bytes or a statement.

        `log` is the version of Rekor, or 0. An identity has version 2 and a timestamp by default, and a key neither.
        `certificate` has the options of `certify`, and `key`, `issued` and `payload_type`.
        """
        is_key = by in self.keys
        key = self.keys[by] if is_key else certificate.pop("key", None) or generate_key()
        kind = certificate.pop("payload_type", intoto.PAYLOAD_TYPE)
        payload = None if isinstance(what, bytes) else json.dumps(what).encode()
        message = dsse.pae(kind, payload) if payload else what
        signature = _sign(key, message)
        if is_key:
            verifier, material = key, {"publicKey": {"hint": encode(sha256(export(key)))}}
        else:
            verifier = self.authorities.certify(key, by, certificate.pop("issued", at), **certificate)
            material = {"certificate": {"rawBytes": encode(verifier.public_bytes(Encoding.DER))}}
        if log := (0 if is_key else 2) if log is None else log:
            body = _record(log, signature, message, payload, verifier)
            material["tlogEntries"] = [self.authorities.log(body, at if log == 1 else None)]
        if log == 2 if stamp is None else stamp:
            stamps = [{"signedTimestamp": encode(self.authorities.stamp(signature, at))}]
            material["timestampVerificationData"] = {"rfc3161Timestamps": stamps}
        bundle = {"mediaType": "application/vnd.dev.sigstore.bundle.v0.3+json", "verificationMaterial": material}
        if payload:
            envelope = {"payload": encode(payload), "payloadType": kind, "signatures": [{"sig": encode(signature)}]}
            return bundle | {"dsseEnvelope": envelope}
        digest = {"algorithm": "SHA2_256", "digest": encode(sha256(message))}
        return bundle | {"messageSignature": {"messageDigest": digest, "signature": encode(signature)}}

    def sign_legacy(self, by=CI, payload=None, **options):
        """Return a layer of the `.sig` tag."""
        payload = payload or make_legacy_payload()
        bundle = self.sign(by, payload, **{"log": int(by not in self.keys)} | options)
        material, prefix = bundle["verificationMaterial"], "dev.sigstore.cosign"
        annotations = {"dev.cosignproject.cosign/signature": bundle["messageSignature"]["signature"]}
        if certificate := material.get("certificate"):
            pem = f"-----BEGIN CERTIFICATE-----\n{certificate['rawBytes']}\n-----END CERTIFICATE-----\n"
            annotations[f"{prefix}/certificate"] = pem
        for entry in material.get("tlogEntries", ()):
            annotations[f"{prefix}/bundle"] = to_legacy_entry(entry)
        return LegacySignature(f"{REPOSITORY}:sha256-….sig", payload, annotations)

    def make_policy(self, *signers, more=None, root=None, policy=None, **rule):
        """Return a policy with one rule for the file and the image; `more` has other signers, or replaces some."""
        for name, key in self.keys.items():
            (self.folder / f"{name}.pub").write_bytes(export(key, Encoding.PEM))
        (self.folder / "root.json").write_text(json.dumps(root or self.authorities.describe()))
        known = {name: {"key": {"public": f"{name}.pub"}} for name in ("alice", "bob")}
        known |= {"ci": {"keyless": {"issuer": ISSUER, "identity": CI}}} | (more or {})
        rule = {"name": "app", "signers": list(signers or ["ci"]), "files": ["*.bin"], "images": [REPOSITORY]} | rule
        return make_policy(self.folder, **{"signers": known, "rules": [rule], "sigstore": "root.json"} | (policy or {}))

    def write(self, *bundles):
        """Replace the bundles next to the file, and return their paths."""
        for old in self.folder.glob("*.sigstore.json"):
            old.unlink()
        paths = [self.folder / f"app.bin{f'.{index}' * bool(index)}.sigstore.json" for index in range(len(bundles))]
        for path, bundle in zip(paths, bundles, strict=True):
            path.write_bytes(_dump(bundle))
        return paths

    def verify_file(self, policy, *bundles):
        """Return the verdict on the file with these bundles."""
        self.write(*bundles)
        return verify_file(self.file, policy, now=NOW)

    def verify_image(self, policy, *evidence, repository=REPOSITORY, problems=(), platforms=(), att=()):
        """Return the verdict on the image with these bundles and legacy signatures."""
        legacy = tuple(each for each in evidence if isinstance(each, LegacySignature))
        bundles = tuple(StoredBundle(f"{repository}@sha256:…", _dump(each)) for each in evidence if each not in legacy)
        return verify_evidence(repository, Evidence(DIGEST, bundles, legacy, problems, platforms, att), policy, now=NOW)


def _dump(bundle):
    return bundle if isinstance(bundle, bytes) else json.dumps(bundle).encode()
