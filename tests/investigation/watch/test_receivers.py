"""What each kind of receiver is sent, and what its answer means. The clients are stubs, so nothing is sent."""

import json
from base64 import b64encode
from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_datadog.intake import Answer, SendResult
from sightline_investigation.watch import receivers
from sightline_investigation.watch.model import Link
from tests.investigation.tables import table
from tests.investigation.watch.builders import likely, message

LINK = "http://console/?a=1&b=@2"
MENTIONS = message(title="@title", text="@all *a*\n<b>", links=(Link("Monitor", LINK),), cause=likely("@bank"))


class Client:
    """Stands for the HTTP client, the connection to Datadog, and Apprise with its one service."""

    host = "http://datadog"

    def __init__(self, answer=None, notify_format="text"):
        self.answer, self.notify_format = answer, notify_format

    def __getitem__(self, _position):
        return self

    def request(self, *arguments, **options):
        self.sent = *arguments, *options.values()
        if isinstance(self.answer, Exception):
            raise self.answer
        return self.answer

    notify = request


def respond(status, **headers):
    return SimpleNamespace(ok=status < 300, status=status, headers=headers)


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
def test_what_the_answer_of_a_plain_url_means(response, answer):
    assert receivers._post_json(Client(response), "http://hook/secret", message()) == answer


@table("login, expected", {"no login": ("", None), "a login": ("me:p%E2%82%ACss@", "me:p€ss")})
def test_a_plain_url_gets_json_without_mentions_and_its_login_as_a_header(login, expected):
    receivers._post_json(client := Client(respond(200)), f"http://{login}hook/secret", MENTIONS)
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
def test_a_chat_gets_no_mentions_and_no_markup_within_its_limit(form, body):
    chat = Client(answer=True, notify_format=form)
    assert receivers._notify(chat, 1000, MENTIONS).outcome is SendResult.TAKEN
    assert chat.sent == (body, "\uff20title", "failure", form)
    chat.answer = False
    assert (receivers._notify(chat, 9, MENTIONS).outcome, chat.sent[0]) == (SendResult.AWAY, f"{body[:8]}…")


@pytest.mark.parametrize(
    ("kind", "level"), [("opened", "error"), ("changed", "warning"), ("recovered", "success"), ("closed", "info")]
)
def test_an_event_has_the_level_of_its_kind_and_no_empty_tags(kind, level):
    receivers._post_event(client := Client(), message(kind=kind, env="", title="@title", text="@" * 5000))
    assert json.loads(client.sent[2]) == {
        "title": "\uff20title",
        "text": "\uff20" * 3999 + "…",
        "alert_type": level,
        "aggregation_key": "abc",
        "tags": ["source:sightline", "incident:abc", f"kind:{kind}"],
    }


def test_an_event_is_tagged_with_its_environment_and_cause():
    receivers._post_event(client := Client(), message(cause=likely("Big Bank")))
    assert client.sent[:2] == ("POST", "http://datadog/api/v1/events")
    assert {"env:prod", "cause:big_bank"} < set(json.loads(client.sent[2])["tags"])


@table(
    "url, is_usable",
    {
        "https": ("https://me:pass@hook/secret", True),
        "no host": ("http://", False),
        "a space": ("https://hook/a b", False),
        "a control character": ("https://hook/a\x7f", False),
        "a bad escape": ("https://a%zz/secret", False),
    },
)
def test_which_plain_url_is_usable(url, is_usable):
    assert receivers._is_usable(url) is is_usable
