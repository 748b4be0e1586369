"""Deliveries to real servers: their statuses, slow answers, proxies and certificates, and the test message."""

import json
import socket
import threading
from functools import partial
from types import SimpleNamespace

import pytest
from werkzeug import Response

from sightline_core.cli import run
from sightline_core.http_client import HttpClient
from sightline_datadog.intake import SendResult
from sightline_investigation.watch.chat_bodies import build_slack_body, build_teams_body
from sightline_investigation.watch.command import Loop
from sightline_investigation.watch.model import QueuedMessage, State
from sightline_investigation.watch.outbox import Sender
from sightline_investigation.watch.receivers import Receiver, open_url
from sightline_investigation.watch.state_folder import STATE, StateFolder
from sightline_investigation.watch.webhooks import Webhook
from tests.investigation.watch.builders import message
from tests.support.mock_server import MockServer, raw_path
from tests.support.servers.tls import Authority
from tests.support.socket_server import RawHandler, create_tls, serve_handler
from tests.support.tables import table
from tests.support.waiting import DEADLINE_S, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:'imghdr' is deprecated")]
TAKEN, REFUSED, AWAY, UNKNOWN = SendResult
DELETED = "(the webhook was deleted, or the URL is wrong)"


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture
def chat(authority, monkeypatch):
    """A server with TLS, and a URL of each kind that leads to it."""
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(authority.ca))
    with MockServer(tls=create_tls(authority.issue("chat", ["127.0.0.1"]))) as server:
        monkeypatch.setattr("apprise.plugins.slack.NotifySlack.webhook_url", server.url)
        server.urls = {
            "slack": "slack://T0/B0/xyzzyx",
            "teams": f"workflows://127.0.0.1:{server.port}/abc123/xyzzyx",
            "plain": f"{server.url}/xyzzyx",
        }
        yield server


def teams_error(code):
    return json.dumps({"error": {"code": code, "message": "Workflow abc123 with xyzzyx"}})


@table(
    "kind, path, build",
    {"Slack": ("slack", "/T0/B0/xyzzyx", build_slack_body), "Teams": ("teams", "&sig=xyzzyx", build_teams_body)},
)
def test_a_chat_gets_its_body(chat, kind, path, build):
    chat.enqueue(Response("ok"))
    sent = message(title="Größe → 😀")
    assert open_url(chat.urls[kind], "it").send(sent).outcome is TAKEN
    (request,) = chat.requests
    assert (raw_path(request).endswith(path), request.json) == (True, build(sent))


@table(
    "kind, status, body, outcome, why",
    {
        "accepted": ("teams", 202, "", TAKEN, ""),
        "a deleted hook": ("slack", 404, "no_service", AWAY, f"status 404 no_service {DELETED}"),
        "a deleted workflow": (
            "teams",
            404,
            teams_error("WorkflowNotFound"),
            AWAY,
            f"status 404 WorkflowNotFound {DELETED}",
        ),
        "a workflow that is off": (
            "teams",
            400,
            teams_error("WorkflowTriggerIsNotEnabled"),
            AWAY,
            "status 400 WorkflowTriggerIsNotEnabled",
        ),
        "wrong blocks": ("slack", 400, "invalid_blocks", REFUSED, "status 400 invalid_blocks"),
        "too large": ("teams", 413, "", REFUSED, "status 413"),
        "a proxy's page": ("teams", 407, "<html>xyzzyx</html>", AWAY, "status 407 (a proxy asks for a login)"),
        "an outage": ("slack", 500, "rollup_error", AWAY, "status 500 rollup_error"),
        "a redirect": ("plain", 302, "[]", AWAY, "status 302"),
        "the URL as the body": ("plain", 503, "unknown_xyzzyx", AWAY, "status 503"),
        **{f"rejected with {status}": ("plain", status, "", REFUSED, f"status {status}") for status in (400, 413, 422)},
    },
)
def test_what_an_answer_means(chat, *, kind, status, body, outcome, why):
    chat.enqueue(Response(body, status))
    answer = open_url(chat.urls[kind], "it").send(message())
    assert (answer.outcome, answer.why) == (outcome, why)


@pytest.mark.parametrize("kind", ["slack", "teams", "plain"])
def test_retry_after_is_obeyed(chat, kind):
    chat.enqueue(Response("", 429, {"Retry-After": "60"}), Response("ok"))
    outbox = [QueuedMessage(message())]
    sender = Sender([open_url(chat.urls[kind], "it")], list, lambda _: None)
    for now, requests in ((0, 1), (59, 1), (60, 2)):
        sender.finish(outbox, now, bool)
        assert len(chat.requests) == requests


def test_an_unknown_certificate_is_named(chat, monkeypatch):
    monkeypatch.delenv("REQUESTS_CA_BUNDLE")
    answer = open_url(chat.urls["teams"], "it").send(message())
    assert (answer.outcome, "certificate verify failed" in answer.why, "SSL_CERT_FILE" in answer.why) == (
        AWAY,
        True,
        True,
    )


