"""What the commands decide before cosign signs, and what they say when it fails."""

import hashlib
import json
from datetime import UTC, datetime
from pathlib import Path

import pytest

from sightline_signing.cosign.arguments import plan_legacy
from sightline_signing.cosign.model import Artifact, Job
from sightline_signing.cosign.program import explain_failure
from sightline_signing.cosign.self_check import find_upload
from sightline_signing.cosign.sign_and_verify import name_bundle
from sightline_signing.policy.model import IdentitySigner, Trust
from tests.signing.policies import write_public_key
from tests.signing.sign.conftest import SBOM
from tests.signing.sign.tokens import GITHUB, make_github_token, make_token

pytestmark = pytest.mark.usefixtures("stub")
ROOT = {"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}
JOB = Job(Artifact("ghcr.io/acme/shop", f"sha256:{'0' * 64}", ()), IdentitySigner("ci", "https://a.test", "a@a.test"))


def make_key(name, private=None, **fields):
    write_public_key(Path(f"{name}.pub"))
    return {
        "key": {"public": f"{name}.pub", "private": f"hashivault://{name}" if private is None else private}
    } | fields


def choose(user, *arguments):
    return user.run("sign", *arguments, user.write("a.txt"), "--dry-run", "--json").data["planned"][0]["signer"]


@pytest.mark.parametrize(
    ("variables", "why"),
    [
        ({"SIGHTLINE_COSIGN": None, "PATH": "/nowhere"}, "cosign is not installed"),
        ({"SIGHTLINE_COSIGN": "/nowhere/cosign"}, "SIGHTLINE_COSIGN names no program"),
        ({"STUB_VERSION": "v2.6.1"}, "this is cosign v2.6.1"),
    ],
)
def test_a_missing_or_old_cosign_is_named_with_its_install_command(user, variables, why):
    """The exit code is 2."""
    user.write_policy({"ci": GITHUB})
    user.export(**variables)
    said = user.run("sign", "blob", user.write("a.txt"), code=2).err
    assert why in said
    assert "go install github.com/sigstore/cosign/v3/cmd/cosign@v3" in said


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["blob", "a.txt", "a.exe"], "no rule matches a.exe"),
        (["blob", "a.txt", "revoked.txt"], "revoked.txt is revoked"),
        (["blob", "a.txt", "payload.txt"], "the payload of another signature"),
        (["image", "127.0.0.1:1/other/shop:1"], "no rule matches 127.0.0.1:1/other/shop"),
    ],
)
def test_nothing_is_signed_if_the_policy_would_refuse_one_artifact(user, stub, arguments, message):
    """Not even the good one before it."""
    revoked = f"sha256:{hashlib.sha256(b'bad').hexdigest()}"
    user.write_policy({"ci": GITHUB}, {"images": ["127.0.0.1:1/acme/*"]}, revoked=[revoked])
    for name, text in {"a.txt": "a", "a.exe": "a", "revoked.txt": "bad"}.items():
        user.write(name, text)
    user.write("payload.txt", "DSSEv1 28 application/vnd.in-toto+json 2 {}")
    user.export(SIGSTORE_ID_TOKEN=make_github_token())
    (finding,) = json.loads(user.run("sign", *arguments, "--json", code=1).out)["diagnostics"]
    assert (finding["code"], message in finding["message"]) == ("SIG060", True)
    assert not stub.with_suffix(".calls").exists()


@pytest.mark.parametrize(
    ("token", "said"),
    [
        (make_github_token("refs/heads/fix"), "release.yml@refs/heads/fix"),
        (make_github_token(repository="other/fork"), "in other/fork"),
        (make_token(iss="https://other.test", email="a@other.test"), "issued by https://other.test"),
    ],
)
def test_a_token_of_somebody_else_is_refused_with_both_identities(user, stub, token, said):
    """A key of the same rule is no silent way out."""
    user.write_policy({"ci": GITHUB, "emergency": make_key("emergency")})
    arguments = ["sign", "blob", user.write("a.txt"), "--token-file", user.write("token", token), "--json"]
    (finding,) = json.loads(user.run(*arguments, code=1).out)["diagnostics"]
    assert said in finding["note"]
    assert "`ci` is https://github.com/acme/shop/.github/workflows/release.yml@refs/heads/main" in finding["note"]
    assert not stub.with_suffix(".calls").exists()


