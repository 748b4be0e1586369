"""Which URL gets what, and how. The clients are stubs, so nothing is sent; `test_delivery.py` has real servers."""

import json
from base64 import b64encode

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, Response
from sightline_datadog.intake import SendResult
from sightline_datadog.settings import Target
from sightline_investigation.model import Summary
from sightline_investigation.watch.model import Link
from sightline_investigation.watch.receivers import open_events, open_url
from tests.investigation.watch.builders import likely, message
from tests.support.tables import table

pytestmark = pytest.mark.filterwarnings("ignore:'imghdr' is deprecated")
SLACK = "https://hooks.slack.com/services/T0/B0/secret"
INVOKE = "workflows/abc123/triggers/manual/paths/invoke?api-version={}&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig=secret"
TEAMS = "https://prod-1.westeurope.logic.azure.com:443/" + INVOKE.format("2016-06-01")
PLATFORM = "https://a1.b2.environment.api.powerplatform.com:443/powerautomate/automations/direct/"
CHAT = "mmosts://chat/secret"
LINK = "http://console/?a=1&b=%402"
MENTIONS = message(
    title="@title", text="@all *a*\n<b>", links=(Link("Monitor", "http://console/?a=1&b=@2"),), cause=likely("@bank")
)


DATADOG = Target("http://127.0.0.1:22000", "key", "")


class Client:
    """Stands for the HTTP client and Apprise's sending."""

    answer = Response(200, {}, b"ok")

    def request(self, *arguments, **options):
        self.sent = *arguments, *options.values()
        return self.answer


@pytest.fixture
def client(monkeypatch):
    stub = Client()

    def notify(chat, *arguments, **options):
        stub.service = chat[0]
        return stub.request(*arguments, **options)

    monkeypatch.setattr("apprise.Apprise.notify", notify)
    monkeypatch.setattr(HttpClient, "request", stub.request)
    return stub


@pytest.mark.slow
@table(
    "url, address, key",
    {
        "Slack": (SLACK, SLACK, "blocks"),
        "Slack without TLS": (SLACK.replace("https", "http"), SLACK, "blocks"),
        "GovSlack": (SLACK.replace("slack", "slack-gov"), SLACK.replace("slack", "slack-gov"), "blocks"),
        "Apprise's Slack": ("slack://T0/B0/secret", SLACK, "blocks"),
        "with options of its layout": (f"{SLACK}?blocks=yes&footer=no&image=no", SLACK, "blocks"),
        "Teams": (TEAMS, TEAMS, "attachments"),
        "Power Platform": (PLATFORM + INVOKE.format(1), PLATFORM + INVOKE.format(1), "attachments"),
        "with a route": (f"{PLATFORM}cu/07/{INVOKE.format(1)}", f"{PLATFORM}cu/07/{INVOKE.format(1)}", "attachments"),
        "with a parameter of Microsoft's": (f"{TEAMS}&tenantId=1", TEAMS, "attachments"),
        "Apprise's Teams": ("workflows://prod-1.westeurope.logic.azure.com:443/abc123/secret", TEAMS, "attachments"),
        "with options of its address": (
            "workflow://a1.b2.environment.api.powerplatform.com:443/abc123/secret?pa=yes&route=07&ver=1",
            f"{PLATFORM}cu/07/{INVOKE.format(1)}",
            "attachments",
        ),
        "any other": ("https://hook/secret", "https://hook/secret", "incident"),
        "in capitals": ("HTTP://hook/secret", "http://hook/secret", "incident"),
    },
)
def test_which_url_is_posted_to_directly(client, url, address, key):
    receiver = open_url(url, "it")
    receiver.send(message())
    assert client.sent[:2] == ("POST", address)
    assert key in json.loads(client.sent[2])
    assert receiver.id == open_url(url, "renamed").id != open_url(url.replace("secret", "other"), "it").id
    assert "secret" not in repr(receiver.id) + repr(receiver.send)


