"""The client for several servers: failover, retries and errors."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_core.errors import SightlineError
from sightline_vault.client import Connection, NoAnswerError, Secret, VaultClient, VaultError
from sightline_vault.client.autopilot import state
from sightline_vault.client.client import ELECTION
from sightline_vault.client.connection import connection
from sightline_vault.client.health import health
from sightline_vault.client.kubernetes_login import login
from sightline_vault.client.options import open_client
from sightline_vault.client.transport import Answer
from tests.vault.client.fake_transport import FakeWire, says, silent

A, B, C = "https://a:8200", "https://b:8200", "https://c:8200"
GONE = says(500, {"errors": ["local node not active but active cluster node not found"]})


def client(**nodes: Callable[..., Any]) -> tuple[VaultClient, FakeWire, list[float]]:
    """Return a client over nodes called a, b, c, its wire, and the pauses that it makes."""
    wire = FakeWire({f"https://{name}:8200": node for name, node in nodes.items()})
    pauses: list[float] = []
    where = Connection(tuple(f"https://{name}:8200" for name in nodes))
    made = VaultClient(where, Secret("hvs.secret"), wire=wire, retry=replace(ELECTION, attempts=3), sleep=pauses.append)
    return made, wire, pauses


@pytest.mark.parametrize(
    "bad",
    [silent(), GONE, says(503), says(307, location="https://elsewhere:8200/v1/x")],
    ids=["silent", "no leader", "sealed", "redirects away"],
)
def test_the_next_node_is_asked_where_one_cannot_answer(bad: Callable[..., Any]) -> None:
    """After no response, no leader, a sealed server or a redirect. The working server is then tried first."""
    made, wire, pauses = client(a=bad, b=says(200, {"data": {"n": 1}}))
    assert made.read("kv/x") == {"data": {"n": 1}}
    assert made.ask("GET", "kv/x").attempts == 1
    assert [address for address, _, _ in wire.asked] == [A, B, B]
    assert pauses == []


def test_a_redirect_to_a_known_server_is_followed() -> None:
    """The token goes to addresses that were given, and nowhere else."""
    made, wire, _ = client(a=says(307, location=f"{C}/v1/kv/x"), b=says(503), c=says(204))
    assert made.ask("GET", "kv/x").address == ""
    assert [address for address, _, _ in wire.asked] == [A, C]


def test_the_rounds_are_bounded_and_the_pauses_double() -> None:
    """Three rounds over two silent nodes: six requests, two pauses, and an error that says each node's reason."""
    made, wire, pauses = client(a=silent("refused"), b=silent("reset", maybe_done=True))
    with pytest.raises(NoAnswerError) as caught:
        made.write("kv/x", {"n": 1})
    assert (len(wire.asked), pauses) == (6, [0.25, 0.5])
    assert caught.value.maybe_done
    assert caught.value.why == f"{A}: refused; {B}: reset"


def test_an_error_has_the_message_of_vault_and_no_token() -> None:
    """A 4xx is not retried; the error has the method, path, message and help."""
    made, wire, _ = client(a=says(403, {"errors": ["1 error occurred:\n\t* permission denied\n\n"]}), b=says(200))
    with pytest.raises(VaultError) as caught:
        made.read("sys/policies/acl/x")
    assert len(wire.asked) == 1
    assert caught.value.frame().splitlines() == [
        "error: Vault answered 403 to GET sys/policies/acl/x",
        "  = why: 1 error occurred: * permission denied",
        "  = help: use a token with this permission, or run `sightline vault why --path PATH`",
    ]
    assert "hvs" not in repr(made.token) + str(made.token) + f"{made.token!r}"


def test_the_last_5xx_is_reported_if_all_servers_fail() -> None:
    """For a cluster without a leader, the error has Vault's message."""
    made, _, _ = client(a=GONE, b=silent())
    with pytest.raises(VaultError, match="Vault answered 500") as caught:
        made.delete("kv/x")
    assert caught.value.errors == ("local node not active but active cluster node not found",)


def test_retry_after_is_respected() -> None:
    """A 429 holds for the whole cluster: no other node is asked meanwhile."""
    made, wire, pauses = client(a=says(429, {"errors": []}, **{"retry-after": "3"}), b=says(200))
    assert made.ask("GET", "kv/x").status == 429
    assert ({address for address, _, _ in wire.asked}, pauses) == ({A}, [3.0, 3.0])


def test_a_404_gives_none_or_an_empty_list() -> None:
    """A 404 is an answer."""
    made, _, _ = client(a=says(404, {"errors": []}))
    assert made.read("kv/x") is None
    assert made.list("kv") == ()


def test_a_stream_goes_on_to_the_next_node_as_well() -> None:
    """The head is that of the node that answers."""
    made, _, _ = client(a=silent(), b=says(200))
    answer, pieces = made.stream("sys/storage/raft/snapshot")
    assert (answer.status, b"".join(pieces)) == (200, b"pieces")


