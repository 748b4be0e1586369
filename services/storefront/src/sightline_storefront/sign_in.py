"""Signs customers in and out, and logs each attempt with Datadog's standard attributes.

A session is a signed cookie, which counts only while the cart service has its record.
Names and password hashes come from `SIGHTLINE_ACCOUNTS`. There are no accounts by default.
"""

import hmac
import ipaddress
import re
import secrets
import threading
import time
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Literal

from flask import Response, request
from werkzeug.security import check_password_hash

from sightline_core.errors import SightlineError
from sightline_telemetry import get_logger, scrub
from sightline_telemetry.secret_variables import read_secret

if TYPE_CHECKING:
    from sightline_storefront.service_client import Owners

COOKIE = "shop_customer"
LIFETIME_S = 12 * 3600
MAX_CONCURRENT_ATTEMPTS = 2
"""Checking a password takes long by design. More attempts are refused, so that they cannot take all threads."""
SignInResult = Literal["success", "failure", "throttled"]
_log = get_logger(__name__)

VARIABLE = "SIGHTLINE_ACCOUNTS"
# Not scrypt: it takes 32 MB for each attempt, which would be a large part of the service's memory.
_ENTRY = re.compile(r"([a-z][a-z0-9._-]{0,63}):((pbkdf2:sha256:[1-9][0-9]{0,6})\$\w{8,64}\$[0-9a-f]{64})")


class SignIn:
    """The sign-in to `accounts`. `proxies` is the number of proxies that add to `X-Forwarded-For`."""

    def __init__(
        self,
        accounts: Mapping[str, str],
        sign: Callable[[str], str],
        owners: Owners,
        proxies: int = 0,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._accounts = accounts
        self._sign = sign
        self._owners = owners
        self._proxies = proxies
        self._clock = clock
        self._slots = threading.Semaphore(MAX_CONCURRENT_ATTEMPTS)

    @property
    def is_offered(self) -> bool:
        """Whether there is any account."""
        return bool(self._accounts)

    def attempt(self, name: str, password: str) -> SignInResult:
        """Check a password, and log the attempt."""
        outcome: SignInResult = "throttled"
        if self._slots.acquire(blocking=False):
            try:
                outcome = "success" if _check_password(self._accounts, name, password) else "failure"
            finally:
                self._slots.release()
        # People type passwords into the wrong field, so an unknown name is logged as a pseudonym.
        pseudonym = f"unknown-{self._sign(f'name:{name}')[:10]}"
        exists = name in self._accounts
        fields = {
            "evt.category": "authentication",
            "evt.name": "sign-in",
            "evt.outcome": outcome,
            "usr.id": name if exists else pseudonym,
            "usr.exists": exists,
            "network.client.ip": self._find_address(),
            "http.useragent": request.user_agent.string[:256],
        }
        _log.info("customer tried to sign in", **fields)
        return outcome

    def remember(self, response: Response, name: str) -> Response:
        """Start the session of a customer who has signed in, in place of the browser's earlier one."""
        self._end_session()
        value = self._make_cookie(name, str(int(self._clock()) + LIFETIME_S), secrets.token_hex(16))
        self._owners.claim(self._derive_session_id(value), name)
        # Some proxies append their own scheme to that of the browser.
        scheme = request.headers.get("X-Forwarded-Proto", "").partition(",")[0].strip().lower()
        secure = request.is_secure or (self._proxies > 0 and scheme == "https")
        response.set_cookie(COOKIE, value, httponly=True, samesite="Lax", secure=secure, max_age=LIFETIME_S)
        return response

    def forget(self, response: Response) -> Response:
        """End the session, also for copies of its cookie, and remove the cookie."""
        self._end_session()
        response.delete_cookie(COOKIE, httponly=True, samesite="Lax")
        return response

    def find_customer(self) -> str | None:
        """Return the name of the customer who is signed in; None if there is none."""
        given = request.cookies.get(COOKIE, "")
        name, _, rest = given.partition("|")
        expires, _, rest = rest.partition("|")
        nonce = rest.partition("|")[0]
        genuine = hmac.compare_digest(self._make_cookie(name, expires, nonce).encode(), given.encode())
        if not genuine or name not in self._accounts or self._clock() >= int(expires):
            return None
        return self._owners.find(self._derive_session_id(given))

    def _end_session(self) -> None:
        if COOKIE in request.cookies:
            self._owners.release(self._derive_session_id(request.cookies[COOKIE]))

    def _derive_session_id(self, cookie: str) -> str:
        # Not the cookie itself, because the ID is part of a URL, which logs and traces show.
        return self._sign(f"session:{cookie}")

    def _make_cookie(self, name: str, expires: str, nonce: str) -> str:
        # With the hash in the signature, a new password ends all sessions, and the service's key alone forges none.
        signature = self._sign(f"customer:{name}:{expires}:{nonce}:{self._accounts.get(name, '')}")
        return f"{name}|{expires}|{nonce}|{signature}"

    def _find_address(self) -> str:
        # Each proxy appends its client. Anything before those entries was written by the client.
        forwarded = request.headers.get("X-Forwarded-For", "").split(",")
        try:
            if 0 < self._proxies <= len(forwarded):
                return str(ipaddress.ip_address(forwarded[-self._proxies].strip()))
        except ValueError:
            pass
        return request.remote_addr or ""


def load_accounts(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the password hash of each account.

    Raises:
        SightlineError: an entry is invalid, or the file cannot be read.
    """
    accounts: dict[str, str] = {}
    methods = set()
    for number, entry in enumerate(read_secret(environ, VARIABLE).split(), 1):
        match = _ENTRY.fullmatch(entry)
        if match is None:
            raise _refuse(number, "it is not NAME:HASH, with a name in lower case and a hash of pbkdf2:sha256")
        name, hashed, method = match.groups()
        methods.add(method)
        if name in accounts:
            raise _refuse(number, "an earlier entry has the same name")
        if scrub.text(name) != name:
            raise _refuse(number, "the name looks like a secret or a card number, so the log would not show it")
        if len(methods) > 1:
            raise _refuse(number, "its number of iterations differs, so the time of an answer would reveal the account")
        accounts[name] = hashed
    return accounts


def _check_password(accounts: Mapping[str, str], name: str, password: str) -> bool:
    """Return whether an account has this password. An unknown name takes the same work; `accounts` is not empty."""
    matches = check_password_hash(accounts.get(name) or next(iter(accounts.values())), password)
    return matches and name in accounts


def _refuse(number: int, why: str) -> SightlineError:
    return SightlineError(
        "invalid account",
        where=f"entry {number} of {VARIABLE}",
        why=why,
        help="make each entry as the storefront's README shows, and separate them with spaces or line breaks",
    )