def test_the_signer_is_the_one_that_fits(user):
    """The token's, else the only key that is current and at hand; an attestation has its own signers."""
    signers = {"ci": GITHUB, "old": make_key("old", not_after="2020-01-01"), "absent": make_key("absent", "a.key")}
    signers |= {"public": make_key("public", ""), "vault": make_key("vault"), "scanner": make_key("scanner")}
    user.write_policy(
        signers, {"signers": list(signers)[:-1], "attestations": [{"type": "sbom", "signers": ["scanner"]}]}
    )
    assert choose(user, "blob") == "vault"
    assert choose(user, "attest", "--type=sbom", "--predicate", user.write("p", SBOM)) == "scanner"
    user.export(SIGSTORE_ID_TOKEN=make_github_token())
    assert (choose(user, "blob"), choose(user, "blob", "--signer=vault")) == ("ci", "vault")
    for name, code, said in (
        ("scanner", 1, "`scanner` may not sign a.txt"),
        ("old", 1, "retired"),
        ("valut", 2, "did you mean `vault`"),
        ("public", 2, "no private key of `public`"),
        ("absent", 2, "there is no such file"),
    ):
        assert said in user.run("sign", "blob", "a.txt", "--signer", name, code=code).err
    user.export(SIGSTORE_ID_TOKEN=make_github_token("refs/heads/fix"))
    assert "--signer" in user.run("sign", "blob", "a.txt", code=1).err


@pytest.mark.parametrize(
    ("variables", "step"),
    [({"GITHUB_ACTIONS": "true"}, "id-token: write"), ({"GITLAB_CI": "true"}, "id_tokens"), ({}, "--token-file")],
)
def test_a_missing_token_gets_the_step_for_this_platform(user, variables, step):
    """No login in a browser is started."""
    user.write_policy({"ci": GITHUB})
    user.export(**variables)
    assert step in user.run("sign", "blob", user.write("a.txt"), code=2).err


def test_several_keys_need_a_choice_and_a_file_a_password(user):
    """Without a terminal, nobody is asked."""
    user.write_policy({"one": make_key("one", user.write("one.key")), "two": make_key("two")})
    assert "--signer: one, two" in user.run("sign", "blob", user.write("a.txt"), code=2).err
    assert "set COSIGN_PASSWORD" in user.run("sign", "blob", "a.txt", "--signer=one", code=2).err


def test_a_dry_run_prints_the_command_and_writes_nothing(user, stub):
    """For public Sigstore, cosign finds its servers itself."""
    user.write_policy({"ci": GITHUB})
    printed = user.run("sign", "blob", user.write("a b.txt"), "--dry-run").out
    options = "--yes --identity-token=/dev/stdin --oidc-disable-ambient-providers --bundle=TMP/bundle.sigstore.json"
    assert printed == f"{stub} sign-blob {options} '{Path.cwd()}/a b.txt'\n"
    assert sorted(each.name for each in Path().iterdir()) == ["a b.txt", "signing.yaml"]


@pytest.mark.parametrize(
    ("services", "said"),
    [
        (None, "no URL of a transparency log"),
        ({"rekorTlogUrls": 5}, "no URL of a transparency log"),
        ({"rekorTlogUrls": [{"url": "https://a.test"}], "caUrls": [{"url": "http://a.test"}]}, "without TLS"),
    ],
)
def test_a_trust_file_must_have_safe_urls_to_sign(user, services, said):
    """Otherwise cosign would turn to public Sigstore, or send the token in the clear."""
    user.write_policy(
        {"ci": GITHUB}, sigstore=user.write("trust.json", {"trustedRoot": ROOT, "signingConfig": services})
    )
    assert said in user.run("sign", "blob", user.write("a.txt"), "--dry-run", code=2).err


def test_a_legacy_signature_goes_to_the_current_rekor_v1():
    """Not to one of version 2, a retired one or a future one."""

    def serve(url, version=1, start="2020-01-01T00:00:00Z", **end):
        return {"url": url, "majorApiVersion": version, "validFor": {"start": start, **end}}

    logs = [
        serve("v2", 2),
        serve("next", start="2030-01-01T00:00:00Z"),
        serve("old", end="2021-01-01T00:00:00Z"),
        serve("v1"),
    ]
    trust = Trust(Path("trust.json"), ROOT, {"rekorTlogUrls": logs, "caUrls": [serve("ca")]})
    arguments = plan_legacy(JOB, trust, Path(), datetime(2026, 1, 1, tzinfo=UTC))
    assert {"--rekor-url=v1", "--fulcio-url=ca", f"--sign-container-identity={JOB.artifact}"} <= set(arguments)