def test_a_login_sends_no_token_and_gives_one() -> None:
    """The service account's token goes in the body; what comes back is hidden."""
    auth = {"client_token": "hvs.new", "lease_duration": 900, "token_policies": ["default", "p"]}
    made, wire, _ = client(a=says(200, {"auth": auth}))
    session = login(made, "kubernetes/hub", "app", Secret("e.y.J"))
    assert (session.lives_s, session.policies, "hvs" in repr(session)) == (900, ("default", "p"), False)
    assert [(request.path, token) for _, request, token in wire.asked] == [("auth/kubernetes/hub/login", "")]


@pytest.mark.parametrize(
    ("told", "expected"),
    [
        ({"initialized": True, "sealed": False, "standby": False}, "active"),
        ({"initialized": True, "sealed": False, "standby": True}, "standby"),
        ({"initialized": True, "sealed": True, "standby": True}, "sealed"),
        ({"initialized": False, "sealed": True, "standby": True}, "uninitialised"),
    ],
)
def test_the_health_of_a_server_is_read(told: dict[str, Any], expected: str) -> None:
    """Each status of `sys/health` has a state, and so has a server that does not respond."""
    made, _, _ = client(a=says(200, told), b=silent("refused"))
    assert health(made, A).state == expected
    assert (health(made, B).state, health(made, B).why) == ("silent", f"{B}: refused")


def test_autopilot_is_read_with_times_in_seconds() -> None:
    """What Go prints as `1.5s` is a number."""
    server = {"id": "vault-0", "healthy": True, "status": "leader", "last_contact": "1.5s", "last_index": 7}
    made, _, _ = client(a=says(200, {"data": {"healthy": True, "voters": ["vault-0"], "servers": {"vault-0": server}}}))
    autopilot = state(made)
    assert (autopilot.healthy, autopilot.voters, autopilot.servers[0].last_contact_s) == (True, ("vault-0",), 1.5)


@pytest.mark.parametrize(
    ("environ", "addresses", "message"),
    [
        ({}, (), "missing Vault address"),
        ({"VAULT_ADDR": "vault:8200"}, (), "invalid address `vault:8200`"),
        ({}, ("https://a:port",), "invalid address `https://a:port`"),
        ({}, ("http://vault.example:8200",), "refused to send a token without TLS"),
        ({"VAULT_SKIP_VERIFY": "true"}, (A,), "refused to send a token without TLS verification"),
        ({"VAULT_CACERT": "/nowhere.crt"}, (A,), "CA certificate not found"),
    ],
)
def test_an_unsafe_connection_is_refused(environ: dict[str, str], addresses: tuple[str, ...], message: str) -> None:
    """Before anything is sent."""
    with pytest.raises(SightlineError) as caught:
        connection(environ, addresses)
    assert caught.value.message == message


def test_variables_and_options_say_where_vault_is(tmp_path: Path) -> None:
    """Options win over variables, variables over the spec's own addresses."""
    ca = tmp_path / "ca.crt"
    ca.touch()
    found = connection({"VAULT_ADDR": f"{A}/, {B}", "VAULT_CACERT": str(ca), "VAULT_TLS_SERVER_NAME": "n"}, default=[C])
    assert (found.addresses, found.ca_file, found.server_name) == ((A, B), ca, "n")
    assert connection({}, default=[C]).addresses == (C,)
    assert connection({"VAULT_ADDR": A}, [C]).addresses == (C,)


@pytest.mark.parametrize("body", [{"errors": 5}, {"errors": None}, {}, None, ""])
def test_a_response_of_a_proxy_has_no_vault_errors(body: object) -> None:
    """A proxy's JSON may say anything."""
    assert Answer(403, body, {}, A).errors == ()


def test_a_token_comes_from_a_file_or_a_variable_and_is_one_word(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A file with more in it than a token is refused: a line break would be a second header."""
    flags = {"address": (A,), "ca_file": None, "server_name": None, "token_file": None, "login": None}
    monkeypatch.setattr("os.environ", environ := {"VAULT_TOKEN": "t"})
    assert open_client(flags).token == Secret("t")
    environ.clear()
    with pytest.raises(SightlineError, match="missing Vault token"):
        open_client(flags)
    file = tmp_path / "token"
    for encoding in ("utf-8", "utf-8-sig", "utf-16"):
        file.write_text("hvs.one\n", encoding)
        assert open_client({**flags, "token_file": file}).token == Secret("hvs.one")
    for text in ("hvs.one\nX-Other: 1", "hvs.\x00one", "hvs.öne"):
        file.write_text(text)
        with pytest.raises(SightlineError, match="invalid token in the file"):
            open_client({**flags, "token_file": file})
        environ["VAULT_TOKEN"] = text
        with pytest.raises(SightlineError, match="invalid token in the variable") as error:
            open_client(flags)
        assert "hvs" not in str(error.value.diagnostic())
