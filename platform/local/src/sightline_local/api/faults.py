"""Fault injection for tests: `PUT /api/local/v1/faults` with `{"faults": [...], "latency": ...}`.

`PUT` replaces all rules, so an empty list removes them. `GET` shows the rules with their remaining counts. The first
rule that matches a request applies. A rule has these keys:

| key | meaning |
|---|---|
| `kind` | see below |
| `path` | the beginning of a path, or all of it as a pattern where it has a `*` (`/api/v1/*/validate`) |
| `method` | empty: any |
| `skip` | the number of requests to let pass first (0) |
| `times` | the number of requests to affect (1); `null`: unlimited |
| `probability` | the chance that a request is affected (1.0), reproducible by `seed` (0) |
| `seconds` | the wait of `slow`, the reset of `429`; fractions are kept (1.0) |

| kind | what the client sees | was it done? |
|---|---|---|
| `429` | 429, `X-RateLimit-Reset` in seconds from now, with its fraction | no |
| `429-epoch` | 429, `X-RateLimit-Reset` as the time of the reset, with its fraction where `seconds` has one | no |
| `502-before` | 502 | no |
| `502-after` | 502 | yes |
| `512` | Datadog's 512 of an overloaded server | no |
| `slow` | the answer, `seconds` late | yes |
| `cut` | a connection that ends within the answer | no |
| `cut-after` | the same | yes |

Rules apply to `/api/v1` and `/api/v2` only. Independently, `"latency": "recorded"` delays each response by Datadog's
median for its route; `null` turns that off.

The medians are of the `duration` of the recordings in DataDog/terraform-provider-datadog, `datadog/tests/cassettes`
(2026-08); recordings that say 0 ms are left out. Lists of dashboards, SLOs and tests are in none of them: they are
assumed to take as long as reading one such object.
"""

import fnmatch
import random
import re
from dataclasses import dataclass, field
from typing import Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields
from sightline_local.api.responses import ApiError, invalid_parameter, read_json, respond

KINDS = ("429", "429-epoch", "502-before", "502-after", "512", "slow", "cut", "cut-after")
CONTROL = "/api/local/v1/faults"
PROFILES = ("recorded",)
MAX_SLOW_S = 30.0
MAX_RULES = 100

_MEDIANS_MS = (
    ("GET", r"/api/v1/dashboard", 104),
    ("POST", r"/api/v1/dashboard", 170),
    ("PUT", r"/api/v1/dashboard/[^/]+", 219),
    ("DELETE", r"/api/v1/dashboard", 350),
    ("POST", r"/api/v1/monitor/validate", 103),
    ("POST", r"/api/v1/monitor/[^/]+/validate", 108),
    ("POST", r"/api/v1/monitor$", 253),
    ("GET", r"/api/v1/monitor$", 157),
    ("GET", r"/api/v1/monitor/", 153),
    ("PUT", r"/api/v1/monitor/", 417),
    ("DELETE", r"/api/v1/monitor/", 263),
    ("POST", r"/api/v1/slo/correction", 204),
    ("GET", r"/api/v1/slo/correction", 161),
    ("PATCH", r"/api/v1/slo/correction", 225),
    ("DELETE", r"/api/v1/slo/correction", 220),
    ("POST", r"/api/v1/slo", 215),
    ("GET", r"/api/v1/slo", 85),
    ("PUT", r"/api/v1/slo/", 243),
    ("DELETE", r"/api/v1/slo/", 295),
    ("POST", r"/api/v1/synthetics/tests/delete", 799),
    ("POST", r"/api/v1/synthetics/tests/browser", 786),
    ("PUT", r"/api/v1/synthetics/tests/browser", 786),
    ("GET", r"/api/v1/synthetics/tests/browser", 249),
    ("POST", r"/api/v1/synthetics/tests/mobile", 813),
    ("PUT", r"/api/v1/synthetics/tests/mobile", 720),
    ("GET", r"/api/v1/synthetics/tests/mobile", 234),
    ("POST", r"/api/v1/synthetics/tests/api", 575),
    ("PUT", r"/api/v1/synthetics/tests/api", 737),
    ("GET", r"/api/v1/synthetics/tests/api", 217),
    ("GET", r"/api/v1/synthetics/tests", 223),
    ("POST", r"/api/v2/synthetics/tests/network", 720),
    ("PUT", r"/api/v2/synthetics/tests/network", 1494),
    ("GET", r"/api/v2/synthetics/tests/network", 234),
    ("POST", r"/api/v1/downtime", 476),
    ("GET", r"/api/v1/downtime", 161),
    ("PUT", r"/api/v1/downtime", 195),
    ("DELETE", r"/api/v1/downtime", 300),
    ("POST", r"/api/v2/downtime", 346),
    ("GET", r"/api/v2/downtime", 105),
    ("DELETE", r"/api/v2/downtime", 186),
    ("POST", r"/api/v2/powerpacks", 249),
    ("GET", r"/api/v2/powerpacks$", 75),
    ("GET", r"/api/v2/powerpacks", 79),
    ("DELETE", r"/api/v2/powerpacks", 127),
    ("POST", r"/api/v2/monitor/notification_rule", 218),
    ("GET", r"/api/v2/monitor/notification_rule", 122),
    ("PATCH", r"/api/v2/monitor/notification_rule", 120),
    ("DELETE", r"/api/v2/monitor/notification_rule", 163),
    ("POST", r"/api/v2/deployment_gates/[^/]+/rules", 124),
    ("GET", r"/api/v2/deployment_gates/[^/]+/rules$", 122),
    ("GET", r"/api/v2/deployment_gates/[^/]+/rules", 259),
    ("PUT", r"/api/v2/deployment_gates/[^/]+/rules", 124),
    ("DELETE", r"/api/v2/deployment_gates/[^/]+/rules", 123),
    ("POST", r"/api/v2/deployment_gates", 115),
    ("GET", r"/api/v2/deployment_gates", 121),
    ("PUT", r"/api/v2/deployment_gates", 120),
    ("DELETE", r"/api/v2/deployment_gates", 130),
)
"""(method, beginning of the path, median in ms); the first match applies."""

