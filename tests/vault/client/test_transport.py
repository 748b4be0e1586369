"""What goes over the wire to a node, and what comes back."""

from pathlib import Path

import pytest

from sightline_core.http_client import NoAnswerError
from sightline_vault.client import Connection, Secret
from sightline_vault.client.transport import HttpTransport, Request
from tests.core.http_server import ScriptedServer, refusing

TOKEN = Secret("hvs.secret")


def test_requests_have_the_format_of_vault(tmp_path: Path) -> None:
    """JSON or a file for a body, the token in its header, a list as a GET."""
    file = tmp_path / "snapshot"
    file.write_bytes(b"state")
    with ScriptedServer((200, {}, b'{"data": {"a": 1}}')) as server, file.open("rb") as content:
        wire = HttpTransport(Connection((server.url,)))
        assert wire.send(server.url, Request("POST", "kv//x", {"n": 1}), TOKEN).data == {"a": 1}
        wire.send(server.url, Request("LIST", "kv", query={"after": "a b"}), None)
        wire.send(server.url, Request("POST", "sys/storage/raft/snapshot", content=content), TOKEN)
        wire.close()
    written, listed, restored = server.asked
    assert (written[:2], written[3]) == (("POST", "/v1/kv/x"), b'{"n": 1}')
    assert (written[2]["x-vault-token"], written[2]["x-vault-request"]) == ("hvs.secret", "true")
    assert written[2]["content-type"] == "application/json"
    assert listed[:2] == ("GET", "/v1/kv?after=a+b&list=true")
    assert "x-vault-token" not in listed[2]
    assert (restored[2]["content-length"], restored[3]) == ("5", b"state")


@pytest.mark.parametrize(
    ("status", "data", "body"), [(503, b"<html>", "<html>"), (204, b"", None), (200, b"[" * 9000, "[" * 9000)]
)
def test_a_body_that_is_not_json_is_text(status: int, data: bytes, body: object) -> None:
    """A proxy may stand in the way."""
    with ScriptedServer((status, {}, data)) as server:
        answer = HttpTransport(Connection((server.url,))).send(server.url, Request("GET", "x"), None)
    assert (answer.status, answer.body, answer.address) == (status, body, server.url)


def test_a_stream_is_read_in_pieces_and_a_refusal_as_a_whole() -> None:
    """So that a state of gigabytes takes no memory."""
    with ScriptedServer((200, {}, [b"one", b"two"]), (403, {}, b'{"errors": ["no"]}')) as server:
        wire = HttpTransport(Connection((server.url,)))
        answer, pieces = wire.stream(server.url, Request("GET", "x"), TOKEN)
        assert (answer.ok, answer.body, b"".join(pieces)) == (True, None, b"onetwo")
        answer, pieces = wire.stream(server.url, Request("GET", "x"), TOKEN)
        assert (answer.errors, list(pieces)) == (("no",), [])


def test_a_connection_error_has_no_token() -> None:
    """And a token follows no redirect."""
    with ScriptedServer((307, {"Location": "/elsewhere"}, b"")) as server:
        wire = HttpTransport(Connection((server.url,)))
        assert wire.send(server.url, Request("GET", "x"), TOKEN).status == 307
        assert len(server.asked) == 1
    with refusing() as closed, pytest.raises(NoAnswerError) as caught:
        HttpTransport(Connection((closed,))).send(closed, Request("GET", "x"), TOKEN)
    assert "secret" not in caught.value.frame()
    assert not caught.value.maybe_done