@pytest.mark.slow
@table(
    "url, timeout_s",
    {
        "another service": (CHAT, 30),
        "with its own time-out": (f"{CHAT}?rto=2", 2),
        "a channel": ("slack://T0/B0/secret/#alerts", 30),
        "a channel as an option": (f"{SLACK}?to=alerts", 30),
        "a name": ("slack://sightline@T0/B0/secret", 30),
        "a bot": ("slack://xoxb-1/#alerts", 30),
        "a workflow of Slack": ("https://hooks.slack.com/triggers/T0/1/secret", 30),
        "a format": (f"{SLACK}?format=text", 30),
        "no check of the certificate": (f"{TEAMS}&Verify=no", 30),
        "a template": (f"workflows://host/abc123/secret?template={__file__}", 30),
    },
)
def test_which_url_stays_with_apprise(client, url, timeout_s):
    open_url(url, "it").send(message())
    assert (client.sent[1], client.service.socket_read_timeout) == ("Title", timeout_s)


@pytest.mark.usefixtures("client")
@pytest.mark.parametrize(
    "url", ["hook/xyzzy", "http://", "https://a/b xyzzy", "https://a/\x7fxyzzy", "https://%z/xyzzy"]
)
def test_an_invalid_url_is_refused_by_its_name(url):
    with pytest.raises(SightlineError) as raised:
        open_url(url, "URL 1")
    assert (raised.value.where, "xyzzy" in str(vars(raised.value))) == ("URL 1", False)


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
@pytest.mark.slow
def test_a_chat_gets_no_mentions_and_no_markup_within_its_limit(client, monkeypatch, form, body):
    url = "json://chat/secret"
    monkeypatch.setattr("apprise.plugins.custom_json.NotifyJSON.notify_format", form)
    assert open_url(url, "it").send(MENTIONS).outcome is SendResult.TAKEN
    assert client.sent == (body, "\uff20title", "failure", form)
    client.answer = False
    monkeypatch.setattr(type(client.service), "body_maxlen", 9)
    assert (open_url(url, "it").send(MENTIONS).outcome, client.sent[0]) == (SendResult.AWAY, f"{body[:8]}…")


@pytest.mark.slow
@pytest.mark.parametrize("cause", ["b", "b" * 9000], ids=["long error", "long summary"])
def test_markdown_has_whole_links_and_8000_characters_in_teams(client, cause):
    text = f"Impact: a\nCause: {cause}\nAction: c\n" + "x" * 9000
    sent = message(text=text, summary=Summary("a", cause, "c"), links=(Link("Commit", "http://git/a)b"),))
    open_url(f"{TEAMS}&wrap=no", "it").send(sent)
    assert (len(client.sent[0]), client.sent[0].endswith("…\n- [Commit](http://git/a%29b)")) == (8000, True)


def test_a_link_in_an_event_mentions_nobody(client):
    open_events(DATADOG).send(MENTIONS)
    assert "@" not in json.loads(client.sent[2])["data"]["attributes"]["message"]


@pytest.mark.parametrize(
    ("kind", "level"), [("opened", "error"), ("changed", "warn"), ("recovered", "ok"), ("closed", "ok")]
)
def test_an_event_has_the_level_of_its_kind_and_no_empty_tags(client, kind, level):
    open_events(DATADOG).send(message(kind=kind, env="", title="@title", text="@" * 5000))
    assert json.loads(client.sent[2])["data"]["attributes"] == {
        "category": "alert",
        "title": "\uff20title",
        "message": "\uff20" * 3999 + "…",
        "attributes": {"status": level},
        "aggregation_key": "abc",
        "tags": ["source:sightline", "incident:abc", f"kind:{kind}"],
    }


def test_an_event_is_tagged_with_its_environment_and_cause(client):
    open_events(DATADOG).send(message(cause=likely("Big Bank")))
    assert client.sent[:2] == ("POST", "http://127.0.0.1:22000/api/v2/events")
    assert {"env:prod", "cause:big_bank"} < set(json.loads(client.sent[2])["data"]["attributes"]["tags"])