_ROUTES = tuple((method, re.compile(path), ms / 1000) for method, path, ms in _MEDIANS_MS)


@dataclass(slots=True)
class Rule:
    """A fault rule, as the module describes it. `times` is None if unlimited."""

    kind: str
    method: str
    path: str
    times: int | None
    skip: int
    seconds: float
    probability: float
    seed: int
    generator: random.Random = field(repr=False)

    def consume(self, method: str, path: str) -> bool:
        """Return whether the rule applies to a request, and update its counts."""
        if self.times == 0 or self.method not in ("", method) or not self._matches_path(path):
            return False
        if self.skip:
            self.skip -= 1
            return False
        if self.generator.random() >= self.probability:
            return False
        if self.times is not None:
            self.times -= 1
        return True

    def _matches_path(self, path: str) -> bool:
        return fnmatch.fnmatchcase(path, self.path) if "*" in self.path else path.startswith(self.path)

    def describe(self) -> dict[str, Any]:
        """Return the rule in the form of the API, with its remaining counts."""
        return {name: getattr(self, name) for name in self.__slots__ if name != "generator"}


@dataclass(slots=True)
class Faults:
    """The active faults. They are kept in memory, so a restart removes them."""

    rules: list[Rule] = field(default_factory=list)
    latency: str | None = None

    def routes(self) -> list[Route]:
        """Return the routes that set and show the faults."""
        return [
            Route(CONTROL, self._set, methods=["PUT"]),
            Route(CONTROL, self._show, methods=["GET"]),
        ]

    async def _set(self, request: Request) -> Response:
        """Replace the faults; an empty list ends them all."""
        body = await read_json(request)
        given = fields.items(body, "faults", dict)
        if len(given) > MAX_RULES:
            raise ApiError(400, f"more than {MAX_RULES} faults")
        latency = None if body.get("latency") is None else fields.one_of(body, "latency", PROFILES)
        self.rules, self.latency = [_read_rule(rule) for rule in given], latency
        return respond(self._describe())

    async def _show(self, _request: Request) -> Response:
        return respond(self._describe())

    def _describe(self) -> dict[str, Any]:
        return {"faults": [rule.describe() for rule in self.rules], "latency": self.latency}

    def hit(self, method: str, path: str) -> Rule | None:
        """Return the first rule that applies to a request, and count the request."""
        if not re.match(r"/api/v[12]/", path):
            return None
        return next((rule for rule in self.rules if rule.consume(method, path)), None)

    def delay_s(self, method: str, path: str) -> float:
        """Return the delay that the latency profile adds, in seconds."""
        return recorded_s(method, path) if self.latency else 0.0


def _read_rule(given: dict[str, Any]) -> Rule:
    kind = fields.one_of(given, "kind", KINDS)
    skip, seed = (fields.epoch(given.get(key, 0), key) for key in ("skip", "seed"))
    times = None if given.get("times", 1) is None else fields.epoch(given.get("times", 1), "times")
    method = fields.free_text(given, "method") or ""
    return Rule(
        kind,
        method.upper(),
        str(fields.text(given, "path")),
        times,
        skip,
        _read_bounded(given, "seconds", MAX_SLOW_S),
        _read_bounded(given, "probability", 1.0),
        seed,
        random.Random(seed),  # noqa: S311 - must be reproducible
    )


def _read_bounded(given: dict[str, Any], key: str, maximum: float) -> float:
    value = fields.number(given.get(key, 1.0), key)
    if not 0 <= value <= maximum:
        raise invalid_parameter(key, f"expected 0 to {maximum:g}")
    return value


def recorded_s(method: str, path: str) -> float:
    """Return Datadog's median in seconds; 0 where none is recorded."""
    return next((seconds for known, route, seconds in _ROUTES if known == method and route.match(path)), 0.0)
