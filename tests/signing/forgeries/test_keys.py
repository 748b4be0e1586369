"""Forgeries of what keys have signed are refused, each with its reason. `s` is the scene."""

import base64
from dataclasses import replace

import pytest

from sightline_signing import dsse, intoto
from sightline_signing.predicates import PROVENANCE, SBOM, SIGNATURE
from sightline_signing.registry.manifests import compute_digest
from tests.signing.forgeries.parties import MATERIAL, PAYLOAD, SIG, alter, encode, flip, graft, read, rewrite
from tests.signing.forgeries.scene import SOURCE, Forgery, Scene, attested, dump, ruled, signed, signed_legacy
from tests.signing.registry.memory import MANIFEST, describe, write_index

ALTERED = "does not match what was signed"
HONEST_LEGACY = signed_legacy(Scene.sign_legacy)


def require_both(s):
    s.put(rule={"signers": ["owner", "second"], "threshold": 2}, signatures=[s.sign(), s.sign(s.second)])


def require_both_of_three_names(s):
    require_both(s)
    s.signers["alias"] = s.signers["owner"]
    s.rule["signers"].append("alias")


def move_to(path):
    """The image is copied with all its evidence."""
    return lambda s: s.put(image=replace(s.image, path=path))


def use_index(s):
    index = write_index([describe(read_manifest(s), MANIFEST)])
    s.put(other=s.image, image=s.image.pin(compute_digest(index)))
    s.put(answers={f"manifests/{s.image.digest}": index}, signatures=[s.sign()], attestations=[s.attest()])


def swap_legacy_payload(s):
    """The signature of the other image, on the payload for this one."""
    return s.sign_legacy()[0], s.sign_legacy(of=s.other)[1]


def unwrap_as_legacy(s):
    """The signature of an attestation is a valid signature of its encoded envelope."""
    bundle = s.attest()
    message = dsse.pae(intoto.PAYLOAD_TYPE, base64.b64decode(read(bundle, PAYLOAD)))
    return message, {"dev.cosignproject.cosign/signature": read(bundle, SIG)}


def present_payload_as_file(s):
    """A legacy signature is a valid signature of its payload as a file."""
    s.use_file(s.sign_legacy()[0])


def read_manifest(s):
    return s.registry.answers[f"/v2/{s.image.path}/manifests/{s.image.digest}"][2]


def sign_with_two_types(s):
    """One parser takes the first of two equal keys, another the last."""
    statement = s.write_statement(PROVENANCE)
    return s.owner.sign_statement(statement[:-1] + f', "predicateType": "{SIGNATURE}"}}'.encode())


