"""The commands as they are called: exit codes, lines, and what is refused before anything is asked."""

import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_core.exit_codes import ExitCode
from tests.support.mock_server import MockServer
from tests.support.servers.kms_faults import Fault, faulty_kms
from tests.support.servers.moto import CREDENTIALS
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls
from tests.vault.chart.clusters import HUB


def test_a_probe_of_a_denied_key_exits_1(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    """Exit 1, one line of JSON with the class, by the key's alias in the spec; the probe itself lives."""
    for name, value in CREDENTIALS.items():
        monkeypatch.setenv(name, value)
    alive = tmp_path / "alive"
    with faulty_kms("http://127.0.0.1:9") as kms:
        kms.fault = Fault.DENIED
        monkeypatch.setenv("AWS_ENDPOINT_URL_KMS", kms.url)
        code = run(["vault", "kms-probe", str(HUB), "--once", "--statsd", "", "--alive", str(alive)])
    output = json.loads(capsys.readouterr().out)
    assert (code, alive.exists()) == (ExitCode.FAILED, True)
    assert (output["kms"]["key"], output["kms"]["failure"]) == ("alias/sightline-vault-hub-seal", "denied")


@pytest.mark.slow
def test_exit_codes_of_reload_once(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Up to date; outdated without a process to signal; a mismatched pair; no file; no server."""
    authority = Authority(tmp_path)
    crt, key = authority.issue("a", ["localhost"])
    other, other_key = authority.issue("b", ["localhost"])

    def looked(crt: Path, key: Path, port: int) -> int:
        pid = ["--pid", str(2**22 + 1)]
        return run(
            ["vault", "reload", "--once", "--certificate", str(crt), "--key", str(key), "--port", str(port), *pid]
        )

    with MockServer(tls=create_tls((crt, key))) as server:
        port = server.port
        assert looked(crt, key, port) == ExitCode.OK
        assert looked(other, other_key, port) == ExitCode.FAILED
        assert looked(other, key, port) == ExitCode.FAILED
        assert looked(tmp_path / "none", key, port) == ExitCode.ERROR
    assert looked(crt, key, port) == ExitCode.ERROR
    lines = [json.loads(line) for line in capsys.readouterr().out.splitlines()]
    assert [line["certificate"]["action"] for line in lines] == ["signal", "refuse"]


def test_example_keys_are_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Before any node is asked, and with nothing written; an operator that is not in the spec holds no root token."""
    to = tmp_path / "shares.json"
    assert run(["vault", "init", str(HUB), "--to", str(to), "--address", "https://127.0.0.1:1"]) == ExitCode.FAILED
    assert capsys.readouterr().err.count("error[VLT352]") == 3
    command = ["vault", "init", str(HUB), "--to", str(to), "--example", "--root-token-to", "mallory"]
    assert run([*command, "--address", "https://127.0.0.1:1"]) == ExitCode.ERROR
    assert "unknown operator mallory" in capsys.readouterr().err
    assert not to.exists()


def test_init_warns_if_recovery_needs_all_operators(tmp_path, capsys):
    spec = tmp_path / "cluster.yaml"
    for threshold, warnings in ((2, 0), (3, 1)):
        spec.write_text(HUB.read_text().replace("recovery_threshold: 2", f"recovery_threshold: {threshold}"))
        run(["vault", "init", str(spec), "--to", str(tmp_path / "shares.json")])
        assert capsys.readouterr().err.count("warning[VLT353]: all 3 recovery keys are required") == warnings
