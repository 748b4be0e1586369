"""Vault 2.x: who may generate a root token, and snapshots of both versions."""

import base64
import io
import json
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_vault.snapshots.recovery_key import decode_token
from sightline_vault.testing import KmsSeal, by_model
from tests.support.servers.fixtures import require
from tests.support.servers.moto import Moto
from tests.support.servers.program import need
from tests.support.servers.vault_cluster import servers
from tests.vault.snapshots.estates import Estate, estate
from tests.vault.snapshots.test_real_snapshots import answer

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(240)]


@pytest.fixture(scope="module")
def newer(tmp_path_factory: pytest.TempPathFactory, moto: Moto) -> Iterator[Estate]:
    """One server of Vault 2.x with the hub's configuration, which has administrators."""
    require("vault-next")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SIGHTLINE_VAULT", need("vault-next"))
        with estate(tmp_path_factory.mktemp("versions") / "newer", moto, version="2.0.1") as made:
            if not made.cluster.nodes[0].health()["version"].startswith("2."):
                pytest.skip("vault-next is not Vault 2.x")
            yield made


def use(made: Estate, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in {**made.environ, "VAULT_TOKEN": made.cluster.root}.items():
        monkeypatch.setenv(name, value)


def generate_root(made: Estate, token: str) -> str:
    """Generate a root token with two recovery keys, and return it; empty if the request is denied."""
    node = made.cluster.nodes[0]
    begun = node.ask("PUT", "sys/generate-root/attempt", {}, token=token)
    if begun.status == 403:
        return ""
    attempt = progress = begun.expect()
    for key in made.cluster.recovery_keys[:2]:
        body = {"key": base64.b64decode(key).hex(), "nonce": attempt["nonce"]}
        progress = node.ask("PUT", "sys/generate-root/update", body, token=token).expect()
    root = decode_token(progress["encoded_token"], attempt["otp"])
    assert node.ask("GET", "auth/token/lookup-self", token=root).expect()["data"]["policies"] == ["root"]
    return root


@pytest.mark.costly
def test_generate_root_needs_an_administrator_unless_the_spec_opens_it(newer: Estate, moto: Moto) -> None:
    """So does rekeying, which stays closed. The commands are those of the runbook."""
    cluster, node = newer.cluster, newer.cluster.nodes[0]
    (policy,) = [each for each in newer.spec.policies if each.name == "admin"]
    text = json.dumps({"path": {path: {"capabilities": allowed} for path, allowed in policy.paths.items()}})
    cluster.ask("PUT", "sys/policies/acl/admin", {"policy": text}).expect()
    admin = cluster.ask("POST", "auth/token/create", {"policies": ["admin"]}).expect()["auth"]["client_token"]

    def operate(token: str, *words: str) -> int:
        env = {"VAULT_ADDR": node.site.api, "VAULT_CACERT": str(node.site.ca), "HOME": str(newer.folder)}
        command = [need("vault-next"), "operator", *words]
        return subprocess.run(command, env={**env, "VAULT_TOKEN": token}, capture_output=True, check=False).returncode

    assert not generate_root(newer, "")
    assert generate_root(newer, admin)
    assert operate(admin, "rekey", "-target=recovery", "-init", "-key-shares=3", "-key-threshold=2") == 0

    opened = replace(newer.spec, unauthenticated_generate_root=True)
    node.stop()
    node.configuration = by_model(opened)(node.site, [], KmsSeal(moto.url, newer.seal_key))
    node.start()
    cluster.leader()
    assert generate_root(newer, "")
    assert node.ask("GET", "sys/rekey-recovery-key/init").status == 403
    # The program sends whatever token is left in the shell.
    assert operate("hvs.expired", "generate-root", "-status") == 0


@pytest.mark.costly
def test_vault_2_is_saved_drilled_and_restored(
    newer: Estate, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """As in the runbooks: the snapshot is named as `take` prints it, and the token comes from standard input."""
    use(newer, monkeypatch)
    code, output = answer(capsys, "take", newer.model, *newer.asking, *newer.signing, "--prune")
    assert code == 0, output
    (url,) = output["data"]["stored"]
    newer.cluster.ask("POST", "secret/data/after", {"data": {"written": "after"}}).expect()
    assert answer(capsys, "take", newer.model, *newer.asking, *newer.signing)[0] == 0
    code, output = answer(capsys, "verify", newer.model, url, "newest", *newer.trusting)
    assert (code, len({each["sha256"] for each in output["data"]})) == (0, 2)

    monkeypatch.setenv("SIGHTLINE_SNAPSHOT", url)
    program = f"--program={need('vault-next')}"
    code, output = answer(capsys, "drill", newer.model, *newer.signing, *newer.trusting, program)
    assert code == 0, output
    assert url.endswith(output["data"]["snapshot"]["key"])

    monkeypatch.delenv("VAULT_TOKEN")
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(f"{newer.cluster.root}\n".encode())))
    asked = [*newer.asking, *newer.trusting, f"--folder={newer.folder}", "--token-file", "-", "--confirm=vault"]
    code, output = answer(capsys, "restore", newer.model, url, *asked)
    assert (code, output["data"]["restored"]) == (0, True), output
    assert newer.cluster.ask("GET", "secret/data/after").status == 404


@pytest.mark.built_server
def test_a_snapshot_of_the_older_version_is_drilled_by_the_newer(
    tmp_path: Path, moto: Moto, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The spec still names 1.21, whose configuration would not let the drill generate a root token."""
    require("vault", "vault-next")
    with estate(tmp_path / "older", moto) as made:
        use(made, monkeypatch)
        drill = ["drill", made.model, *made.signing, *made.trusting, f"--program={need('vault-next')}"]
        assert run(["vault", "snapshot", *drill]) == 3
        assert "create job first --from=cronjob/vault-snapshot" in capsys.readouterr().err
        assert answer(capsys, "take", made.model, *made.asking, *made.signing)[0] == 0
    code, output = answer(capsys, *drill)
    assert code == 0, output


def test_a_job_before_the_initialisation_says_so(
    newer: Estate, tmp_path: Path, moto: Moto, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Instead of the error of its login."""
    require("vault")
    use(newer, monkeypatch)
    with servers(tmp_path, KmsSeal(moto.url, newer.seal_key), count=1) as cluster:
        cluster.start()
        site = cluster.nodes[0].site
        login = [f"--address={site.api}", f"--ca-file={site.ca}", "--login=snapshot", "--login-mount=kubernetes/hub"]
        assert run(["vault", "snapshot", "take", newer.model, *login, *newer.signing]) == 2
    assert "the cluster is not initialised yet" in capsys.readouterr().err
