"""Signed tokens that mark the traffic of synthetic journeys and load tests.

The header `x-sightline-traffic` has the token `<kind>.<expires>.<hmac hex>`: the expiry in Unix seconds and the
HMAC-SHA256 of `<kind>.<expires>`. Requests without a valid token count as customer traffic.
"""

import hashlib
import hmac
from typing import Literal, get_args

TrafficKind = Literal["customer", "synthetic", "load"]
KINDS: tuple[TrafficKind, ...] = get_args(TrafficKind)
HEADER = "x-sightline-traffic"
WSGI_KEY = "HTTP_X_SIGHTLINE_TRAFFIC"

_MAX_TOKEN = 128  # longer headers are refused before hashing


def create_token(kind: TrafficKind, key: str, expires: int) -> str:
    """Return a token for `kind` that is valid until the Unix time `expires`.

    Raises:
        ValueError: the key is empty.
    """
    if not key:
        raise ValueError("a traffic token needs a key")
    return f"{kind}.{expires}.{_sign(key, f'{kind}.{expires}')}"


def verify(token: str | None, key: str, now: float) -> TrafficKind:
    """Return the kind of traffic of a valid token; `customer` otherwise."""
    if not token or not key or len(token) > _MAX_TOKEN:
        return "customer"
    named, _, rest = token.partition(".")
    expires, _, signature = rest.partition(".")
    expected = _sign(key, f"{named}.{expires}")
    if not hmac.compare_digest(expected.encode(), signature.encode("utf-8", "replace")):
        return "customer"
    if not (expires.isascii() and expires.isdigit()) or now >= int(expires):
        return "customer"
    return next((kind for kind in KINDS if kind == named), "customer")


def _sign(key: str, text: str) -> str:
    return hmac.new(key.encode(), text.encode("utf-8", "replace"), hashlib.sha256).hexdigest()
