"""Secrets are found under any combination of encodings, and other text stays."""

import base64
import html
import json
import random
from urllib.parse import quote, quote_plus

import pytest

from sightline_synthetics.journeys.playwright_traces import Trace
from sightline_synthetics.secret_values import REDACTED, Redactor

SECRET = 'c0rrect "horse" & <b>ättery/+?>~😀'
ESCAPES = [
    quote,
    quote_plus,
    html.escape,
    lambda text: "".join(f"%{byte:02x}" for byte in text.encode()),
    lambda text: html.escape(text).replace("&#x27;", "&#039;").replace("ä", "&auml;").replace("/", "&#x2F;"),
    lambda text: json.dumps(text)[1:-1],
    lambda text: json.dumps(text, ensure_ascii=False)[1:-1].replace("/", "\\/").replace("&", "\\u0026"),
]
BASE64 = [
    lambda text: base64.b64encode(text.encode()).decode(),
    lambda text: base64.urlsafe_b64encode(text.encode()).decode().rstrip("="),
    lambda text: base64.encodebytes(text.encode()).decode(),
]
PIECES = [*"ab7n \"'&<>/+%\\=;#\nä€😀", "%41", "&amp;"]


def test_exactly_the_secret_is_replaced_under_escapes():
    rng, redactor = random.Random(1), Redactor([SECRET])
    for _ in range(100):
        parts = ['ä="', SECRET, '"&b']
        for escape in rng.choices(ESCAPES, k=rng.randint(1, 4)):
            parts = list(map(escape, parts))
        assert redactor.text("".join(parts)) == parts[0] + REDACTED + parts[2]


@pytest.mark.slow
def test_any_secret_is_found_in_any_combination():
    rng, other = random.Random(2), Redactor([SECRET])
    for _ in range(100):
        text = secret = "".join([*rng.choices(PIECES, k=2), "q9Zk", *rng.choices(PIECES, k=4)])
        for encode in rng.choices(ESCAPES + BASE64, k=3):
            text = encode(f'{"x" * rng.randrange(60)}="{text}"')
        assert REDACTED in Redactor([secret]).text(text), (secret, text)
        assert other.text(text) == text


@pytest.mark.parametrize("encode", BASE64, ids=["standard", "url", "mime"])
def test_base64_is_replaced_whole_in_each_alignment(encode):
    redactor = Redactor([SECRET])
    for before in range(40, 43):
        for path in ("", "/", "a/", "/a/"):
            token = path + encode(f"{'x' * before}{SECRET}.").rstrip("=\n")
            assert redactor.text(f"header.{token}.signature") == f"header.{REDACTED}.signature"


def test_sixteen_layers_of_escapes_are_removed():
    text = SECRET
    for _ in range(16):
        text = quote(text)
    assert Redactor([SECRET]).text(text) == REDACTED


def test_invalid_escapes_other_bytes_and_the_marker_stay():
    content = b"%ff%e0%80%80 &#99999999; &nothing; \\ud800 \xff [redacted] "
    assert Redactor(["dact", "a b\\ud800"]).data(content + b"%2564act") == content + REDACTED.encode()


def test_base64_is_found_in_the_parsed_query_of_a_trace():
    query = [{"name": "state", "value": BASE64[0]("ab>cd>ef>").replace("+", " ")}, {"name": "q", "value": "red mug"}]
    (event,) = Trace({"a": [{"queryString": query}]}, {}).redact(Redactor(["ab>cd>ef"])).events["a"]
    assert [pair["value"] for pair in event["queryString"]] == [REDACTED, "red mug"]
