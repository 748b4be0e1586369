"""Signs customers in and out with a signed cookie, and logs each attempt with Datadog's standard attributes."""

from __future__ import annotations

import hmac
import ipaddress
import threading
import time
from collections.abc import Callable, Mapping
from typing import Literal

from flask import Response, request

from sightline_storefront.passwords import check_password
from sightline_telemetry import get_logger

COOKIE = "shop_customer"
LIFETIME_S = 12 * 3600
AT_ONCE = 2
"""Checking a password takes long by design. More attempts are refused, so that they cannot take all threads."""
Outcome = Literal["success", "failure", "throttled"]
_log = get_logger(__name__)


class SignIn:
    """The sign-in to `accounts`. `proxies` is the number of proxies that add to `X-Forwarded-For`."""

    def __init__(
        self,
        accounts: Mapping[str, str],
        sign: Callable[[str], str],
        proxies: int = 0,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._accounts = accounts
        self._sign = sign
        self._proxies = proxies
        self._clock = clock
        self._slots = threading.Semaphore(AT_ONCE)

    @property
    def is_offered(self) -> bool:
        """Whether there is any account."""
        return bool(self._accounts)

    def attempt(self, name: str, password: str) -> Outcome:
        """Check a password, and log the attempt."""
        outcome: Outcome = "throttled"
        if self._slots.acquire(blocking=False):
            try:
                outcome = "success" if check_password(self._accounts, name, password) else "failure"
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
        """Set the cookie of a customer who has signed in."""
        value = self._make_cookie(name, str(int(self._clock()) + LIFETIME_S))
        # Some proxies append their own scheme to that of the browser.
        scheme = request.headers.get("X-Forwarded-Proto", "").partition(",")[0].strip().lower()
        secure = request.is_secure or (self._proxies > 0 and scheme == "https")
        response.set_cookie(COOKIE, value, httponly=True, samesite="Lax", secure=secure, max_age=LIFETIME_S)
        return response

    def forget(self, response: Response) -> Response:
        """Remove the cookie."""
        response.delete_cookie(COOKIE, httponly=True, samesite="Lax")
        return response

    def find_customer(self) -> str:
        """Return the name of the customer who is signed in; empty if there is none."""
        given = request.cookies.get(COOKIE, "")
        name, _, rest = given.partition("|")
        expires = rest.partition("|")[0]
        genuine = hmac.compare_digest(self._make_cookie(name, expires).encode(), given.encode())
        return name if genuine and name in self._accounts and self._clock() < int(expires) else ""

    def _make_cookie(self, name: str, expires: str) -> str:
        # With the hash in the signature, a new password ends all sessions, and the service's key alone forges none.
        signature = self._sign(f"customer:{name}:{expires}:{self._accounts.get(name, '')}")
        return f"{name}|{expires}|{signature}"

    def _find_address(self) -> str:
        # Each proxy appends its client. Anything before those entries was written by the client.
        forwarded = request.headers.get("X-Forwarded-For", "").split(",")
        try:
            if 0 < self._proxies <= len(forwarded):
                return str(ipaddress.ip_address(forwarded[-self._proxies].strip()))
        except ValueError:
            pass
        return request.remote_addr or ""
