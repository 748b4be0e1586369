"""The watcher with the local backend, as a source of spans and as Datadog's API."""

import json
import time
from dataclasses import replace
from functools import partial

import pytest
from apprise.plugins.slack import NotifySlack
from werkzeug import Response

from sightline_core.errors import SightlineError
from sightline_core.project.choice import Choice
from sightline_datadog.evaluate.message_handles import handles
from sightline_datadog.intake import SendResult
from sightline_datadog.settings import resolve
from sightline_investigation.watch.command import Loop, select_monitors
from sightline_investigation.watch.model import QueuedMessage
from sightline_investigation.watch.outbox import MAX_MESSAGES, Sender
from sightline_investigation.watch.receivers import open_events, open_url
from sightline_investigation.watch.state_folder import SEARCHES, StateFolder
from sightline_investigation.watch.watcher import connect
from tests.local.kit import Clock
from tests.slo.backend import Proxy, Said
from tests.support.mock_server import MockServer

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:'imghdr' is deprecated")]
SLACK = "https://hooks.slack.com/services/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"
TEAMS = "https://prod-1.westeurope.logic.azure.com:443/workflows/abc123/triggers/manual/paths/invoke?sig=secret&rto=9"


def poll(backend, source, host=None, **options):
    watcher = connect(
        {"DD_HOST": host or backend.addresses["api"], "DD_SITE": "datadoghq.eu"}, source=source, **options
    )
    now = int(time.time())
    return [message for later in (100, 130, 200) for message in watcher.poll((now + later) * 1000)]


def summarise(messages):
    return {
        message.cause and message.cause.service: sorted(alert.name for alert in message.alerts) for message in messages
    }


@pytest.fixture(scope="module")
def message(backend):
    return next(message for message in poll(backend, "local") if message.cause.service == "bank")


@pytest.mark.costly
@pytest.mark.parametrize("source", ["local", "datadog"])
def test_two_faults_have_two_messages_without_tickets_parts_and_muted_monitors(backend, source):
    with Proxy(backend.addresses["api"]) as proxy:
        messages = poll(backend, source, proxy.address)
    assert (len(messages), summarise(messages)) == (2, {"bank": ["bank", "web"], "search": ["search"]})
    assert proxy.log.count(("POST", "/api/v2/spans/events/search")) == (2 if source == "datadog" else 0)
    for part in (
        "Alert: web",
        "Requests: web: failed 0 % → ",
        "Action: ",
        "Error: no funds",
        "Log: bank: error no funds",
    ):
        assert part in "\n".join([messages[0].text, *messages[0].evidence])
    start = "https://app.datadoghq.eu/" if source == "datadog" else f"{proxy.address}/#/"
    assert [link.label for link in messages[0].links if link.link.startswith(start)] == [
        "Example trace", "Details", "Cause", "Monitor"
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("tags", "env", "expected"),
    [
        (["team:pay", "severity:page"], "", {"bank": ["web"]}),
        (["Team:Pay"], "prod", {"bank": ["bank", "web"]}),
        (["team:pay"], "qa", {}),
        (["team:parts"], "", {}),
    ],
)
def test_tags_and_the_environment_choose_monitors(backend, tags, env, expected):
    assert summarise(poll(backend, "local", select=select_monitors(tags, Choice(), env))) == expected


def test_a_message_says_what_a_rate_limit_has_hidden(backend):
    said = Said(429, {"errors": ["too many"]}, {"X-RateLimit-Reset": "3000"})
    with Proxy(backend.addresses["api"], lambda _n, _m, path: said if "/v1/query" in path else None) as proxy:
        messages = poll(backend, "datadog", proxy.address)
    assert sorted(alert.name for message in messages for alert in message.alerts) == ["bank", "search", "web"]
    assert all(message.cause is None and "status 429" in message.text for message in messages)
    assert proxy.log.count(("GET", "/api/v1/query")) == 1


@pytest.mark.parametrize(
    "url", [f"{SLACK}?to=a", f"{SLACK}?format=markdown", f"{SLACK}?blocks=yes&to=a", TEAMS, "{}/hook?key=secret"]
)
def test_telemetry_stays_text_in_the_bytes_for_apprise_and_plain_urls(message, url, monkeypatch):
    with MockServer(lambda _: Response("ok")) as server:
        monkeypatch.setattr(NotifySlack, "webhook_url", server.url)
        monkeypatch.setattr("requests.post", partial(redirect, server.url))
        assert open_url(url.format(server.url), "it").send(message).outcome is SendResult.TAKEN
    (request,) = server.requests
    sent = json.dumps(request.json, ensure_ascii=False)
    if url == TEAMS:
        assert f"[Details]({message.links[1].link})" in sent
    sent = sent.replace("\\\\", "")  # Markdown's escapes
    assert "\uff20pagerduty-x" in sent
    for harmful in ("@", "<", ">", "&lt;", "&gt;", "[pay]", "{{", "%%"):
        assert harmful not in sent
    assert "Likely cause: Errors in bank" in sent
    assert "100 %" in sent.replace("\xa0", " ")
    assert all(link.link in sent.replace("&amp;", "&") for link in message.links[:3])


def redirect(server, url, **options):
    """Apprise knows only the addresses of the real services."""
    import requests

    assert url.startswith((server, "https://prod-1.westeurope.logic.azure.com"))
    return requests.request("POST", server, **options)  # noqa: S113 - Apprise gives one


