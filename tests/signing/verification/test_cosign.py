"""What the real cosign signs, against a real Sigstore and a real registry, verifies here."""

import json
import subprocess
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from sightline_signing.registry.references import parse_image
from sightline_signing.verification.files import verify_file
from sightline_signing.verification.images import verify_image
from tests.signing.policies import make_policy
from tests.signing.verification.world import CI, list_errors
from tests.support.paths import SIGHTLINE
from tests.support.servers import program

pytestmark = pytest.mark.real_servers

KEYS = {
    "P-256": lambda: ec.generate_private_key(ec.SECP256R1()),
    "P-384": lambda: ec.generate_private_key(ec.SECP384R1()),
    "RSA": lambda: rsa.generate_private_key(65537, 2048),
    "Ed25519": ed25519.Ed25519PrivateKey.generate,
}


def trust(folder, sigstore, signer, **rule):
    """Return a policy for all files and images."""
    rules = [{"name": "all", "files": ["*"], "images": ["**"], "signers": ["signer"], **rule}]
    return make_policy(folder, sigstore=str(sigstore.trust_file), signers={"signer": signer}, rules=rules)


def import_key(folder, sigstore, kind):
    """Return the files of a new key in cosign's format."""
    (folder / "plain.pem").write_bytes(KEYS[kind]().private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    sigstore.cosign("import-key-pair", "--key", folder / "plain.pem", "--output-key-prefix", folder / "cosign")
    return folder / "cosign.key", str(folder / "cosign.pub")


def check_image(image, policy):
    """Return the verdict on an image."""
    return verify_image(parse_image(image), policy, now=datetime.now(UTC), environ={})


def check_file(file, policy):
    """Return the verdict on a file."""
    return verify_file(file, policy, now=datetime.now(UTC))


@pytest.fixture
def file(tmp_path):
    """A file to sign."""
    (tmp_path / "app.bin").write_text("the artifact")
    return tmp_path / "app.bin"


def test_an_image_of_a_github_workflow_needs_signature_and_attestation(sigstore, registry, tmp_path):
    """The command turns the tag into the digest, and the claim has what Fulcio certified."""
    image, predicate = registry.push("verify/github", "v1"), tmp_path / "provenance.json"
    github = {"repository": "acme/app", "workflow": "release.yml", "ref": "refs/tags/v*"}
    need = {"type": "provenance", "source": "https://github.com/acme/*"}
    policy = trust(tmp_path, sigstore, {"github": github}, attestations=[need], max_age="1h")
    keyless = sigstore.keyless(sigstore.issuer.github_token("acme/app", "release.yml", "refs/tags/v1"))
    predicate.write_text(json.dumps({"buildDefinition": {"buildType": "b"}, "runDetails": {"builder": {"id": "i"}}}))
    sigstore.cosign("attest", *keyless, "--type=slsaprovenance1", "--predicate", predicate, image)
    assert list_errors(check_image(image, policy)) == ["SIG113"]
    sigstore.cosign("sign", *keyless, image)
    verdict = check_image(image, policy)
    assert [finding.code for finding in verdict.findings] == ["SIG119"]
    assert verdict.claims[0].certificate["source_repository_ref"] == "refs/tags/v1"
    assert datetime.now(UTC) - verdict.claims[0].time < timedelta(minutes=5)
    command = [SIGHTLINE, "verify", "image", f"{registry.host}/verify/github:v1"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, f"{image}\n"), done.stderr


@pytest.mark.parametrize("kind", ["P-256", "P-384", "RSA"])
def test_a_key_signs_with_the_log(sigstore, registry, file, tmp_path, kind):
    """Files and images have a verified entry and time."""
    (key, public), image = import_key(tmp_path, sigstore, kind), registry.push("verify/key")
    options = [
        "--yes",
        "--key",
        key,
        "--signing-config",
        sigstore.signing_config,
        "--trusted-root",
        sigstore.trusted_root,
    ]
    sigstore.cosign("sign-blob", *options, "--bundle", f"{file}.sigstore.json", file)
    sigstore.cosign("sign", *options, image)
    policy = trust(tmp_path, sigstore, {"key": {"public": public, "log": True}}, max_age="1h")
    assert [list_errors(check_file(file, policy)), list_errors(check_image(image, policy))] == [[], []]


@pytest.mark.parametrize("kind", ["P-256", "P-384", "RSA"])
def test_a_key_signs_without_any_service(sigstore, registry, file, tmp_path, kind):
    """Its bundles have neither a log entry nor a timestamp."""
    (key, public), image = import_key(tmp_path, sigstore, kind), registry.push("verify/key")
    sigstore.cosign("signing-config", "create", "--out", tmp_path / "none.json")
    options = [
        "--yes",
        "--key",
        key,
        "--signing-config",
        tmp_path / "none.json",
        "--trusted-root",
        sigstore.trusted_root,
    ]
    sigstore.cosign("sign-blob", *options, "--bundle", f"{file}.sigstore.json", file)
    sigstore.cosign("sign", *options, image)
    policy = trust(tmp_path, sigstore, {"key": {"public": public}})
    assert check_file(file, policy).findings == ()
    assert check_image(image, policy).verified


@pytest.mark.parametrize(
    ("name", "kind"), [("cosign-2.5", "P-384"), ("cosign-2.5", "Ed25519"), ("cosign-2.6", "P-256")]
)
def test_the_legacy_formats_of_cosign_2_verify(sigstore, registry, file, name, kind):
    """The `.sig` and the `.att` of the image have a timestamp."""
    tmp_path = file.parent
    if reason := program.missing(name):
        pytest.skip(reason)
    (key, public), image = import_key(tmp_path, sigstore, kind), registry.push("verify/legacy")
    options = ["--yes", "--key", key, "--tlog-upload=false"]
    stamp = ["--timestamp-server-url", f"{sigstore.urls['tsa']}/api/v1/timestamp"]
    (tmp_path / "sbom.json").write_text('{"bomFormat": "CycloneDX"}')
    sbom = ["--type=cyclonedx", "--predicate", tmp_path / "sbom.json"]
    for arguments in (
        ["sign", *options, *stamp, image],
        ["attest", *options, *stamp, *sbom, image],
        [
            "attest-blob",
            *options,
            *sbom,
            "--bundle",
            f"{file}.sbom.bundle",
            "--output-signature",
            f"{file}.jsonl",
            file,
        ],
        ["sign-blob", *options, "--bundle", f"{file}.bundle", file],
    ):
        environment = {"HOME": str(tmp_path), "COSIGN_PASSWORD": ""}
        subprocess.run([program.need(name), *arguments], env=environment, check=True, timeout=90)
    policy = trust(tmp_path, sigstore, {"key": {"public": public}}, attestations=[{"type": "sbom"}])
    of_image, of_file = check_image(image, policy), check_file(file, policy)
    assert (of_image.findings, [bool(claim.time) for claim in of_image.claims]) == ((), [True, True])
    assert (of_file.findings, len(of_file.claims)) == ((), 3)


def test_the_first_entry_of_a_log_verifies(sigstore, tmp_path):
    """Its bundle lacks the index, 0, and the empty proof. The fixture has signed its trust file as that entry."""
    bundle = sigstore.folder / "first.sigstore.json"
    assert "logIndex" not in bundle.read_text()
    policy = trust(tmp_path, sigstore, {"keyless": {"issuer": sigstore.issuer.url, "identity": CI}})
    assert verify_file(sigstore.trust_file, policy, now=datetime.now(UTC), bundles=[bundle]).findings == ()


def test_cosign_2_signs_without_a_key(sigstore, registry, file, tmp_path):
    """Its bundle verifies. Its `.sig` has no entry of Rekor v2, so it counts only by a trusted root without a log."""
    if reason := program.missing("cosign-2.6"):
        pytest.skip(reason)
    old, token = registry.push("verify/old"), sigstore.issuer.token(CI)
    servers = ["--fulcio-url", sigstore.urls["fulcio"], "--tlog-upload=false"]
    servers += ["--timestamp-server-url", f"{sigstore.urls['tsa']}/api/v1/timestamp"]
    for arguments in (
        ["sign-blob", *sigstore.keyless(token), "--new-bundle-format", "--bundle", f"{file}.sigstore.json", file],
        ["sign", "--yes", "--identity-token", token, "--trusted-root", sigstore.trusted_root, *servers, old],
    ):
        command = [program.need("cosign-2.6"), *arguments]
        subprocess.run(command, env={"HOME": str(tmp_path)}, check=True, timeout=90)
    policy = trust(tmp_path, sigstore, {"keyless": {"issuer": sigstore.issuer.url, "identity": CI}})
    assert [list_errors(check_file(file, policy)), list_errors(check_image(old, policy))] == [[], ["SIG107"]]
    without_log = replace(policy.trust, trusted_root={**policy.trust.trusted_root, "tlogs": []})
    assert check_image(old, replace(policy, trust=without_log)).findings == ()
