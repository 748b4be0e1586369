"""Invalid input is reported before any request, with the right exit code."""

import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_vault.configuration.policy_text import from_text
from tests.vault.configuration.canned import HUB

DEAD = "https://127.0.0.1:1"


@pytest.fixture(autouse=True)
def no_vault(monkeypatch: pytest.MonkeyPatch) -> None:
    """Know no server and no token of the machine."""
    for name in ("VAULT_ADDR", "VAULT_TOKEN", "VAULT_CACERT", "VAULT_SKIP_VERIFY"):
        monkeypatch.delenv(name, raising=False)


@pytest.mark.parametrize("name", ["plan", "apply", "drift"])
def test_an_invalid_spec_is_reported_with_positions(
    name: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Exit 1, a finding at its line, and one document under --json."""
    file = tmp_path / "bad.yaml"
    file.write_text(HUB.read_text().replace("nodes: 5", "nodes: 4"))
    assert run(["vault", name, str(file), "--address", DEAD]) == 1
    assert "unsupported number of servers 4" in capsys.readouterr().err
    assert run(["vault", name, str(file), "--address", DEAD, "--json"]) == 1
    output = json.loads(capsys.readouterr().out)
    assert [diagnostic["span"]["line"] for diagnostic in output["diagnostics"]] == [
        HUB.read_text().splitlines().index("nodes: 5") + 1
    ]


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (["plan", str(HUB), "--address", DEAD], "missing Vault token"),
        (["plan", str(HUB), "--address", "vault"], "invalid address `vault`"),
        (["plan", str(HUB), "--reviewer", "prod"], "`prod` is not CLUSTER=FILE"),
        (["plan", str(HUB), "--reviewer", "prod=/nowhere"], "cannot read the token"),
        (["apply", str(HUB), "--plan", "/nowhere"], "does not exist"),
        (["plan", "/nowhere"], "does not exist"),
        (["status", "--address", DEAD], "no server answers"),
        (["status"], "missing Vault address"),
    ],
)
def test_an_error_exits_2_with_its_reason(arguments: list[str], words: str, capsys: pytest.CaptureFixture[str]) -> None:
    """Nothing goes to stdout; the frame says what to do."""
    assert run(["vault", *arguments]) == 2
    output = capsys.readouterr()
    assert output.out == ""
    assert words in output.err


def test_a_reviewer_for_an_unknown_cluster_is_a_usage_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """It would else be passed over, and the logins refused."""
    monkeypatch.setenv("VAULT_TOKEN", "t")
    (tmp_path / "jwt").write_text("e.y.J")
    assert run(["vault", "plan", str(HUB), "--address", DEAD, "--reviewer", f"porduction={tmp_path / 'jwt'}"]) == 2
    assert "--reviewer porduction: unknown cluster; use one of hub, nonprod, prod" in capsys.readouterr().err


@pytest.mark.parametrize("name", ["drift", "apply"])
def test_required_permissions_are_printed_as_a_policy(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    """Printed without a server; read back, it is what the other form says."""
    assert run(["vault", name, str(HUB), "--rights"]) == 0
    text = capsys.readouterr().out
    assert run(["vault", name, str(HUB), "--rights", "--json"]) == 0
    assert from_text(text) == json.loads(capsys.readouterr().out)["data"]["paths"]
