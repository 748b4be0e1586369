"""Answers the measurements of Argo Rollouts.

Its web provider takes any other answer than JSON with a status of 2xx for a success, so a verdict is always JSON, and
an error never has such a status.
"""

import math
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, replace
from http import HTTPStatus
from itertools import starmap
from typing import Protocol
from urllib.parse import parse_qsl

from sightline_core.errors import SightlineError
from sightline_core.health_server import JsonAnswer
from sightline_core.json_output import envelope
from sightline_slo.canary.model import HOUR_S, MINUTE_S, SIGNALS, Question, Report, Verdict
from sightline_slo.canary.steps import Steps
from sightline_slo.canary.verdict import make_undecided

VERDICT_PATH = "/verdict"
HEALTH_PATH = "/healthz"
OPTIONAL_ARGUMENTS = ("slos", "step", "ignore", "pass-on-timeout")
SINCE_S = 3 * HOUR_S
MEMORY_LIMIT = "1Gi"
MAX_LOOKS = 2
"""At once. A look at 2,000 routes with five statuses each takes a third of the `MEMORY_LIMIT`."""
_MAX_QUEUE_S = 40
"""Argo Rollouts waits a minute for an answer, and the look itself takes time too."""


class Look(Protocol):
    """Judges a question at a Unix time."""

    def __call__(self, question: Question, now: int, *, is_last: bool) -> Report:
        """Return the report."""


class Judge:
    """Answers the questions of Rollouts, each by the traffic of its own step.

    Args:
        look: judges a question at a Unix time.
        defaults: the question for what a request does not say. Its service, version and times are replaced.
        wait_s: how long the template asks.
        max_queue_s: how long a question waits for its turn.
    """

    def __init__(
        self, look: Look, defaults: Question, wait_s: int, log: Callable[[str], None], max_queue_s: float = _MAX_QUEUE_S
    ) -> None:
        self._look = look
        self._defaults = defaults
        # The first measurement is taken at once.
        self._last_look_s = (count_looks(wait_s) - 1) * MINUTE_S
        self._log = log
        self._steps = Steps()
        self._turns = threading.Semaphore(MAX_LOOKS)
        self._max_queue_s = max_queue_s

    def answer(self, path: str, now: int) -> HTTPStatus | JsonAnswer:
        """Answer a request at a Unix time."""
        route, _, query = path.partition("?")
        if route == HEALTH_PATH:
            return HTTPStatus.OK
        if route != VERDICT_PATH:
            return HTTPStatus.NOT_FOUND
        # A `+` is part of a version, such as 1.2.0+42: Argo Rollouts does not encode its arguments.
        pairs = parse_qsl(query.replace("+", "%2B"))
        if problem := _find_problem(pairs):
            self._log(f"error: {problem}")
            return JsonAnswer(HTTPStatus.BAD_REQUEST, {"error": problem})
        step = frozenset(pairs)
        first = self._steps.ask(step, now)
        deadline = first + self._last_look_s
        question = replace(self._read_question(dict(pairs), now), step_since=first, deadline=deadline)
        try:
            report = self._look_in_turn(question, now, is_last=now >= deadline)
        except SightlineError as error:
            message = "; ".join(filter(None, (error.message, error.why, error.help)))
            self._log(f"error: {message}")
            return JsonAnswer(HTTPStatus.BAD_GATEWAY, {"error": message})
        if report.verdict is not Verdict.TOO_LITTLE_DATA:
            self._steps.end(step)
        self._log(f"{report.verdict.words}: {report.summary}")
        return JsonAnswer(HTTPStatus.OK, envelope(asdict(report)))

    def _look_in_turn(self, question: Question, now: int, *, is_last: bool) -> Report:
        """A server that is too busy has too little data, because errors would abort a good release."""
        if not self._turns.acquire(timeout=self._max_queue_s):
            return make_undecided(question, "the server is busy with other Rollouts", (), is_final=False)
        try:
            return self._look(question, now, is_last=is_last)
        finally:
            self._turns.release()

    def _read_question(self, parameters: Mapping[str, str], now: int) -> Question:
        return replace(
            self._defaults,
            service=parameters["service"],
            version=parameters["version"],
            since=now - SINCE_S,
            slos=_split(parameters.get("slos", "")),
            ignored=(*self._defaults.ignored, *_split(parameters.get("ignore", ""))),
            pass_on_timeout=parameters.get("pass-on-timeout") == "true",
        )


def count_looks(wait_s: int) -> int:
    """Return the number of measurements that a template takes in some time."""
    return math.ceil(wait_s / MINUTE_S)


def find_invalid_value(name: str, value: str) -> str:
    """Return how to correct the value of an optional argument; empty if it is valid."""
    if name == "pass-on-timeout" and value not in {"", "true", "false"}:
        return "`pass-on-timeout` must be `true` or `false`"
    if name == "ignore" and not set(_split(value)) <= set(SIGNALS):
        return f"`ignore` may have {', '.join(SIGNALS)}, with commas between them"
    return ""


def _find_problem(pairs: Sequence[tuple[str, str]]) -> str:
    if sorted(name for name, _ in pairs if name not in OPTIONAL_ARGUMENTS) != ["service", "version"]:
        return f"use {VERDICT_PATH}?service=NAME&version=NEW"
    return next(filter(None, starmap(find_invalid_value, pairs)), "")


def _split(names: str) -> tuple[str, ...]:
    return tuple(filter(None, names.split(",")))