@pytest.mark.parametrize(
    ("kind", "content", "said"),
    [
        ("sbom", "{", "invalid predicate"),
        ("sbom", "[]", "not a JSON object"),
        ("sbom", '{"bomFormat": 1, "bomFormat": 2}', "duplicate key"),
        ("sbom", '{"bomFormat": NaN}', "invalid predicate"),
        ("sbom", "[" * 5000, "invalid predicate"),
        ("sbom", '{"_type": "x", "predicate": {}}', "give only its `predicate`"),
        ("provenance", json.dumps(SBOM), "it has no `buildDefinition`"),
        ("sbmo", "{}", "did you mean `sbom`"),
        ("https://sigstore.dev/cosign/sign/v1", "{}", "the type of signatures"),
    ],
    ids=range(9),
)
def test_a_wrong_predicate_is_not_signed(user, kind, content, said):
    """An attestation cannot be taken back."""
    user.write_policy({"ci": GITHUB})
    arguments = [user.write("a.txt"), "--type", kind, "--predicate", user.write("p", content)]
    assert said in user.run("sign", "attest", *arguments, code=2).err


def test_the_uri_of_a_type_becomes_part_of_a_file_name():
    """It cannot lead into another folder."""
    assert name_bundle(Path("d/a.txt"), "https://acme.test/../tests/v1", "ci") == Path(
        "d/a.txt.acme-test-tests-v1.ci.sigstore.json"
    )


def test_a_failure_of_cosign_leaves_the_older_bundle_and_nothing_else(user, tmp_path):
    """Its output cannot give commands to the runner of a CI job."""
    user.write_policy({"ci": GITHUB})
    user.write("a.txt.sigstore.json", "older")
    user.export(SIGSTORE_ID_TOKEN=make_github_token(), SAYS="Fulcio returned 400:\n::error::x \x1b[2J")
    said = user.run("sign", "blob", user.write("a.txt"), code=2).err
    assert "Fulcio must know the token's issuer" in said
    assert "\n::" not in said
    assert "\x1b" not in said
    assert (Path("a.txt.sigstore.json").read_text(), list((tmp_path / "tmp").iterdir())) == ("older", [])


@pytest.mark.parametrize(
    ("output", "step"),
    [
        ("POST https://ghcr.io/v2/a/b/blobs/uploads/: DENIED: installation not allowed", "docker login"),
        (
            "GET https://ghcr.io/token?scope=repository%3Aa%3Apush: UNAUTHORIZED: authentication required",
            "docker login",
        ),
        ("PUT https://a.test/v2/a/manifests/sha256-0.sig: TAG_INVALID: The image tag already exists", "immutable"),
        ("operation error KMS: DescribeKey, get identity: get credentials: failed to refresh", "log in to AWS"),
    ],
)
def test_frequent_failures_get_a_next_step(output, step):
    """Those of Vault, KMS and passwords are tried against the real programs."""
    assert step in explain_failure("sign", output, (), where="").help


def test_an_upload_that_the_registry_does_not_list_is_an_error(monkeypatch):
    """It is looked for again first: another job may have overwritten the index of referrers."""
    from sightline_core.errors import SightlineError
    from sightline_signing.cosign import self_check
    from sightline_signing.registry.evidence import Evidence, StoredBundle

    monkeypatch.setattr(self_check, "fetch_evidence", lambda *_: Evidence("", (StoredBundle("", b"other"),), (), ()))
    waits = []
    with pytest.raises(SightlineError, match="does not list"):
        find_upload(JOB, b'{"dsseEnvelope": {"signatures": [{"sig": "ours"}]}}', {}, waits.append)
    assert waits == [0, 1, 2, 4]


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        (["--create", "there.key"], "the file exists"),
        (["--create", "new.key", "-o", "there.key"], "the file exists"),
        (["--create", "new.pub"], "both keys would be in one file"),
        (["--create", "hashivault://new"], "vault write transit/keys/NAME"),
        (["--create", "new.key"], "the password is empty"),
        (["typo.key"], "there is no such file"),
    ],
)
def test_no_key_is_overwritten_or_created_by_mistake(user, arguments, said):
    """The folder stays as it was."""
    user.write("there.key", "key")
    user.export(COSIGN_PASSWORD="")
    assert said in user.run("signing", "key", *arguments, code=2).err
    assert {each.name: each.read_text() for each in Path().iterdir()} == {"there.key": "key"}
