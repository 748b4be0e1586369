"""A policy is read whole, or not at all."""

import json
from datetime import UTC, datetime

import pytest

from sightline_core.cli import run
from sightline_signing import key_files
from sightline_signing.policy.loader import load_policy
from tests.signing.policies import make_policy, write_policy

RULE = {"name": "shop", "images": ["ghcr.io/acme/*"], "signers": ["ci"]}
GITHUB = {"repository": "acme/shop", "workflow": "release.yml", "ref": "refs/tags/v*"}


def find(folder, signer, rule=RULE, **fields):
    signers = {"ci": signer} | fields.pop("others", {})
    return load_policy(write_policy(folder, signers=signers, rules=[rule], **fields)).findings


@pytest.mark.parametrize(
    ("signer", "identity"),
    [
        ({"github": GITHUB}, "https://github.com/acme/shop/.github/workflows/release.yml@refs/tags/v*"),
        (
            {"github": GITHUB | {"workflow": "acme/ci/.github/workflows/build.yml"}},
            "https://github.com/acme/ci/.github/workflows/build.yml@refs/tags/v*",
        ),
        (
            {"kubernetes": {"issuer": "https://k.example", "namespace": "ci", "service_account": "build"}},
            "https://kubernetes.io/namespaces/ci/serviceaccounts/build",
        ),
    ],
)
def test_a_signer_becomes_the_identity_of_its_certificates(signer, identity, tmp_path):
    """A time without a zone is in UTC."""
    found = make_policy(tmp_path, signers={"ci": signer | {"not_after": "2027-03-01"}}, rules=[RULE]).signers["ci"]
    assert (found.identity, found.not_after) == (identity, datetime(2027, 3, 1, tzinfo=UTC))


@pytest.mark.parametrize(
    ("identity", "refused"),
    [
        ("**", True),
        ("*@*", True),
        ("*@*.com", True),
        ("ci@acme.com*", True),
        ("https://gitlab.com/acme**", True),
        ("https://gitlab.com/*/shop//.gitlab-ci.yml@refs/heads/main", True),
        ("**@acme.com", False),
        ("*@acme.com", False),
        ("https://gitlab.com/acme/**", False),
        ("spiffe://acme.com/**", False),
    ],
)
def test_an_identity_names_its_owner(identity, refused, tmp_path):
    """Everybody has an account at a public issuer."""
    findings = find(tmp_path, {"keyless": {"issuer": "https://id.example", "identity": identity}})
    assert [finding.code for finding in findings] == ["SIG005"] * refused


def test_one_key_in_two_files_is_one_signer(tmp_path):
    """Line ends do not make it another key."""
    key_files.generate(tmp_path / "a")
    (tmp_path / "b.pub").write_bytes((tmp_path / "a.pub").read_bytes().replace(b"\n", b"\r\n"))
    rule, others = RULE | {"signers": ["ci", "other"], "threshold": 2}, {"other": {"key": {"public": "b.pub"}}}
    assert [each.code for each in find(tmp_path, {"key": {"public": "a.pub"}}, rule, others=others)] == ["SIG003"]


def test_a_private_key_is_named_but_not_shown(tmp_path):
    """It is the most frequent mix-up."""
    key_files.generate(tmp_path / "a")
    (finding,) = find(tmp_path, {"key": {"public": "a"}})
    assert finding.message == "this is a private key"
    assert (tmp_path / "a").read_text().splitlines()[1] not in repr(finding)


@pytest.mark.parametrize("content", [b"", b"[]", b"{}", b'{"trustedRoot": 1}', b"\xff", b"[" * 100_000])
def test_an_unusable_trust_file_is_not_public_sigstore(content, tmp_path):
    """The policy is refused."""
    (tmp_path / "trust.json").write_bytes(content)
    assert [each.code for each in find(tmp_path, {"github": GITHUB}, sigstore="trust.json")] == ["SIG004"]


def test_init_writes_a_policy_that_check_accepts(tmp_path, monkeypatch, capsys):
    """A second run keeps the file."""
    monkeypatch.chdir(tmp_path)
    assert run(["signing", "init", "--github", "Acme/Shop"]) == 0
    assert run(["signing", "init", "--github", "other/shop"]) == 2
    assert run(["signing", "check"]) == 0
    assert "rule release: ghcr.io/acme/shop: signed by release" in capsys.readouterr().out


def test_init_writes_paths_relative_to_the_policy(tmp_path, monkeypatch):
    """The options are relative to the current folder."""
    monkeypatch.chdir(tmp_path)
    key = key_files.generate(tmp_path / "a: b")
    options = ["--key", "a: b.pub", "--private", "a: b", "--files", "*.whl", "--policy", "signing.yaml"]
    assert run(["signing", "init", *options]) == 0
    signer = load_policy(tmp_path / "signing.yaml").policy.signers["release"]
    assert (signer.fingerprint, signer.private) == (key.keyid, str(tmp_path / "a: b"))


def test_init_writes_no_invalid_policy(tmp_path, monkeypatch, capsys):
    """The finding says why."""
    monkeypatch.chdir(tmp_path)
    assert run(["signing", "init", "--github", "*/shop", "--json"]) == 2
    assert json.loads(capsys.readouterr().out)["diagnostics"][0]["code"] == "SIG005"
    assert list(tmp_path.iterdir()) == []


def test_a_source_with_a_ref_is_refused(tmp_path):
    """Neither the verifier nor a cluster would compare the ref."""
    rule = RULE | {"attestations": [{"type": "provenance", "source": "https://github.com/acme/shop@refs/heads/main"}]}
    assert [each.message for each in find(tmp_path, {"github": GITHUB}, rule)] == ["a source has no ref"]


@pytest.mark.parametrize("host", ["ghcr.io:443", "ghcr.io.:0443", "ghcr.io."])
def test_no_spelling_of_a_host_escapes_a_rule(host, tmp_path):
    """Nor does it get in by a rule that does not name it."""
    rules = [RULE, RULE | {"name": "any", "images": ["**"]}]
    policy = make_policy(tmp_path, signers={"ci": {"github": GITHUB}}, rules=rules)
    assert [rule.name for rule in policy.find_image_rules(f"{host}/acme/shop")] == ["shop", "any"]
    assert (
        make_policy(tmp_path, signers={"ci": {"github": GITHUB}}, rules=[RULE]).find_image_rules(f"{host}/acme/shop")
        == ()
    )
