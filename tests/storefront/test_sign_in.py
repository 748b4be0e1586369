"""Signing in and out, and the log of the attempts."""

import json
import threading
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from flask import Flask
from werkzeug.security import check_password_hash, generate_password_hash

from sightline_core.errors import SightlineError
from sightline_storefront.app import create
from sightline_storefront.sign_in import COOKIE, LIFETIME_S, MAX_CONCURRENT_ATTEMPTS, SignIn, load_accounts
from tests.storefront.conftest import HASH, PASSWORD, Browser, Front
from tests.support.service import running
from tests.support.waiting import DEADLINE_S

OTHER_HASH = generate_password_hash("another", "pbkdf2:sha256:10")


@pytest.fixture
def store(front, tmp_path, monkeypatch):
    """A storefront with two accounts, behind one proxy."""
    monkeypatch.setenv("SIGHTLINE_ACCOUNTS", f"user-17:{HASH}\nuser-18:{OTHER_HASH}")
    monkeypatch.setenv("SIGHTLINE_PROXIES", "1")
    with running("storefront", create, tmp_path, peers=front.service.settings.peers) as service:
        yield Front(service)


def sign_in(store, name, password, **environ):
    browser = Browser(store)
    browser.client.environ_base.update(environ)
    browser.get("/account")
    return browser, browser.send("/account/sign-in", name=name, password=password)


def test_a_customer_signs_in_and_out(store):
    """The page names the customer until they sign out, and scripts cannot read the cookie."""
    browser, answer = sign_in(store, " User-17 ", PASSWORD, HTTP_X_FORWARDED_PROTO="https")
    assert "signed in as <strong>user-17" in answer.text
    assert all(word in answer.history[0].headers["Set-Cookie"] for word in ("HttpOnly", "Secure", "SameSite=Lax"))
    assert "signed in as" not in browser.send("/account/sign-out").text
    assert browser.client.get_cookie(COOKIE) is None


def test_a_sign_out_that_cannot_end_the_session_says_so(front, store):
    """The cookie stays, so that the customer can try again."""
    browser, _ = sign_in(store, "user-17", PASSWORD)
    front.behind.answer = lambda _: (503, {"type": "/problems/unavailable", "title": "Unavailable", "status": 503})
    assert browser.send("/account/sign-out").status_code == 503
    assert browser.client.get_cookie(COOKIE) is not None


def test_an_unknown_name_cannot_be_told_from_a_wrong_password(store, monkeypatch):
    """Both get the same page after one check of a hash, also if the password is another account's."""
    checked = []
    monkeypatch.setattr(
        "sightline_storefront.sign_in.check_password_hash",
        lambda *given: checked.append(given) or check_password_hash(*given),
    )
    browser, known = sign_in(store, "user-18", PASSWORD)
    unknown = browser.send("/account/sign-in", name="user-99", password=PASSWORD)
    assert (known.status_code, unknown.status_code, len(checked)) == (403, 403, 2)
    assert known.text.replace("user-18", "user-99") == unknown.text
    assert browser.client.get_cookie(COOKIE) is None


def test_the_forms_need_their_token(store):
    """Another site can sign nobody in or out."""
    for path in ("/account/sign-in", "/account/sign-out"):
        answer = store.service.client.post(path, data={"name": "user-17", "password": PASSWORD})
        assert answer.json["type"].endswith("foreign-form")


def test_there_is_no_default_account(browser):
    """Without the setting, neither the form nor its route exists."""
    assert "Sign in" not in browser.get("/account").text
    assert browser.send("/account/sign-in", name="admin", password=PASSWORD).status_code == 404


def test_only_a_genuine_and_fresh_cookie_counts():
    """A cookie ends with its time and with its password, and cannot be changed."""
    app = Flask(__name__)
    names = {}
    owners = SimpleNamespace(claim=names.setdefault, find=names.get)

    def find(cookie, hashed=HASH, now=0):
        with app.test_request_context(headers={"Cookie": f"{COOKIE}={cookie}"}):
            return SignIn({"user-17": hashed, "user-18": hashed}, sign, owners, clock=lambda: now).find_customer()

    def sign(text):
        return text.encode().hex()

    with app.test_request_context():
        answer = SignIn({"user-17": HASH}, sign, owners, clock=lambda: 0).remember(app.response_class(), "user-17")
    cookie = answer.headers["Set-Cookie"].partition(";")[0].partition("=")[2]
    assert find(cookie, now=LIFETIME_S - 1) == "user-17"
    assert find(cookie, now=LIFETIME_S) is None
    assert find(cookie, OTHER_HASH) is None
    for changed in (cookie.replace("user-17", "user-18"), cookie.replace("|", "|9", 1), "user-17", "||", "é|x|"):
        assert find(changed) is None