def test_a_long_message_is_cut_to_the_limit_of_its_service_and_keeps_its_links(message, monkeypatch):
    with MockServer(lambda _: Response("ok")) as server:
        monkeypatch.setattr(NotifySlack, "webhook_url", server.url)
        open_url(f"{SLACK}?to=a", "it").send(replace(message, text="word " * 9000, summary=None))
    text = server.requests[0].json["attachments"][0]["text"].replace("&amp;", "&")
    assert (len(text), text.endswith(message.links[-1].link)) == (35_000, True)


def test_an_event_mentions_nobody(backend, message):
    assert open_events(resolve({"DD_HOST": backend.addresses["api"]})).send(message).outcome is SendResult.TAKEN
    backend.store.flush()
    now = int(time.time())
    (event,) = backend.api("GET", f"/api/v1/events?start={now - 99}&end={now + 9}&tags=cause:bank")["events"]
    assert "pagerduty-x" in event["text"]
    assert not handles(event["title"] + event["text"])
    assert message.links[0].link in event["text"]


@pytest.mark.parametrize(
    "url", ["hooks.slack.com/xyzzy", "http://", "slack://xyzzy", "https://a b/xyzzy", "https://a%zz/xyzzy"]
)
def test_an_invalid_url_is_refused_and_not_shown(url, caplog):
    with pytest.raises(SightlineError) as raised:
        open_url(url, "URL 1 of --notify")
    assert raised.value.where == "URL 1 of --notify"
    assert "xyzzy" not in f"{vars(raised.value)} {caplog.text}"


def test_a_failing_receiver_gets_every_message_later_and_holds_up_no_other(message):
    statuses, warnings = [503, 429, 400, 200], []
    outbox = [QueuedMessage(message), QueuedMessage(message)]
    with (
        MockServer(lambda _: Response("", statuses.pop(0), {"Retry-After": "40"})) as failing,
        MockServer(lambda _: Response()) as working,
    ):
        login = working.url.replace("://", "://me:p%E2%82%ACss@")
        receivers = [open_url(f"{failing.url}/secret", "first"), open_url(login, "second")]
        sender = Sender(receivers, lambda: None, warnings.append)
        for now, tries, waiting in ((0, 1, 2), (39, 1, 2), (40, 2, 2), (120, 4, 0)):
            sender.finish(outbox, now, lambda: False)
            assert (len(failing.requests), len(working.requests), len(outbox)) == (tries, 2, waiting)
            assert sender.failing == ({"first"} if waiting else set())
    assert working.requests[0].authorization.password == "p€ss"
    assert len(warnings) == 3
    assert "secret" not in str(warnings)
    outbox = [QueuedMessage(message) for _ in range(MAX_MESSAGES + 2)]
    sender.deliver(outbox, 200, lambda: True)
    assert (len(outbox), warnings[-1].startswith("dropped the oldest 2")) == (MAX_MESSAGES, True)
    assert "secret" not in str(warnings)


def test_a_message_that_a_chat_keeps_refusing_is_given_up_but_none_in_an_outage(message, monkeypatch):
    taken, warnings, now = [], [], [0]

    def answer(request):
        title = request.json["attachments"][0]["title"]
        if title == "first" or now[0] < 3600:
            return Response("", 400)
        taken.append(title)
        return Response("ok")

    outbox = [QueuedMessage(replace(message, title=title, id=title)) for title in ("first", "second", "third")]
    with MockServer(answer) as server:
        monkeypatch.setattr(NotifySlack, "webhook_url", server.url)
        monkeypatch.setattr(NotifySlack, "request_rate_per_sec", 0)
        sender = Sender([open_url(f"{SLACK}?to=a", "it")], lambda: None, warnings.append)
        for now[0] in range(0, 3900, 300):
            sender.finish(outbox, now[0], lambda: False)
    assert (taken, outbox, sender.failing) == (["second", "third"], [], set())
    assert "message first is not sent there again" in warnings[-1]


def test_the_health_check_passes_again_when_the_disk_has_room(backend, tmp_path):
    folder = StateFolder(tmp_path, lambda _: None, unsaved={SEARCHES})
    loop = Loop(connect({"DD_HOST": backend.addresses["api"]}), Sender([], lambda: None, pytest.fail), folder, 30)
    loop.step(lambda: False)
    assert loop.answer_check("/healthz", "") == 200


def test_an_outage_of_the_api_ends_no_incident_and_fails_the_health_check(backend, tmp_path):
    answers, warnings, clock = [None], [], Clock(time.time() + 100)
    with Proxy(backend.addresses["api"], lambda *_: answers[0]) as proxy:
        watcher = connect({"DD_HOST": proxy.address}, source="local")
        sender = Sender([], lambda: None, warnings.append)
        loop = Loop(watcher, sender, StateFolder(tmp_path, warnings.append), 30, clock)

        def step():
            loop.step(lambda: False)
            return [loop.answer_check(path, "") for path in ("/healthz", "/livez")]

        assert loop.answer_check("/healthz", "") == 503
        assert step() == [200, 200]
        for answers[0] in (Said(503, {}, {}), Said(200, {}, {}), Said(403, {}, {})):
            clock.now += 400
            assert step() == step() == [503, 200]
        answers[0] = None
        assert step() == [200, 200]
    assert (len(warnings), len(watcher.tracker.state.incidents)) == (3, 2)
    clock.now += 3600
    assert loop.answer_check("/livez", "") == 503
