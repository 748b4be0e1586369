"""The runbook rotate-signing-key, and the errors of `sightline signing tuf`, against moto."""

import json
import os

import pytest

from sightline_core.cli import run
from tests.signing.instance.examples import INSTANCE, POLICY
from tests.signing.policies import write_policy
from tests.support.servers import program
from tests.support.servers.moto import CREDENTIALS, moto

pytestmark = pytest.mark.real_servers


@pytest.fixture(scope="module")
def aws(tmp_path_factory):
    with moto(tmp_path_factory.mktemp("moto"), 120) as made:
        yield made


@pytest.fixture(autouse=True)
def _environment(aws, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("boto3.DEFAULT_SESSION", None)
    for name in [each for each in os.environ if each.startswith("AWS_")]:
        monkeypatch.delenv(name)
    settings = {"AWS_ENDPOINT_URL": aws.url, "AWS_EC2_METADATA_DISABLED": "true", "HOME": str(tmp_path)}
    for name, value in (CREDENTIALS | settings).items():
        monkeypatch.setenv(name, value)
    (tmp_path / "sigstore.json").write_text(
        '{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}'
    )


def create_key(aws, name):
    key = aws.kms("CreateKey", KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY")["KeyMetadata"]["KeyId"]
    aws.kms("CreateAlias", AliasName=f"alias/{name}", TargetKeyId=key)


@pytest.mark.skipif(bool(program.missing("cosign")), reason=program.missing("cosign"))
def test_after_a_rotation_only_what_was_signed_again_verifies(aws, tmp_path, monkeypatch):
    """Between the steps, both do."""
    monkeypatch.setenv("SIGHTLINE_COSIGN", program.need("cosign"))

    def trust(*names):
        signers = {name: {"key": {"public": f"{name}.pub", "private": f"awskms:///alias/{name}"}} for name in names}
        write_policy(tmp_path, signers=signers, rules=[{"name": "all", "files": ["*.whl"], "signers": list(names)}])

    def verify():
        return [run(["verify", "blob", "--offline", name]) for name in ("kept.whl", "dropped.whl")]

    for name in ("release", "release-2"):
        create_key(aws, name)
        assert run(["signing", "key", f"awskms:///alias/{name}", "-o", f"{name}.pub"]) == 0
    for name in ("kept.whl", "dropped.whl"):
        (tmp_path / name).write_text(name)
    trust("release")
    assert run(["sign", "blob", "kept.whl", "dropped.whl"]) == 0
    trust("release", "release-2")
    assert run(["sign", "blob", "kept.whl", "--signer", "release-2"]) == 0
    assert verify() == [0, 0]
    trust("release-2")
    assert verify() == [0, 1]


def test_tuf_names_what_is_missing_and_renews_without_the_root_key(aws, tmp_path, capsys):
    """First the instance, then its keys."""
    write_policy(tmp_path, **POLICY)
    assert run(["signing", "tuf", "tuf"]) == 2
    assert "no private Sigstore" in capsys.readouterr().err
    write_policy(tmp_path, **POLICY, sigstore="sigstore.json", instance=INSTANCE)
    create_key(aws, "sigstore-tuf-online")
    assert run(["signing", "tuf", "tuf"]) == 2
    assert "alias/sigstore-tuf-root" in capsys.readouterr().err
    create_key(aws, "sigstore-tuf-root")
    assert run(["signing", "tuf", "tuf"]) == 0
    aws.kms("DeleteAlias", AliasName="alias/sigstore-tuf-root")
    assert run(["signing", "tuf", "tuf", "--renew", "--json"]) == 0
    assert json.loads(capsys.readouterr().out)["data"]["files"] == ["2.snapshot.json", "timestamp.json"]