def test_attempts_cannot_take_all_threads(store, monkeypatch):
    """While passwords are being checked, another attempt is refused at once; afterwards it works."""
    entered, go_on = threading.Semaphore(0), threading.Event()
    monkeypatch.setattr(
        "sightline_storefront.sign_in.check_password_hash",
        lambda *given: entered.release() or (go_on.wait(DEADLINE_S) and check_password_hash(*given)),
    )
    with ThreadPoolExecutor() as pool:
        for _ in range(MAX_CONCURRENT_ATTEMPTS):
            pool.submit(sign_in, store, "user-17", "wrong")
            assert entered.acquire(timeout=DEADLINE_S)
        refused = sign_in(store, "user-17", PASSWORD)[1]
        go_on.set()
    assert refused.status_code == 429
    assert sign_in(store, "user-17", PASSWORD)[1].status_code == 200


def test_the_log_gives_the_events_of_the_attempts(store, tmp_path):
    """After scrubbing, the log has account, outcome and address, and no password, whichever field it was typed into."""
    pytest.importorskip("msgspec", reason="the extra `secops` is not in this environment")
    from sightline_secops.events.stream import EventStream

    sign_in(store, "user-17", "first wrong guess", HTTP_X_FORWARDED_FOR="192.0.2.1, 203.0.113.7")
    sign_in(store, PASSWORD, "", HTTP_X_FORWARDED_FOR="2001:db8::7")
    sign_in(store, "user-17", PASSWORD, HTTP_X_FORWARDED_FOR="not an address", HTTP_USER_AGENT="Firefox")
    stream = EventStream([str(tmp_path / "storefront.jsonl")])
    events = [event for batch in stream.read() for event in batch]
    assert [(each.actor, each.outcome, each.address) for each in events] == [
        ("user-17", "denied", "203.0.113.7"),
        ("anonymous:2001:db8::7", "denied", "2001:db8::7"),
        ("user-17", "ok", "127.0.0.1"),
    ]
    assert (events[2].action, events[2].place, events[2].agent) == ("sign-in", "storefront", "Firefox")
    assert stream.counts.broken == 0
    logged = json.dumps(store.service.lines(), ensure_ascii=False)
    assert not any(secret in logged for secret in (PASSWORD, "first wrong guess", HASH))


def test_the_forwarded_address_counts_only_behind_a_proxy():
    """By default, a client cannot choose the address in the log."""
    sent = {"headers": {"X-Forwarded-For": "192.0.2.1"}, "environ_base": {"REMOTE_ADDR": "203.0.113.7"}}
    with Flask(__name__).test_request_context(**sent):
        assert SignIn({}, str, None)._find_address() == "203.0.113.7"


@pytest.mark.parametrize(
    ("entry", "why"),
    [
        ("user-18:plain-password", "not NAME:HASH"),
        (f"someone@example.com:{HASH}", "not NAME:HASH"),
        (f"user-17:{HASH}", "same name"),
        (f"user-4242424242424242:{HASH}", "card number"),
        (f"user-18:{HASH.replace(':10$', ':20$')}", "iterations"),
    ],
)
def test_an_invalid_account_is_named_by_its_number(entry, why):
    """The error does not repeat the entry."""
    with pytest.raises(SightlineError) as caught:
        load_accounts({"SIGHTLINE_ACCOUNTS": f"user-17:{HASH} {entry}"})
    assert why in caught.value.why
    assert caught.value.where == "entry 2 of SIGHTLINE_ACCOUNTS"
    assert entry.partition(":")[2] not in caught.value.frame()


@pytest.mark.parametrize(("schemes", "is_secure"), [("https, http", True), ("http", False)])
def test_the_cookie_is_secure_if_the_browser_used_https(store, schemes, is_secure):
    """Also if a second proxy was reached without TLS."""
    answer = sign_in(store, "user-17", PASSWORD, HTTP_X_FORWARDED_PROTO=schemes)[1]
    assert ("Secure" in answer.history[0].headers["Set-Cookie"]) == is_secure
