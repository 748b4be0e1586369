"""What the snapshot commands say on a person's machine, and what they need of the user and the program."""

import os
import pwd
from collections.abc import Iterator
from pathlib import Path

import pytest
from werkzeug import Response

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_signing.key_files import generate
from sightline_vault.commands.snapshots.take import _name_author
from sightline_vault.render.server import configuration
from sightline_vault.snapshots.temporary_server import adapt_spec
from tests.support.mock_server import MockServer, json_response
from tests.vault.configuration.canned import HUB, hub
from tests.vault.snapshots.files import snapshot

TOOLBOX = "kubectl -n vault create job toolbox-now --from=cronjob/vault-toolbox"


def deny(request):
    """Answer as S3 (GET) and KMS (POST) do if a policy denies the request."""
    if request.method == "POST":
        return json_response({"__type": "AccessDeniedException", "message": "explicit deny"}, 400)
    return Response("<Error><Code>AccessDenied</Code><Message>explicit deny</Message></Error>", 403)


@pytest.fixture
def keys(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """A signing key, and an AWS that denies everything."""
    for name in [each for each in os.environ if each.startswith("AWS_")]:
        monkeypatch.delenv(name)
    with MockServer(deny) as server:
        for name, value in {
            "ENDPOINT_URL": server.url,
            "EC2_METADATA_DISABLED": "true",
            "CONFIG_FILE": os.devnull,
            "SHARED_CREDENTIALS_FILE": os.devnull,
            "ACCESS_KEY_ID": "testing",
            "SECRET_ACCESS_KEY": "testing",
        }.items():
            monkeypatch.setenv(f"AWS_{name}", value)
        generate(tmp_path / "key.pem")
        yield tmp_path / "key.pem"


@pytest.mark.slow
def test_a_denied_command_names_its_job(
    keys: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Whether the signing key is missing, S3 or KMS denies, or there are no credentials."""

    def refused(command: str, *words: str) -> str:
        assert run(["vault", "snapshot", command, str(HUB), *words]) == 2
        return capsys.readouterr().err

    trusted = f"--public-key={keys}.pub"
    assert "create job snapshot-now --from=cronjob/vault-snapshot" in refused("take", "--statsd=")
    assert TOOLBOX in refused("list")
    assert "--from=cronjob/vault-drill" in refused("drill", trusted, f"--key={keys}", "--statsd=")
    output = refused("restore", "a b", trusted)
    assert "exec -i job/toolbox-now -- sightline vault snapshot restore /etc/sightline/cluster.yaml 'a b'" in output
    file = keys.with_name("one.snap")
    file.write_bytes(snapshot())
    keys.with_name("one.snap.manifest.json").touch()
    output = refused("verify", str(file), trusted)
    assert "kms:Decrypt" in output
    assert TOOLBOX in output
    monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    monkeypatch.delenv("AWS_SECRET_ACCESS_KEY")
    output = refused("list", trusted)
    assert "Unable to locate credentials" in output
    assert TOOLBOX in output


def test_a_user_without_a_name_is_the_author_by_number(monkeypatch: pytest.MonkeyPatch) -> None:
    """User 100 of a pod need not be in /etc/passwd."""
    for name in ("LOGNAME", "USER", "LNAME", "USERNAME"):
        monkeypatch.delenv(name, raising=False)
    unknown = max(each.pw_uid for each in pwd.getpwall()) + 12345
    monkeypatch.setattr(os, "getuid", lambda: unknown)
    assert _name_author(None).startswith(f"uid-{unknown}@")
    assert _name_author("snapshot").startswith("snapshot@")


@pytest.mark.parametrize(
    ("version", "opened"),
    [
        ("Vault v1.21.0", set()),
        ("Vault v2.0.1+ent (abc), built 2026", {"enable_unauthenticated_access"}),
        ("OpenBao v2.5.2", set()),
        ("OpenBao v2.5.3 (abc)", {"disable_unauthed_generate_root_endpoints"}),
        ("something else", None),
    ],
)
def test_the_temporary_server_is_configured_for_its_program(
    tmp_path: Path, version: str, opened: set[str] | None
) -> None:
    """Not for the version in the spec, and whether or not it has administrators."""
    program = tmp_path / "vault"
    program.write_text(f"#!/bin/sh\necho '{version}'\n")
    program.chmod(0o755)
    if opened is None:
        with pytest.raises(SightlineError, match="does not tell its version"):
            adapt_spec(hub(), program, tmp_path)
        return
    found = configuration(adapt_spec(hub(), program, tmp_path), 0)
    assert {key for key in (*found, *found["listener"]["tcp"]) if "unauth" in key} == opened
