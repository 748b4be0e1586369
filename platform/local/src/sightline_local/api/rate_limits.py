"""ASGI middleware that adds Datadog's rate-limit headers, and injects faults."""

import asyncio
import re
from collections import Counter
from collections.abc import Callable
from typing import TYPE_CHECKING

from starlette.types import ASGIApp, Message, Receive, Scope, Send

from sightline_local.api.responses import dumps, respond

if TYPE_CHECKING:
    from sightline_local.api.faults import Faults, Rule

_LIMITED = re.compile(
    r"/api/v[12]/(slo|monitor|dashboard|synthetics|downtime|powerpacks|deployment_gates|deployments|query|dora"
    r"|spans/events|spans/analytics|logs/events|logs/analytics|events/search)\b"
)
_PERIOD_S = 60
_LIMIT = 600_000
"""More than the backend can answer in a period: clients wait when the headers say that no request is left."""
_DOCUMENTED = {"spans/events": (300, 3600), "spans/analytics": (300, 3600)}
"""Requests and seconds. These limits are so low that a client has to be written for them."""


class RateLimits:
    """ASGI middleware. Only the limits for spans are low enough to be reached."""

    def __init__(self, app: ASGIApp, faults: Faults, clock: Callable[[], float]) -> None:
        self._app = app
        self._faults = faults
        self._clock = clock
        self._spent: Counter[str] = Counter()
        self._resets: dict[str, int] = {}

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Apply the rate limit and any matching fault, or pass the request on."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        method, path = scope["method"], scope["path"]
        match = _LIMITED.match(path)
        headers = self._count_request(match[1]) if match else {}
        if match and self._spent[match[1]] > int(headers["x-ratelimit-limit"]):
            await respond({"errors": ["Too Many Requests"]}, 429)(scope, receive, _add_headers(send, headers))
            return
        rule = self._faults.hit(method, path)
        delay_s = self._faults.delay_s(method, path) + (rule.seconds if rule and rule.kind == "slow" else 0)
        if delay_s:
            await asyncio.sleep(delay_s)
        if rule is None or rule.kind == "slow":
            await self._app(scope, receive, _add_headers(send, headers) if headers else send)
            return
        if rule.kind.endswith("-after"):
            await self._app(scope, receive, _discard)
        if rule.kind.startswith("cut"):
            await _send_truncated(send)
        else:
            await _send_error(send, rule, headers, self._clock())

    def _count_request(self, resource: str) -> dict[str, str]:
        """Count a request, and return Datadog's headers."""
        now = int(self._clock())
        limit, period_s = _DOCUMENTED.get(resource, (_LIMIT, _PERIOD_S))
        reset = (now // period_s + 1) * period_s
        if self._resets.get(resource) != reset:
            self._resets[resource], self._spent[resource] = reset, 0
        self._spent[resource] += 1
        return {
            "x-ratelimit-limit": str(limit),
            "x-ratelimit-period": str(period_s),
            "x-ratelimit-remaining": str(max(limit - self._spent[resource], 0)),
            "x-ratelimit-reset": str(reset - now),
            "x-ratelimit-name": resource,
        }


def _add_headers(send: Send, headers: dict[str, str]) -> Send:
    async def wrapped(message: Message) -> None:
        if message["type"] == "http.response.start":
            message = {**message, "headers": [*message["headers"], *_encode_headers(headers)]}
        await send(message)

    return wrapped


async def _discard(_message: Message) -> None:
    """Drop the response to a request that was processed."""


async def _send_truncated(send: Send) -> None:
    """Send less than `content-length`, which makes the server close the connection."""
    start = {"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"1000")]}
    await send(start)
    await send({"type": "http.response.body", "body": b'{"', "more_body": True})


async def _send_error(send: Send, rule: Rule, headers: dict[str, str], now: float) -> None:
    status = int(rule.kind.partition("-")[0])
    errors = {429: "Too Many Requests", 502: "Bad Gateway", 512: "Server overloaded"}
    body = dumps({"errors": [errors[status]]})
    if status == 429:
        headers = {**headers, "x-ratelimit-remaining": "0", "x-ratelimit-reset": _format_reset(rule, now)}
    kept = {**headers, "content-type": "application/json", "content-length": str(len(body))}
    await send({"type": "http.response.start", "status": status, "headers": _encode_headers(kept)})
    await send({"type": "http.response.body", "body": body})


def _format_reset(rule: Rule, now: float) -> str:
    if rule.kind != "429-epoch":
        return f"{rule.seconds:g}"
    return f"{now + rule.seconds:.3f}" if rule.seconds % 1 else str(int(now + rule.seconds) + 1)


def _encode_headers(headers: dict[str, str]) -> list[tuple[bytes, bytes]]:
    return [(name.encode(), value.encode()) for name, value in headers.items()]
