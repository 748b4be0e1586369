"""`sightline vault metrics` against servers that answer what real ones do, and DogStatsD without an Agent."""

import json
import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

import pytest
from click.testing import CliRunner
from werkzeug import Response

from sightline_vault import dogstatsd
from sightline_vault.client import Connection, Secret, VaultClient
from sightline_vault.commands.metrics import command
from sightline_vault.observability.metrics_collector import Session
from tests.support.mock_server import MockServer, raw_path
from tests.vault.observability.events import HUB

HEALTH = json.dumps({"initialized": True, "sealed": False, "standby": False})


@contextmanager
def server(answers: dict[str, tuple[int, str]], location: str = "") -> Iterator[tuple[str, list[str]]]:
    """Answer by the last segment of the path; give the address, and the tokens that arrive."""
    tokens: list[str] = []

    def respond(request):
        tokens.extend(request.headers.getlist("X-Vault-Token"))
        status, text = answers[request.path.rpartition("/")[2]]
        return Response(text, status, {"Location": location + raw_path(request)})

    with MockServer(respond) as vault:
        yield vault.url, tokens


@contextmanager
def agent() -> Iterator[socket.socket]:
    """Receive datagrams."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as made:
        made.bind(("127.0.0.1", 0))
        made.settimeout(5)
        yield made


def collect(*addresses: str) -> tuple[int, list[str]]:
    """Run the command once; return its exit code and its datagrams."""
    with agent() as receiver:
        words = [str(HUB), "--once", f"--statsd=127.0.0.1:{receiver.getsockname()[1]}"]
        words += [f"--address={address}" for address in addresses]
        done = CliRunner().invoke(command, words, env={"VAULT_TOKEN": "t"}, standalone_mode=False)
        assert done.exception is None
        receiver.sendto(b"", receiver.getsockname())
        return done.return_value, list(iter(lambda: receiver.recv(2000).decode(), ""))


def critical(lines: list[str]) -> list[str]:
    return [line for line in lines if line.startswith("_sc|") and line.split("|")[2] != "0"]


def test_only_the_leader_gets_the_token_and_has_metrics() -> None:
    """A standby is not asked; a leader that has just stepped down redirects, which is neither followed nor a fault."""
    with ExitStack() as stack:
        leading = {"health": (200, HEALTH), "metrics": (200, "vault_core_active 1\n")}
        leader, at_leader = stack.enter_context(server(leading))
        other, at_other = stack.enter_context(server(leading))
        standby, at_standby = stack.enter_context(server({"health": (429, HEALTH)}))
        former, _ = stack.enter_context(server({"health": (200, HEALTH), "metrics": (307, "")}, other))
        code, lines = collect(standby, leader, former, leader + "/")
    assert (code, critical(lines)) == (0, [])
    assert (at_leader, at_standby, at_other) == (["t"], [], [])
    (active,) = [line for line in lines if line.startswith("vault.vault.core.active:")]
    assert "pod_name:vault-1,is_leader:true" in active


@pytest.mark.parametrize(
    ("answers", "check", "says"),
    [
        ({"health": (474, HEALTH)}, "vault.in_cluster", "cannot reach the leader"),
        ({"health": (530, HEALTH)}, "vault.in_cluster", "removed from the Raft cluster"),
        ({"health": (503, HEALTH)}, "vault.unsealed", "sealed"),
        ({"health": (200, HEALTH), "metrics": (403, '{"errors":["denied"]}')}, "vault.openmetrics.health", "403"),
        *(({"health": (200, text)}, "vault.can_connect", "silent") for text in ("[]", "null", "[" * 9000, "<html>")),
    ],
)
def test_a_fault_is_reported_as_what_it_is(answers: dict[str, tuple[int, str]], check: str, says: str) -> None:
    """One service check fails. A proxy's page counts as no response."""
    with server(answers) as (address, _):
        code, lines = collect(address)
    (line,) = critical(lines)
    assert (code, line.split("|")[1]) == (1, check)
    assert says in line.partition("|m:")[2]


def test_a_sidecar_reports_under_the_name_of_its_pod(monkeypatch: pytest.MonkeyPatch) -> None:
    """Its only address is localhost."""
    monkeypatch.setattr(socket, "gethostname", lambda: "vault-3")
    with server({"health": (429, HEALTH)}) as (address, _):
        _, lines = collect(address.replace("127.0.0.1", "localhost"))
    assert lines
    assert all("pod_name:vault-3" in line for line in lines)


def test_a_login_is_repeated_before_its_token_expires_and_after_a_refusal() -> None:
    """And not for each check, as each login is a lease."""
    auth = {"auth": {"client_token": "t", "lease_duration": 3600, "token_policies": []}}
    now, logins = [0.0], []

    def read_jwt() -> Secret:
        logins.append(now[0])
        return Secret("jwt")

    session = Session("kubernetes/hub", "metrics", read_jwt, lambda: now[0])
    with server({"login": (200, json.dumps(auth))}) as (address, _), VaultClient(Connection((address,))) as client:
        for now[0] in (0, 1799, 1800, 1815):
            session.get_token(client)
        session.forget()
        session.get_token(client)
    assert logins == [0, 1800, 1815]


def test_a_missing_agent_costs_one_lookup_and_one_warning_and_is_found_later(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Its Service does not resolve until it is installed. Separators in a tag do not start another tag or metric."""
    now, lookups, resolve = [0.0], [], socket.getaddrinfo

    def look_up(_host: str, port: int, **options: Any) -> Any:
        lookups.append(now[0])
        if not now[0]:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return resolve("127.0.0.1", port, **options)

    monkeypatch.setattr(socket, "getaddrinfo", look_up)
    with agent() as receiver:
        metrics = dogstatsd.Dogstatsd(f"datadog-agent.invalid:{receiver.getsockname()[1]}", clock=lambda: now[0])
        for _ in range(100):
            metrics.count("early")
        assert (metrics.lost, lookups) == (100, [0])
        now[0], threads = dogstatsd.LOOKUP_EVERY_S, set(threading.enumerate())
        metrics.count("late", 1, ["a:b,c|d\ne"])
        for thread in set(threading.enumerate()) - threads:
            thread.join()
        metrics.count("late", 1, ["a:b,c|d\ne"])
        assert receiver.recv(2000) == b"late:1|c|#a:b_c_d_e"
    assert capsys.readouterr().err.count("no Datadog Agent at datadog-agent.invalid") == 1
