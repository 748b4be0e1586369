"""What each kind of receiver is sent, and what its answer means. The clients are stubs, so nothing is sent."""

import json
from base64 import b64encode
from types import SimpleNamespace

import pytest
from apprise.plugins.workflows import NotifyWorkflows

from sightline_core.errors import SightlineError
from sightline_datadog.intake import Answer, SendResult
from sightline_investigation.watch import receivers
from sightline_investigation.watch.model import Link
from sightline_investigation.watch.receivers import open_events, open_url
from tests.investigation.watch.builders import likely, message
from tests.support.tables import table

pytestmark = pytest.mark.filterwarnings("ignore:'imghdr' is deprecated")
SLACK = "https://hooks.slack.com/services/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"
TEAMS = "https://prod-1.westeurope.logic.azure.com:443/workflows/abc123/triggers/manual/paths/invoke?sig=secret"
LINK = "http://console/?a=1&b=@2"
MENTIONS = message(title="@title", text="@all *a*\n<b>", links=(Link("Monitor", LINK),), cause=likely("@bank"))


def respond(status, **headers):
    return SimpleNamespace(ok=status < 300, status=status, headers=headers)


class Client:
    """Stands for the HTTP client, the connection to Datadog, and Apprise with its one `service`."""

    host = "http://datadog"

    def __init__(self):
        self.answer, self.service = respond(200), SimpleNamespace(notify_format="text", body_maxlen=100)

    def add(self, urls):
        return "://" in urls[0]

    def __getitem__(self, _position):
        return self.service

    def request(self, *arguments, **options):
        self.sent = *arguments, *options.values()
        if isinstance(self.answer, Exception):
            raise self.answer
        return self.answer

    notify = request


@pytest.fixture
def client(monkeypatch):
    stub = Client()
    monkeypatch.setattr("apprise.Apprise", lambda: stub)
    monkeypatch.setattr(receivers, "HttpClient", lambda **_: stub)
    monkeypatch.setattr(receivers, "Connection", lambda *_: stub)
    return stub


@table(
    "url, is_plain",
    {
        "Slack": (SLACK, False),
        "Teams": (TEAMS, False),
        "one of Apprise": ("mmosts://chat/secret", False),
        "any other": ("https://hook/secret", True),
        "in capitals": ("HTTP://hook/secret", True),
    },
)
def test_which_url_gets_json(client, url, is_plain):
    receiver = open_url(url, "it")
    receiver.send(message())
    assert client.sent[0] == ("POST" if is_plain else "Text")
    assert receiver.id == open_url(url, "renamed").id != open_url(f"{url}2", "it").id
    assert "secret" not in receiver.id


@pytest.mark.usefixtures("client")
@pytest.mark.parametrize(
    "url", ["hook/xyzzy", "http://", "https://a/b xyzzy", "https://a/\x7fxyzzy", "https://%z/xyzzy"]
)
def test_an_invalid_url_is_refused_by_its_name(url):
    with pytest.raises(SightlineError) as raised:
        open_url(url, "URL 1")
    assert (raised.value.where, "xyzzy" in str(vars(raised.value))) == ("URL 1", False)


@table(
    "response, answer",
    {
        "taken": (respond(204), Answer(SendResult.TAKEN)),
        **{f"rejected with {n}": (respond(n), Answer(SendResult.REFUSED, f"status {n}", n)) for n in (400, 413, 422)},
        **{f"kept after {n}": (respond(n), Answer(SendResult.AWAY, f"status {n}", n)) for n in (302, 401, 404, 503)},
        "asked to wait": (respond(429, **{"retry-after": "40"}), Answer(SendResult.AWAY, "status 429", 429, 40)),
        "silent": (SightlineError("silent", why="reset", where="secret"), Answer(SendResult.AWAY, "silent: reset")),
    },
)  # fmt: skip
def test_what_the_answer_of_a_plain_url_means(client, response, answer):
    client.answer = response
    assert open_url("http://hook/secret", "it").send(message()) == answer


@table("login, expected", {"no login": ("", None), "a login": ("me:p%E2%82%ACss@", "me:p€ss")})
def test_a_plain_url_gets_json_without_mentions_and_its_login_as_a_header(client, login, expected):
    open_url(f"http://{login}hook/secret", "it").send(MENTIONS)
    method, url, body, headers = client.sent
    assert (method, url, headers["Content-Type"]) == ("POST", "http://hook/secret", "application/json")
    assert headers.get("authorization") == (expected and f"Basic {b64encode(expected.encode()).decode()}")
    sent = json.loads(body)
    assert (sent["title"], sent["cause"]["path"]) == ("\uff20title", ["\uff20bank"])
    assert (sent["links"], sent["at"]) == ([{"label": "Monitor", "link": LINK}], MENTIONS.at)


@table(
    "form, body",
    {
        "text": ("text", f"\uff20all *a*\n\uff1cb\uff1e\nMonitor: {LINK}"),
        "markdown": ("markdown", f"- \uff20all \\*a\\*\n- \uff1cb\uff1e\n- [Monitor]({LINK})"),
    },
)
def test_a_chat_gets_no_mentions_and_no_markup_within_its_limit(client, form, body):
    client.service.notify_format = form
    assert open_url(SLACK, "it").send(MENTIONS).outcome is SendResult.TAKEN
    assert client.sent == (body, "\uff20title", "failure", form)
    client.answer, client.service.body_maxlen = False, 9
    assert (open_url(SLACK, "it").send(MENTIONS).outcome, client.sent[0]) == (SendResult.AWAY, f"{body[:8]}…")


def test_a_card_in_teams_has_8000_characters(client):
    client.service = NotifyWorkflows(**NotifyWorkflows.parse_native_url(TEAMS))
    open_url(TEAMS, "it").send(message(text="x" * 9000))
    assert len(client.sent[0]) == 8000


@pytest.mark.parametrize(
    ("kind", "level"), [("opened", "error"), ("changed", "warning"), ("recovered", "success"), ("closed", "info")]
)
def test_an_event_has_the_level_of_its_kind_and_no_empty_tags(client, kind, level):
    open_events(None).send(message(kind=kind, env="", title="@title", text="@" * 5000))
    assert json.loads(client.sent[2]) == {
        "title": "\uff20title",
        "text": "\uff20" * 3999 + "…",
        "alert_type": level,
        "aggregation_key": "abc",
        "tags": ["source:sightline", "incident:abc", f"kind:{kind}"],
    }


def test_an_event_is_tagged_with_its_environment_and_cause(client):
    open_events(None).send(message(cause=likely("Big Bank")))
    assert client.sent[:2] == ("POST", "http://datadog/api/v1/events")
    assert {"env:prod", "cause:big_bank"} < set(json.loads(client.sent[2])["tags"])