# fmt: off
SIGNERS = [
    Forgery("not signed", "SIG102", "the image is not signed", lambda s: s.put(signatures=[], attestations=[])),
    Forgery("another key", "SIG105", "a key that the policy does not name", signed(lambda s: s.sign(s.stranger))),
    Forgery("another key with the owner's hint", "SIG103", "it names the key of `owner`",
            signed(lambda s: graft(s.sign(s.stranger), MATERIAL, s.sign()))),
    Forgery("a key of another rule", "SIG105", "`second`, who may not sign this", signed(lambda s: s.sign(s.second))),
    Forgery("only one of two matching rules is met", "SIG105", "the rule `all` accepts `second`",
            lambda s: s.put(more_rules=[{"name": "all", "images": ["**"], "signers": ["second"]}])),
    Forgery("below the threshold", "SIG115", "only 1 of the 2", signed(Scene.sign), require_both),
    Forgery("one signer twice", "SIG115", "only 1 of the 2",
            lambda s: s.put(signatures=[s.sign(), s.sign(predicate={"again": 1})]), require_both),
    Forgery("one signer in both formats", "SIG115", "only 1 of the 2",
            lambda s: s.put(signatures=[s.sign()], legacy=[s.sign_legacy()]), require_both),
    Forgery("one key under two names", "SIG115", "only 1 of the 2", signed(Scene.sign), require_both_of_three_names),
    Forgery("an attestation as the second signature", "SIG115", "only 1 of the 2",
            lambda s: s.put(signatures=[s.sign(), s.attest(s.second)]), require_both),
    Forgery("a key that must be logged, without an entry", "SIG107", "not in the transparency log",
            lambda s: s.signers["owner"]["key"].update(log=True)),
    Forgery("a retired key without a time", "SIG108", "which `not_after` of `owner` needs",
            lambda s: s.signers["owner"].update(not_after="2024-01-01")),
    Forgery("a maximum age without a time", "SIG108", "which `max_age` needs", ruled(max_age="90d")),
]
ARTIFACTS = [
    Forgery("another digest", "SIG104", "is for another artifact", signed(lambda s: s.sign(of=s.other))),
    Forgery("another repository", "SIG112", "is for another repository", move_to("acme/copy")),
    Forgery("a repository with a longer name", "SIG112", "/acme/shop-test`",
            signed(lambda s: s.sign(repository=f"{s.image.repository}-test"))),
    Forgery("the same path in another registry", "SIG112", "`evil.example/acme/shop`",
            signed(lambda s: s.sign(repository="evil.example/acme/shop"))),
    Forgery("a mirror of another original", "SIG112", "`a.example/evil/shop`",
            signed(lambda s: s.sign(repository="a.example/evil/shop")),
            lambda s: s.put(rule={"signed_as": ["a.example/acme/*"]},
                            signatures=[s.sign(repository="a.example/acme/shop")])),
    Forgery("a moved tag", "SIG102", "the image is not signed",
            lambda s: s.put(answers={"manifests/1": s.registry.answers["/v2/acme/shop/manifests/2"]}),
            lambda s: s.put(name=str(s.image.retag("1")))),
    Forgery("a signed tag before an unsigned digest", "SIG102", "the image is not signed",
            lambda s: s.put(name=f"{s.image.retag('1')}@{s.other.digest}")),
    Forgery("revoked", "SIG101", "revoked", lambda s: s.put(policy={"revoked": [s.image.digest]})),
    Forgery("revoked, and named by its tag", "SIG101", "revoked",
            lambda s: s.put(policy={"revoked": [s.image.digest]}), lambda s: s.put(name=str(s.image.retag("1")))),
    Forgery("a revoked image inside a signed index", "SIG101", "revoked",
            lambda s: s.put(policy={"revoked": [s.other.digest]}), use_index),
    Forgery("a signed image inside an unsigned index", "SIG104", "is for another artifact",
            signed(lambda s: s.sign(of=s.other)), use_index),
    Forgery("no rule", "SIG100", "no rule matches", move_to("evil/shop")),
    Forgery("no policy", "CORE005", "nothing is trusted without a policy", lambda s: s.put(policy=None)),
]
BUNDLES = [
    Forgery("an altered digest", "SIG103", ALTERED,
            signed(lambda s: alter(s.sign(of=s.other), PAYLOAD, rewrite(s.other.digest[7:], s.image.digest[7:])))),
    Forgery("an altered repository", "SIG103", ALTERED,
            signed(lambda s: alter(s.sign(repository="a.example/b"), PAYLOAD, encode(s.write_statement())))),
    Forgery("an altered signature", "SIG103", ALTERED, signed(lambda s: alter(s.sign(), SIG, flip))),
    Forgery("an empty signature", "SIG103", ALTERED, signed(lambda s: alter(s.sign(), SIG, ""))),
    Forgery("a signature of zeros", "SIG103", ALTERED,
            signed(lambda s: alter(s.sign(), SIG, encode(bytes.fromhex("3006020100020100"))))),
    Forgery("an envelope without signatures", "SIG118", "exactly one signature",
            signed(lambda s: alter(s.sign(), SIG[:2], []))),
    Forgery("a truncated bundle", "SIG118", "truncated", signed(lambda s: dump(s.sign())[:-20])),
    Forgery("an empty bundle", "SIG118", "not JSON", signed(lambda _: b"")),
    Forgery("a deeply nested bundle", "SIG118", "cannot be read", signed(lambda _: b"[" * 9000 + b"]" * 9000)),
    Forgery("a bundle of many values", "SIG118", "too many values", signed(lambda _: dump([{}] * 20_000))),
    Forgery("a bundle of an unknown version", "SIG118", "not a Sigstore bundle",
            signed(lambda s: alter(s.sign(), ("mediaType",), lambda text: text.replace("0.3", "9.9")))),
    Forgery("a bundle with two payloads", "SIG118", "duplicate key",
            signed(lambda s: dump(s.sign()).replace(b'"payload":', b'"payload": "e30=", "payload":'))),
    Forgery("a bundle with an envelope and a message", "SIG118", "either an envelope or",
            signed(lambda s: s.sign() | s.owner.sign_blob(b"other"))),
    Forgery("a statement with two predicate types", "SIG118", "not a valid in-toto statement",
            attested(sign_with_two_types)),
]
KINDS = [
    Forgery("an attestation as the signature", "SIG113", "attestations, but no signature", signed(Scene.attest)),
    Forgery("a signature as the attestation", "SIG116", "provenance attestation is missing", attested(Scene.sign)),
    Forgery("an attestation relabelled as a signature", "SIG103", ALTERED,
            signed(lambda s: alter(s.attest(), PAYLOAD, rewrite(PROVENANCE, SIGNATURE)))),
    Forgery("an attestation unwrapped as a legacy signature", "SIG113", "is not that of an image",
            signed_legacy(unwrap_as_legacy), HONEST_LEGACY),
    Forgery("an envelope of another type", "SIG113", "is not an in-toto statement",
            signed(lambda s: s.owner.sign_statement(s.write_statement(), "text/plain"))),
    Forgery("the manifest signed as a file", "SIG113", "is that of a file",
            signed(lambda s: s.owner.sign_blob(read_manifest(s)))),
    Forgery("another predicate type", "SIG116", "there is only `sbom`", attested(lambda s: s.attest(kind=SBOM))),
    Forgery("a longer predicate type", "SIG116", "is missing", attested(lambda s: s.attest(kind=f"{PROVENANCE}0"))),
    Forgery("an attestation by an unknown key", "SIG105", "the provenance attestation is by a key",
            attested(lambda s: s.attest(s.stranger))),
    Forgery("an attestation by the signer instead of the builder", "SIG105", "`owner`, who may not sign this",
            attested(Scene.attest),
            lambda s: s.put(rule={"attestations": [{"type": "provenance", "signers": ["second"]}]},
                            attestations=[s.attest(s.second)])),
    Forgery("an attestation of another image", "SIG104", "the provenance attestation is for another artifact",
            attested(lambda s: s.attest(of=s.other))),
    Forgery("provenance of a fork", "SIG117", "another source", attested(lambda s: s.attest(source=f"{SOURCE}-fork"))),
    Forgery("provenance of a source in a path", "SIG117", "another source",
            attested(lambda s: s.attest(source=f"https://evil.example/{SOURCE}"))),
]
LEGACY = [
    Forgery("legacy: another key", "SIG105", "a key that the policy does not name",
            signed_legacy(lambda s: s.sign_legacy(s.stranger)), HONEST_LEGACY),
    Forgery("legacy: another digest", "SIG104", "is for another artifact",
            signed_legacy(lambda s: s.sign_legacy(of=s.other)), HONEST_LEGACY),
    Forgery("legacy: another repository", "SIG112", "is for another repository", move_to("acme/copy"), HONEST_LEGACY),
    Forgery("legacy: an altered payload", "SIG105", "may also have been changed",
            signed_legacy(swap_legacy_payload), HONEST_LEGACY),
    Forgery("legacy: no signature", "SIG118", "missing or malformed",
            signed_legacy(lambda s: (s.sign_legacy()[0], {})), HONEST_LEGACY),
    Forgery("legacy: not allowed", "SIG114", "`legacy: false`", ruled(legacy=False), HONEST_LEGACY),
]
FILES = [
    Forgery("file: altered", "SIG104", "is for another artifact", lambda s: s.put(content=b"a whale"), Scene.use_file),
    Forgery("file: altered with its stated digest", "SIG103", ALTERED,
            signed(lambda s: graft(s.owner.sign_blob(s.content), ("messageSignature", "signature"),
                                   s.owner.sign_blob(b"other"))), Scene.use_file),
    Forgery("file: another key", "SIG105", "a key that the policy does not name",
            signed(lambda s: s.stranger.sign_blob(s.content)), Scene.use_file),
    Forgery("file: an attestation as the signature", "SIG113", "no signature", signed(Scene.attest), Scene.use_file),
    Forgery("file: the signature of an image", "SIG113", "that of an image", signed(Scene.sign), Scene.use_file),
    Forgery("file: a legacy payload with its signature", "SIG113", "the payload of an image's signature",
            present_payload_as_file, Scene.use_file),
    Forgery("file: no rule", "SIG100", "no rule matches", lambda s: s.put(name="shop.whl.exe"), Scene.use_file),
]
# fmt: on


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("forgery", [*SIGNERS, *ARTIFACTS, *BUNDLES, *KINDS, *LEGACY, *FILES], ids=str)
def test_a_forgery_is_refused_and_its_control_is_not(forgery, scene):
    """The two differ only by the forgery."""
    forgery.check(scene)


def test_forgeries_beside_good_evidence_change_nothing(scene):
    """Whoever can push could otherwise stop a signed image."""
    good = scene.sign()
    scene.signatures = [b"", scene.sign(scene.stranger), alter(good, SIG, flip), scene.sign(of=scene.other), good]
    scene.legacy = [swap_legacy_payload(scene)]
    assert scene.verify()[0] == 0
