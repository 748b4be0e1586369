"""`sightline slsa level`: from full evidence, each removed piece lowers a level and is named."""

import base64
import hashlib
import json

import pytest
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from sightline_core.cli import run
from sightline_signing import dsse, intoto
from sightline_signing.predicates import PROVENANCE, SUMMARY
from tests.signing.policies import write_policy
from tests.signing.provenance.evidence import COMMIT, MAIN, REUSABLE, make_fields, make_provenance, make_summary

DIGEST = hashlib.sha256(b"shop").hexdigest()
PLATFORM = "https://build.example.test/v1"
KEYS = {name: ec.generate_private_key(ec.SECP256R1()) for name in ("ci", "scs", "stranger")}


def state(predicate, **digest):
    """Return the statement of provenance about the artifact, or of a summary about the commit."""
    kind, usual = (SUMMARY, {"gitCommit": COMMIT}) if "verifier" in predicate else (PROVENANCE, {"sha256": DIGEST})
    return intoto.Statement((intoto.Subject("shop", digest or usual),), kind, predicate).dump()


def sign(payload, signer, signed=None):
    """Return a bundle of the payload, with a signature of `signed` if that is given."""
    signature = KEYS[signer].sign(dsse.pae(intoto.PAYLOAD_TYPE, signed or payload), ec.ECDSA(hashes.SHA256()))
    envelope = {"payloadType": intoto.PAYLOAD_TYPE, "payload": base64.b64encode(payload).decode()}
    envelope["signatures"] = [{"sig": base64.b64encode(signature).decode()}]
    material = {"mediaType": "application/vnd.dev.sigstore.bundle.v0.3+json", "verificationMaterial": {"publicKey": {}}}
    return json.dumps(material | {"dsseEnvelope": envelope}).encode()


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    """Return a function that asks for the levels: exit code, Build, Source, and the first missing requirement."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "shop").write_text("shop")
    (tmp_path / "evidence").mkdir()

    def ask(*arguments, artifact="shop"):
        code = run(["slsa", "level", artifact, "--evidence", "evidence", "--json", *arguments])
        found = json.loads(capsys.readouterr().out)
        first = next((diagnostic["code"] for diagnostic in found["diagnostics"]), None)
        return code, found["data"]["build"]["level"], found["data"]["source"]["level"], first

    return ask


BUILT = state(make_provenance(build_type=PLATFORM))
FULL = {"provenance": sign(BUILT, "ci"), "summary": sign(state(make_summary()), "scs")}


def lay_out(folder, **changes):
    """Write the full evidence of a platform that signs by a key, with changes to it or to the policy."""
    for name, content in FULL.items():
        if content := changes.pop(name, content):
            (folder / f"evidence/{name}.json").write_bytes(content)
    form = (serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    for name, key in KEYS.items():
        (folder / f"{name}.pub").write_bytes(key.public_key().public_bytes(*form))
    private = changes.pop("private", "")
    signers = {name: {"key": {"public": f"{name}.pub", "private": private}} for name in ("ci", "scs")}
    write_policy(folder, **make_fields(signers=signers, **changes))


def build(**changes):
    """Return changed provenance with a valid signature."""
    return {"provenance": sign(state(make_provenance(**{"build_type": PLATFORM} | changes)), "ci")}


def summarise(**changes):
    """Return a changed summary with a valid signature."""
    return {"summary": sign(state(make_summary(**changes)), "scs")}


REMOVED = {
    "nothing": ({}, 3, 4, None),
    "provenance": ({"provenance": None}, 0, 0, "SIG160"),
    "its subject": ({"provenance": sign(state(make_provenance(), sha256="0" * 64), "ci")}, 0, 0, "SIG160"),
    "its statement": ({"provenance": json.dumps(make_provenance()).encode()}, 0, 0, "SIG160"),
    "its end": ({"provenance": FULL["provenance"][:-9]}, 0, 0, "SIG160"),
    "its builder": (build(builder=[]), 0, 0, "SIG160"),
    "its signature": ({"provenance": BUILT}, 1, 0, "SIG161"),
    "its integrity": ({"provenance": sign(BUILT, "ci", b"other")}, 1, 0, "SIG161"),
    "trust in its key": ({"provenance": sign(BUILT, "stranger")}, 1, 0, "SIG161"),
    "the builder's signer": ({"provenance": sign(BUILT, "scs")}, 1, 0, "SIG162"),
    "the builder's entry": ({"builders": []}, 1, 0, "SIG162"),
    "trust for L2": ({"builder": {"max_level": 1}}, 1, 4, "SIG162"),
    "trust for L3": ({"builder": {"max_level": 2}}, 2, 4, "SIG162"),
    "signing by the platform": ({"provenance": sign(state(make_provenance()), "ci")}, 2, 4, "SIG165"),
    "the platform's custody of the key": ({"private": "awskms:///alias/ci"}, 2, 4, "SIG165"),
    "the clean tree": (build(annotations={"dirty": True}), 3, 0, "SIG166"),
    "the commit": (build(digest={}), 3, 0, "SIG166"),
    "the summary": ({"summary": None}, 3, 0, "SIG167"),
    "the summary's signature": ({"summary": state(make_summary())}, 3, 0, "SIG167"),
    "the summary's signer": ({"summary": sign(state(make_summary()), "ci")}, 3, 0, "SIG167"),
    "the summary's commit": ({"summary": sign(state(make_summary(), gitCommit="0" * 40), "scs")}, 3, 0, "SIG167"),
    "the summary's repository": (summarise(resourceUri="git+https://github.com/acme/fork"), 3, 0, "SIG167"),
    "the summary's result": (summarise(verificationResult="FAILED"), 3, 0, "SIG167"),
    "the summary's issuer": ({"source_systems": []}, 3, 0, "SIG167"),
    "review": (summarise(verifiedLevels=["SLSA_SOURCE_LEVEL_3", "SLSA_BUILD_LEVEL_4"]), 3, 3, "SIG168"),
    "trust for Source L3": ({"system": {"max_level": 2}}, 3, 2, "SIG168"),
}


@pytest.mark.parametrize("piece", REMOVED)
def test_each_removed_piece_lowers_a_level(piece, ask, tmp_path):
    """The first finding names the requirement, and the gate fails."""
    changes, *expected = REMOVED[piece]
    lay_out(tmp_path, **changes)
    assert ask("--min-level", "3", "--min-source-level", "4") == (int(piece != "nothing"), *expected)


def test_junk_beside_good_evidence_changes_nothing(ask, tmp_path):
    """Also in the lines of one file."""
    lay_out(
        tmp_path, provenance=b"\n".join([BUILT, b'{"dsseEnvelope": {"payloadType": "a"}}', b"{", FULL["provenance"]])
    )
    assert ask() == (0, 3, 4, None)


def test_a_revoked_artifact_has_no_level(ask, tmp_path):
    """The command fails without a minimum, too."""
    lay_out(tmp_path, revoked=[f"sha256:{DIGEST}"])
    assert ask()[:3] == (1, 0, 0)


def test_the_text_says_how_to_meet_a_requirement(ask, tmp_path, capsys):
    """Without a minimum, a low level is no failure."""
    lay_out(tmp_path, builder={"max_level": 2})
    assert ask()[0] == run(["slsa", "level", "shop", "--evidence", "evidence"]) == 0
    out = capsys.readouterr().out
    assert all(each in out for each in ("\nBuild L2\n", "missing    L3  builder is trusted for L3", "SIG162: Assess"))


@pytest.mark.real_servers
@pytest.mark.parametrize(
    ("claims", "expected"),
    [
        ({}, (3, 4, None)),
        ({"runner_environment": "self-hosted"}, (1, 4, "SIG164")),
        ({"workflow_ref": f"{REUSABLE}@{MAIN}"}, (2, 4, "SIG165")),
        ({"sha": "d" * 40}, (1, 0, "SIG163")),
        ({"repository": "acme/fork"}, (1, 0, "SIG163")),
    ],
)
def test_the_certificate_outranks_the_provenance(claims, expected, *, ask, tmp_path, sigstore, registry):
    """An image with provenance in its registry and a summary in a folder, both signed by cosign with Fulcio."""
    image = registry.push(f"levels/{tmp_path.name.lower().replace('_', '')}")
    write_policy(tmp_path, **make_fields(sigstore=str(sigstore.trust_file)))
    (tmp_path / "predicate").write_text(json.dumps(make_provenance()))
    (tmp_path / "summary").write_bytes(state(make_summary()))
    token = sigstore.issuer.github_token(**{"sha": COMMIT, "job_workflow_ref": f"{REUSABLE}@{MAIN}"} | claims)
    attest = ["attest", "--allow-http-registry", "--type", PROVENANCE, "--predicate", "predicate"]
    sigstore.cosign(*attest, *sigstore.keyless(token), image)
    keyless = sigstore.keyless(sigstore.issuer.github_token("acme/source", "summary.yml"))
    sigstore.cosign("attest-blob", *keyless, "--statement", "summary", "--bundle", "evidence/summary.json")
    assert ask(artifact=image) == (0, *expected)
