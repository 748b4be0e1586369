"""The commands from their arguments to their exit codes, without a server."""

import json
import random
import subprocess
import time
from collections import Counter
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from sightline_core.errors import SightlineError
from sightline_datadog.intake import Poster
from sightline_vault.commands.audit_ship import command as audit_ship
from sightline_vault.commands.metrics import command as metrics
from tests.core.http_server import refusing
from tests.support.mock_server import MockServer, json_response
from tests.support.paths import SIGHTLINE
from tests.vault.observability.events import CANARY, HUB, events


def test_existing_events_are_shipped_exactly_once(tmp_path: Path) -> None:
    """A second run has nothing left; standard output is for the records alone."""
    log, out = tmp_path / "audit.log", tmp_path / "out.jsonl"
    log.write_bytes(b"".join(each.line + b"\n" for each in events(20, seed=1)))
    words = [str(HUB), str(log), "--once", "--statsd", "", "--to", str(out)]
    for _ in range(2):
        answer = CliRunner().invoke(audit_ship, words, standalone_mode=False)
        assert (answer.return_value, answer.stdout) == (0, "")
    records = [json.loads(line) for line in out.read_text().splitlines()]
    assert len(records) == 20
    assert CANARY not in out.read_text()
    log.with_name(".audit.log.position").unlink()
    printed = CliRunner().invoke(audit_ship, [*words[:-1], "-"], standalone_mode=False).stdout
    assert [json.loads(line) for line in printed.splitlines()] == records


@pytest.mark.costly
@pytest.mark.slow
def test_a_shipper_that_is_killed_again_and_again_loses_nothing(tmp_path: Path) -> None:
    """Six times killed at any moment while the log grows: every event is there."""
    log, out, chance = tmp_path / "audit.log", tmp_path / "out.jsonl", random.Random(5)
    made = [each.line for each in events(3000, seed=2) if each.line.endswith(b"}")]
    words = [SIGHTLINE, "vault", "audit-ship", str(HUB), str(log)]
    words += ["--statsd", "", "--to", str(out)]
    kills = 6
    for turn in range(kills):
        with log.open("ab") as file:
            file.write(b"".join(each + b"\n" for each in made[turn::kills]))
        with subprocess.Popen(words, stderr=subprocess.DEVNULL) as process:
            time.sleep(chance.uniform(0.3, 0.9))
            process.kill()
    subprocess.run([*words, "--once"], check=True, capture_output=True)
    shipped: Counter[str] = Counter()
    for line in out.read_text().splitlines():
        if line.endswith("}"):
            shipped[json.loads(line)["request"]["id"]] += 1
    assert len(shipped) == len(made)
    assert max(shipped.values()) <= 1 + kills
    assert CANARY not in out.read_text()


def test_the_token_file_is_read_before_each_check(tmp_path, monkeypatch):
    token_file = tmp_path / "token"
    token_file.write_text("first")
    tokens = []

    def respond(request):
        if token := request.headers.get("X-Vault-Token"):
            tokens.append(token)
        return json_response({"initialized": True, "sealed": False, "standby": False})

    stop = SimpleNamespace(is_set=lambda: len(tokens) >= 2, wait=lambda _: token_file.write_text("second"))
    monkeypatch.setattr("sightline_core.shutdown.catch_stop", lambda: nullcontext(stop))
    with MockServer(respond) as vault:
        words = [str(HUB), "--address", vault.url, "--token-file", str(token_file), "--statsd", ""]
        assert CliRunner().invoke(metrics, words, standalone_mode=False).return_value == 0
    assert tokens == ["first", "second"]


def test_an_invalid_spec_exits_1(tmp_path: Path) -> None:
    """Without a spec, the allowed words are not known."""
    (tmp_path / "bad.yaml").write_text("version: sightline/vault-cluster/v1\n")
    for command, more in ((audit_ship, [str(tmp_path / "audit.log"), "--once"]), (metrics, ["--once"])):
        answer = CliRunner().invoke(command, [str(tmp_path / "bad.yaml"), *more], standalone_mode=False)
        assert answer.return_value == 1


@pytest.mark.parametrize(
    ("url", "environ", "why"),
    [
        ("http://intake.example", {"DD_API_KEY": "k"}, "TLS and an API key are required"),
        ("https://intake.example", {}, "TLS and an API key are required"),
        ("ftp://127.0.0.1", {}, "invalid URL"),
        ("http://[::", {}, "invalid URL"),
        ("http://127.0.0.1:99999", {}, "invalid URL"),
    ],
)
def test_nothing_is_sent_beyond_this_machine_without_tls_and_a_key(url: str, environ: dict[str, str], why: str) -> None:
    """A remote intake requires both."""
    with pytest.raises(SightlineError, match=why):
        Poster(url, environ)


def test_an_unreachable_intake_is_reported() -> None:
    """With its URL."""
    with refusing() as closed, pytest.raises(SightlineError, match="no response from the intake"):
        Poster(closed, {})("/api/v2/logs", b"[]")