def test_a_proxy_that_refuses_is_named_without_the_url(monkeypatch):
    class Proxy(RawHandler):
        def do_CONNECT(self):
            self.respond(403)

    with serve_handler(Proxy) as proxy:
        monkeypatch.setenv("https_proxy", proxy)
        monkeypatch.setenv("no_proxy", "localhost")
        answer = open_url("workflows://xyzzyx.invalid/abc123/xyzzyx", "it").send(message())
    assert (answer.outcome, "xyzzyx" in answer.why) == (AWAY, False)
    assert f"403 Forbidden (through the proxy {proxy})" in answer.why


def test_a_closed_connection_is_an_outage_and_no_time_out():
    class Balancer(RawHandler):
        def do_POST(self):
            self.read_body()
            self.connection.shutdown(socket.SHUT_RDWR)

    with serve_handler(Balancer) as url:
        assert open_url(url, "it").send(message()).outcome is AWAY


class SlowChat(MockServer):
    """Takes each message at once, and answers when `release` is set."""

    def __init__(self):
        super().__init__(self.take)
        self.got = []
        self.release = threading.Event()

    def take(self, request):
        self.got.append(request.json["title"])
        self.release.wait(60)
        return Response()

    def __exit__(self, *error):
        self.release.set()
        super().__exit__(*error)


@pytest.mark.known_harm
@pytest.mark.parametrize("client", ["own", "apprise"])
def test_a_chat_that_never_answers_gets_each_message_twice(client):
    outbox = [QueuedMessage(message(title=title)) for title in "ab"]
    with SlowChat() as chat:
        receiver = open_url(chat.url.replace("http", "json") + "?rto=0.2", "it")
        if client == "own":
            webhook = Webhook(
                chat.url, lambda sent: {"title": sent.title}, is_chat=True, _client=HttpClient(timeout_s=0.2)
            )
            receiver = Receiver("it", "it", webhook.send)
        sender = Sender([receiver], list, lambda _: None)
        for now in range(0, 3600, 30):
            sender.finish(outbox, now, bool)
        wait_until(lambda: len(chat.got) >= 4)
    assert (sorted(chat.got), outbox, sender.failing) == (["a", "a", "b", "b"], [], {"it"})


@pytest.mark.known_harm
def test_a_slow_chat_holds_up_neither_others_nor_polls_and_its_answer_is_awaited_at_a_stop(tmp_path):
    state, stop, polls = State(outbox=[QueuedMessage(message(title=title)) for title in "ab"]), threading.Event(), []
    watcher = SimpleNamespace(
        update=lambda now: polls.append(now) or [],
        tracker=SimpleNamespace(state=state),
        monitors=SimpleNamespace(problem=None),
        transport=None,
    )
    folder = StateFolder(tmp_path, lambda _: None)
    with SlowChat() as slow, MockServer(lambda _: Response()) as healthy:
        receivers = [open_url(slow.url, "slow"), open_url(healthy.url, "healthy")]
        loop = Loop(watcher, Sender(receivers, partial(folder.save, STATE, state), pytest.fail), folder, 0.01)
        thread = threading.Thread(target=loop.run, args=(stop,), daemon=True)
        thread.start()
        try:
            wait_until(lambda: slow.got and len(healthy.requests) == 2 and len(polls) >= 4)
        finally:
            stop.set()
        thread.join(0.6)
        assert thread.is_alive()
        slow.release.set()
        thread.join(DEADLINE_S)
    assert slow.got == ["a"]
    assert [(queued.message.title, queued.delivered) for queued in folder.load(STATE, State).outbox] == [
        ("b", {receivers[1].id})
    ]


@pytest.mark.known_harm
def test_the_test_message_needs_no_datadog_and_says_what_each_receiver_answered(chat, capsys, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SIGHTLINE_NOTIFY_URL", " ".join(chat.urls.values()))
    chat.enqueue(Response("ok"), Response(teams_error("WorkflowNotFound"), 404), Response())
    assert run(["investigate", "--test-message"]) == 1
    assert capsys.readouterr().out.splitlines() == [
        "URL 1 of SIGHTLINE_NOTIFY_URL: accepted; check that the message appears",
        f"URL 2 of SIGHTLINE_NOTIFY_URL: failed: status 404 WorkflowNotFound {DELETED}",
        "URL 3 of SIGHTLINE_NOTIFY_URL: accepted; check that the message appears",
    ]
    slack, teams, plain = (request.json for request in chat.requests)
    assert all(text.startswith("Test message") for text in (slack["text"], teams["summary"], plain["title"]))
    assert (plain["kind"], list(tmp_path.iterdir())) == ("test", [])


def test_the_test_message_can_be_added_to_a_watchers_command(capsys, monkeypatch):
    with MockServer(lambda _: Response("{}", 202)) as server:
        monkeypatch.setenv("DD_HOST", server.url)
        options = ["--watch", "--tag=team:a", "--event", f"--notify={server.url}/hook", "--json"]
        assert run(["investigate", *options, "--test-message"]) == 0
    assert [request.path for request in server.requests] == ["/hook", "/api/v2/events"]
    assert json.loads(capsys.readouterr().out)["data"]["receivers"] == [
        {"name": name, "accepted": True, "why": ""} for name in ("URL 1 of --notify", "--event")
    ]
