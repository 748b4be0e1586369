"""Which signatures are valid: formats, keys, certificates, logs and timestamps."""

import base64
import json
from datetime import timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from sigstore.models import Bundle, TrustedRoot
from sigstore.verify import Verifier
from sigstore.verify.policy import Identity

from sightline_signing.policy.model import GITHUB_ISSUER
from tests.signing.verification.authorities import ISSUER, Authorities, encode
from tests.signing.verification.world import CI, CONTENT, SIGNED, list_errors, make_statement

MINUTE = timedelta(minutes=1)
LOGGED = {"alice": {"key": {"public": "alice.pub", "log": True}}}


@pytest.mark.parametrize("log", [1, 2])
def test_keyless_bundles_verify_here_and_by_sigstore_python(world, log):
    """The library's own verifier accepts what the tests sign, so they are about the real formats."""
    policy = world.make_policy()
    blob, image = world.sign(log=log), world.sign(CI, make_statement(), log=log)
    for verdict in (world.verify_file(policy, blob), world.verify_image(policy, image)):
        (claim,) = verdict.claims
        assert (verdict.findings, claim.signers, claim.identity, claim.time) == ((), ("ci",), CI, SIGNED)
    peer = Verifier(trusted_root=TrustedRoot.from_file(str(world.folder / "root.json")))
    peer.verify_artifact(CONTENT, Bundle.from_json(json.dumps(blob)), Identity(identity=CI))
    peer.verify_dsse(Bundle.from_json(json.dumps(image)), Identity(identity=CI))


@pytest.mark.parametrize(
    "generate",
    [
        lambda: ec.generate_private_key(ec.SECP256R1()),
        lambda: ec.generate_private_key(ec.SECP384R1()),
        lambda: rsa.generate_private_key(65537, 2048),
        ed25519.Ed25519PrivateKey.generate,
    ],
    ids=["P-256", "P-384", "RSA", "Ed25519"],
)
def test_each_type_of_key_signs_files_and_images(world, generate):
    """Without the stated digest, which is not signed, the signature itself refuses another file."""
    world.keys["alice"] = generate()
    policy, blob = world.make_policy("alice"), world.sign("alice")
    del blob["messageSignature"]["messageDigest"]
    assert world.verify_file(policy, blob).verified
    assert world.verify_image(policy, world.sign("alice", make_statement())).verified
    assert world.verify_image(policy, world.sign_legacy("alice")).verified
    world.file.write_bytes(CONTENT + b"!")
    assert list_errors(world.verify_file(policy, blob)) == ["SIG103"]


def test_a_weak_key_signs_nothing(world):
    """RSA needs 2048 bits."""
    world.keys["alice"] = rsa.generate_private_key(65537, 1024)  # noqa: S505 - the weak key
    assert not world.verify_file(world.make_policy("alice"), world.sign("alice")).verified


def test_the_hint_of_a_key_proves_nothing(world):
    """A wrong one does not refuse, and the right one does not accept."""
    policy, good, bad = world.make_policy("alice"), world.sign("alice"), world.sign("mallory")
    good["verificationMaterial"], bad["verificationMaterial"] = (
        bad["verificationMaterial"],
        good["verificationMaterial"],
    )
    assert world.verify_file(policy, good).verified
    assert list_errors(world.verify_file(policy, bad)) == ["SIG103"]


@pytest.mark.parametrize(("version", "errors"), [("0.1", []), ("0.2", ["SIG107"]), ("0.4", ["SIG118"])])
def test_only_version_0_1_may_lack_the_proof(world, version, errors):
    """It has the log's promise instead, and a chain of certificates."""
    bundle = world.sign(log=1) | {"mediaType": f"application/vnd.dev.sigstore.bundle+json;version={version}"}
    material = bundle["verificationMaterial"]
    material["x509CertificateChain"] = {"certificates": [material.pop("certificate")]}
    del material["tlogEntries"][0]["inclusionProof"]
    assert list_errors(world.verify_file(world.make_policy(), bundle)) == errors


def test_an_entry_with_neither_proof_nor_promise_is_no_entry(world):
    """Calling the bundle version 0.1 does not get it past the log."""
    bundle = world.sign() | {"mediaType": "application/vnd.dev.sigstore.bundle+json;version=0.1"}
    del bundle["verificationMaterial"]["tlogEntries"][0]["inclusionProof"]
    assert list_errors(world.verify_file(world.make_policy(), bundle)) == ["SIG107"]


def test_the_legacy_formats_verify_without_a_key(world):
    """The `.sig` of an image and the blob bundle of cosign 2 have the log's promise."""
    policy, layer = world.make_policy(), world.sign_legacy(CI, CONTENT).annotations
    assert world.verify_image(policy, world.sign_legacy()).claims[0].time == SIGNED
    bundle = {
        "base64Signature": layer["dev.cosignproject.cosign/signature"],
        "cert": encode(layer["dev.sigstore.cosign/certificate"].encode()),
        "rekorBundle": json.loads(layer["dev.sigstore.cosign/bundle"]),
    }
    assert world.verify_file(policy, bundle).verified
    bundle["rekorBundle"]["Payload"]["integratedTime"] += 1
    assert list_errors(world.verify_file(policy, bundle)) == ["SIG107"]


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"by": "other@example.test"}, "SIG105"),
        ({"issuer": f"{ISSUER}/other"}, "SIG105"),
        ({"issued": SIGNED - 11 * MINUTE}, "SIG106"),
        ({"issued": SIGNED + MINUTE, "log": 1}, "SIG106"),
        ({"logged": False}, "SIG106"),
        ({"purpose": x509.ExtendedKeyUsageOID.CLIENT_AUTH}, "SIG106"),
        ({"log": 0, "stamp": True}, "SIG107"),
        ({"stamp": False}, "SIG108"),
        ({"at": SIGNED + 66 * MINUTE}, "SIG111"),
        ({"what": b"another file"}, "SIG104"),
    ],
)
def test_a_keyless_signature_with_one_flaw_is_refused(world, options, code):
    """The code names the flaw."""
    assert list_errors(world.verify_file(world.make_policy(), world.sign(**options))) == [code]


