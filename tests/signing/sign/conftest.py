"""A folder and an environment in which a user signs."""

import json
import os
import secrets
import tempfile
from dataclasses import dataclass
from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.signing.policies import write_policy
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

PASSWORD = "planted-password-4711"
AWS_SECRET = "planted-aws-secret-0815"
PROVENANCE = {
    "buildDefinition": {"buildType": "https://example.test/build", "externalParameters": {}},
    "runDetails": {"builder": {"id": "https://example.test/builder"}},
}
SBOM = {"bomFormat": "CycloneDX", "specVersion": "1.6", "components": [{"type": "library", "name": "left-pad"}]}
_FOREIGN = ("ACTIONS_", "AWS_", "BAO_", "COSIGN_", "DOCKER_", "GITHUB_", "GITLAB_", "SIGSTORE_", "TUF_", "VAULT_")


@dataclass(frozen=True)
class Result:
    """How a command ended."""

    code: int
    out: str
    err: str

    @property
    def data(self):
        """The data of `--json`."""
        return json.loads(self.out)["data"]


class User:
    """Runs commands in the current folder, and keeps all that they printed."""

    def __init__(self, capsys, monkeypatch):
        self.printed = ""
        self._capsys, self._monkeypatch = capsys, monkeypatch

    def run(self, *arguments, code=0):
        """Run `sightline`, which must end with this code."""
        result = Result(run([str(argument) for argument in arguments]), *self._capsys.readouterr())
        self.printed += result.out + result.err
        assert result.code == code, result.err + result.out
        return result

    def export(self, **variables):
        """Set variables; None removes one."""
        for name, value in variables.items():
            self._monkeypatch.setenv(name, str(value))
            if value is None:
                self._monkeypatch.delenv(name)

    def write(self, name, content="content"):
        """Write a text, or JSON, and return the name."""
        Path(name).write_text(content if isinstance(content, str) else json.dumps(content))
        return name

    def write_policy(self, signers, rule=None, **fields):
        """Write a policy whose one rule lets all signers sign all images and `*.txt`."""
        rule = {"name": "all", "images": ["**"], "files": ["*.txt"], "signers": list(signers)} | (rule or {})
        write_policy(Path(), signers=signers, rules=[rule], **fields)

    def create_key(self, name):
        """Create a key file, and return its signer."""
        self.run("signing", "key", "--create", f"{name}.key")
        return {"key": {"public": f"{name}.pub", "private": f"{name}.key"}}


@pytest.fixture
def user(tmp_path, capsys, monkeypatch):
    """Somebody without any account, in an empty folder; `home` and `tmp` are beside it."""
    for name in ("work", "home", "tmp"):
        (tmp_path / name).mkdir()
    for name in [name for name in os.environ if name.startswith(_FOREIGN) or name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.chdir(tmp_path / "work")
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "tmp"))
    made = User(capsys, monkeypatch)
    made.export(HOME=tmp_path / "home", TMPDIR=tmp_path / "tmp", AWS_EC2_METADATA_DISABLED="true", COLUMNS=80)
    made.export(XDG_DATA_HOME=None, XDG_CACHE_HOME=None, SIGHTLINE_SIGNING_POLICY=None)
    return made


@pytest.fixture
def cosign(user):
    """The real cosign, and a password for keys."""
    require("cosign")
    user.export(SIGHTLINE_COSIGN=need("cosign"), COSIGN_PASSWORD=PASSWORD)
    return need("cosign")


@pytest.fixture
def stub(user, tmp_path):
    """A cosign that tells its version, and fails at all else with the text of the variable `SAYS`."""
    file = tmp_path / "cosign"
    file.write_text(
        '#!/bin/sh\nif [ "$1" = version ]; then echo "GitVersion:    ${STUB_VERSION:-v3.1.1}"; exit; fi\n'
        'echo "$*" >> "$0.calls"; printf %s "${SAYS:-}" >&2; exit 1\n'
    )
    file.chmod(0o755)
    user.export(SIGHTLINE_COSIGN=file)
    return file


@pytest.fixture
def kms_key(user, moto, faulty_kms):
    """The URI of a new key in KMS, which is reached through `faulty_kms`."""
    from tests.support.servers.moto import CREDENTIALS

    user.export(
        **CREDENTIALS | {"AWS_SECRET_ACCESS_KEY": AWS_SECRET}, AWS_ENDPOINT_URL=faulty_kms.url, AWS_MAX_ATTEMPTS=1
    )
    return f"awskms:///{moto.kms('CreateKey', KeySpec='ECC_NIST_P256', KeyUsage='SIGN_VERIFY')['KeyMetadata']['Arn']}"


@pytest.fixture(scope="package")
def vault(tmp_path_factory, moto):
    """One Vault server with the transit engine."""
    require("vault")
    from sightline_vault.testing import KmsSeal
    from tests.support.servers.vault_cluster import servers

    with servers(tmp_path_factory.mktemp("transit"), KmsSeal(moto.url, moto.create_key()), count=1) as made:
        made.start()
        made.initialise()
        made.leader()
        made.ask("POST", "sys/mounts/transit", {"type": "transit"}, token=made.root).expect()
        yield made


@pytest.fixture
def transit_key(user, vault):
    """The URI of a new transit key. The user's token has only the policy of its name, which is the least that signs."""
    name = f"key-{secrets.token_hex(4)}"
    policy = (
        f'path "transit/keys/{name}" {{ capabilities = ["read"] }}\n'
        f'path "transit/sign/{name}/sha2-256" {{ capabilities = ["update"] }}'
    )
    vault.ask("POST", f"transit/keys/{name}", {"type": "ecdsa-p256"}, token=vault.root).expect()
    vault.ask("PUT", f"sys/policies/acl/{name}", {"policy": policy}, token=vault.root).expect()
    made = vault.ask("POST", "auth/token/create", {"policies": [name], "no_default_policy": True}, token=vault.root)
    site = vault.nodes[0].site
    user.export(VAULT_ADDR=site.api, VAULT_CACERT=site.ca, VAULT_TOKEN=made.expect()["auth"]["client_token"])
    return f"hashivault://{name}"


@pytest.fixture
def trust(user, sigstore):
    """The name of the trust file of `sigstore`, written as a user would."""
    user.run("signing", "trust", "--trusted-root", sigstore.trusted_root, "--signing-config", sigstore.signing_config)
    return "sigstore.json"