@pytest.mark.parametrize(
    ("part", "code"),
    [
        ("certificateAuthorities", "SIG106"),
        ("ctlogs", "SIG106"),
        ("tlogs", "SIG107"),
        ("timestampAuthorities", "SIG108"),
    ],
)
def test_each_part_of_the_trusted_root_is_needed(world, part, code):
    """Another instance's does not do, and a retired one only for what was signed before."""
    bundle, describe = world.sign(), world.authorities.describe
    roots = {
        "foreign": describe() | {part: Authorities().describe()[part]},
        "retired before": describe(retired={part: SIGNED - MINUTE}),
        "retired after": describe(retired={part: SIGNED + MINUTE}),
    }
    found = {name: list_errors(world.verify_file(world.make_policy(root=root), bundle)) for name, root in roots.items()}
    assert found == {"foreign": [code], "retired before": [code], "retired after": []}


def test_a_root_without_logs_needs_only_the_timestamp(world):
    """That is GitHub's instance for private repositories. A key with `log: true` cannot be verified by it."""
    policy = world.make_policy("ci", "alice", more=LOGGED, root=world.authorities.describe(without=("tlogs", "ctlogs")))
    assert world.verify_file(policy, world.sign(log=0, stamp=True, logged=False)).verified
    assert list_errors(world.verify_file(policy, world.sign(log=0, logged=False))) == ["SIG108"]
    assert list_errors(world.verify_file(policy, world.sign("alice", log=2))) == ["SIG107"]


@pytest.mark.parametrize("log", [1, 2])
@pytest.mark.parametrize("by", [CI, "alice"])
def test_a_log_entry_must_be_about_this_signature(world, by, log):
    """That of the same signer's other signature, even of the same content, is refused."""
    policy = world.make_policy("ci", "alice", more=LOGGED)
    for verify, what in ((world.verify_file, CONTENT), (world.verify_image, make_statement())):
        bundle = world.sign(by, what, log=log)
        assert verify(policy, bundle).verified
        for other in (world.sign(by, what, log=log), world.sign(by, b"other", log=log)):
            bundle["verificationMaterial"]["tlogEntries"] = other["verificationMaterial"]["tlogEntries"]
            assert list_errors(verify(policy, bundle)) == ["SIG107"]


@pytest.mark.parametrize("part", ["digest", "verifier"])
def test_a_log_entry_must_have_the_digest_and_the_signer(world, part):
    """The signature alone is not enough, because monitors search a log by these."""
    bundles = [world.sign("alice", log=2), world.sign("bob", b"other", log=2)]
    ours, theirs = (
        json.loads(base64.b64decode(bundle["verificationMaterial"]["tlogEntries"][0]["canonicalizedBody"]))
        for bundle in bundles
    )
    holder = "data" if part == "digest" else "signature"
    ours["spec"]["hashedRekordV002"][holder][part] = theirs["spec"]["hashedRekordV002"][holder][part]
    bundles[0]["verificationMaterial"]["tlogEntries"] = [world.authorities.log(ours)]
    assert list_errors(world.verify_file(world.make_policy("alice", more=LOGGED), bundles[0])) == ["SIG107"]


def test_a_log_time_counts_only_with_the_promise_of_the_log(world):
    bundle = world.sign("alice", log=2, stamp=False)
    bundle["verificationMaterial"]["tlogEntries"][0]["integratedTime"] = str(int(SIGNED.timestamp()))
    assert [claim.time for claim in world.verify_file(world.make_policy("alice"), bundle).claims] == [None]


@pytest.mark.parametrize(("signer", "log"), [("alice", 0), ("alice", 1), ("alice", 2), (CI, 1)])
def test_the_timestamp_of_another_signature_is_refused(world, signer, log):
    """Also if nothing needs a time, or a log of version 1 has one."""
    policy = world.make_policy("alice" if signer == "alice" else "ci")
    bundle, other = (world.sign(signer, log=log, stamp=True) for _ in range(2))
    assert list_errors(world.verify_file(policy, bundle)) == []
    field = "timestampVerificationData"
    bundle["verificationMaterial"][field] = other["verificationMaterial"][field]
    assert list_errors(world.verify_file(policy, bundle)) == ["SIG108"]


def test_the_timestamp_of_an_unknown_authority_only_gives_no_time(world):
    bundle = world.sign("alice", stamp=True)
    policy = world.make_policy("alice", root=Authorities().describe())
    assert [claim.time for claim in world.verify_file(policy, bundle).claims] == [None]


def test_a_reusable_workflow_counts_only_for_its_caller(world):
    """Any repository can call it and get its identity."""
    workflow = "acme/ci/.github/workflows/build.yml"
    github = {"repository": "acme/*", "workflow": workflow, "ref": "refs/tags/v*"}
    policy = world.make_policy(more={"ci": {"github": github}})

    def verify(source):
        identity = f"https://github.com/{workflow}@refs/tags/v1"
        return world.verify_file(policy, world.sign(identity, issuer=GITHUB_ISSUER, source=source))

    assert verify("https://github.com/acme/app").verified
    assert not verify("").verified
    assert "running in `https://github.com/evil/app`" in verify("https://github.com/evil/app").findings[0].note
