"""Journeys, and what their code can use."""

import inspect
import math
from annotationlib import Format
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol

from sightline_core.durations import parse_seconds
from sightline_core.http_client import is_http_url
from sightline_synthetics import check_model
from sightline_synthetics.check_model import Check
from sightline_synthetics.results import Cause, RunResult, StepResult, Verdict

if TYPE_CHECKING:
    from playwright.sync_api import BrowserContext, Page

__all__ = ["Cause", "Journey", "RunResult", "StepResult", "Verdict", "Visit", "journey"]

FIXTURES = ("visit", "page", "context", "base_url")
"""The parameters of a function with `@journey`; all but `visit` mean what they do in pytest-playwright."""
UNSUPPORTED_FIXTURES = ("browser", "playwright")
MAX_BUDGET_S = 3600
FAIL_ON = ("exception", "5xx")


class Visit(Protocol):
    """The argument of a journey: the page, the target, and its steps."""

    @property
    def page(self) -> Page:
        """A new browser page, without cookies unless the journey has a login."""
        ...

    @property
    def context(self) -> BrowserContext:
        """The browser context of the page."""
        ...

    def url(self, path: str) -> str:
        """Return the URL of `path` at the target."""
        ...

    def step(self, name: str, *, budget_s: float | None = None) -> AbstractContextManager[None]:
        """Run the block as a named step, which is timed and traced, and reported if it fails.

        With `budget_s`, the step fails if it takes longer, and its actions and `expect` may wait that long.
        """
        ...

    def secret(self, name: str) -> str:
        """Return a secret, which is redacted in results and evidence.

        It is the variable `name`, or the content of the file `$<name>_FILE` or `$SIGHTLINE_SECRETS_DIR/<name>`.
        """
        ...

    def allow_status(self, *statuses: int) -> None:
        """Declare that these HTTP statuses are expected from here on, and are no error answers."""
        ...


@dataclass(frozen=True, slots=True)
class Suite:
    """A directory of pytest tests. Each collection is a new `revision`, which gets new workers."""

    directory: Path
    revision: str


@dataclass(frozen=True, slots=True)
class SuiteTest:
    """A test of a suite. `fixtures` names those of the suite itself that it uses."""

    suite: Suite
    node_id: str
    fixtures: tuple[str, ...] = ()

    def __call__(self, *_: object) -> None:
        """Refuse to run without fixtures."""
        raise TypeError(f"only pytest can run {self.node_id}")


@dataclass(frozen=True, slots=True, kw_only=True)
class Journey(Check):
    """A journey: a check whose `steps` use a browser. See `journey` for the fields."""

    steps: Callable[..., object]
    device: str = ""
    origins: tuple[str, ...] = ()
    login: Callable[..., object] | None = None
    login_kept_s: int = 3600
    ca_file: Path | None = None
    client_certificate: tuple[Path, Path] | None = None
    context: Mapping[str, Any] = field(default_factory=dict)
    retry: bool = True
    block: tuple[str, ...] = ()
    fail_on: tuple[str, ...] = ()
    file: Path | None = None
    """The file in which it was found."""

    @property
    def test(self) -> SuiteTest | None:
        """The pytest test that it is; None for a function with `@journey`."""
        return self.steps if isinstance(self.steps, SuiteTest) else None


def journey(
    name: str,
    *,
    budget_s: float = 30.0,
    every: str = "1m",
    target: str = "",
    tags: Sequence[str] = (),
    locations: Sequence[str] = (),
    owner: str = "",
    runbook: str = "",
    device: str = "",
    origins: Sequence[str] = (),
    login: Callable[..., object] | None = None,
    login_kept: str = "1h",
    ca_file: str | Path | None = None,
    client_certificate: tuple[str | Path, str | Path] | None = None,
    context: Mapping[str, Any] | None = None,
    retry: bool = True,
    block: Sequence[str] = (),
    fail_on: Sequence[str] = (),
) -> Callable[[Callable[..., object]], Journey]:
    """Declare the decorated function as a journey; the first line of its docstring is its summary.

    Args:
        name: the name in commands, metrics and alerts.
        budget_s: the time that a try may take.
        every: the interval of its schedule, from `10s` to `1d`.
        target: the URL of the site, unless the command names one.
        tags: select journeys and maintenance windows, and tag monitors.
        locations: where it is scheduled. Default: everywhere.
        owner: the team, or the handle to notify, such as `@slack-web`.
        runbook: a URL for the alert.
        device: one of Playwright's devices, such as `Pixel 7`.
        origins: other origins of the site, such as its API. They get the trace context, and their errors count.
        login: a function that logs in, with the parameters of a journey. Its cookies and storage are kept.
        login_kept: for how long.
        ca_file: the certificates (PEM) of a private CA. Paths are relative to the journey's file.
        client_certificate: the files of a certificate and of its key (PEM).
        context: more options of Playwright's `new_context`, such as `locale`.
        retry: whether a failure without an error answer gets a second try.
        block: URLs that the browser does not request; `*` is any text.
        fail_on: what else fails it: `exception` (an uncaught one of a page), `5xx` (of the site's calls and scripts).

    Raises:
        ValueError: an argument is invalid.
        TypeError: the function cannot be called as a journey.
    """
    if not isinstance(name, str) or not check_model.NAME.fullmatch(name):  # type: ignore[redundant-expr,unused-ignore]
        raise ValueError(f'invalid name of a journey: {name!r}; write `@journey("name")`, and {check_model.NAME_HELP}')
    check_budget(budget_s)
    every_s = _read_interval("every", every)
    login_kept_s = _read_interval("login_kept", login_kept)
    for option, urls in (("target", [target]), ("runbook", [runbook]), ("origins", _list("origins", origins))):
        if invalid := [url for url in urls if url and not is_http_url(url)]:
            raise ValueError(f"invalid URL in `{option}`: {invalid[0]!r}; use http:// or https://")
    if invalid := [tag for tag in _list("tags", tags) if not check_model.TAG.fullmatch(tag)]:
        raise ValueError(f"invalid tag {invalid[0]!r}; {check_model.TAG_HELP}")
    if invalid := [place for place in _list("locations", locations) if not check_model.NAME.fullmatch(place)]:
        raise ValueError(f"invalid location {invalid[0]!r}; {check_model.NAME_HELP}")
    if client_certificate is not None and len(_list("client_certificate", client_certificate)) != 2:
        raise ValueError('invalid `client_certificate`; use two files: ("client.pem", "client.key")')
    _check_rules(retry, block, fail_on)
    if login is not None:
        list_fixtures(login)

    def declare(steps: Callable[..., object]) -> Journey:
        list_fixtures(steps)
        return Journey(
            name=name,
            summary=(steps.__doc__ or "").strip().partition("\n")[0],
            steps=steps,
            budget_s=budget_s,
            every_s=every_s,
            target=target,
            tags=tuple(tags),
            locations=tuple(locations),
            owner=owner,
            runbook=runbook,
            device=device,
            origins=tuple(origins),
            login=login,
            login_kept_s=login_kept_s,
            ca_file=Path(ca_file) if ca_file else None,
            client_certificate=client_certificate and (Path(client_certificate[0]), Path(client_certificate[1])),
            context=dict(context or {}),
            retry=retry,
            block=tuple(block),
            fail_on=tuple(fail_on),
        )

    return declare


def read_parameters(function: Callable[..., object]) -> Mapping[str, inspect.Parameter]:
    """Return the parameters of a user's function, whose annotations may name types that it never imports."""
    return inspect.signature(function, annotation_format=Format.STRING).parameters


def list_fixtures(function: Callable[..., object]) -> list[str]:
    """Return what a function gets for its parameters, in their order. A single one of any other name is the visit.

    Raises:
        TypeError: the function is asynchronous or a generator, or has a parameter that cannot be given.
    """
    name = getattr(function, "__name__", repr(function))
    if inspect.iscoroutinefunction(function) or inspect.isgeneratorfunction(function):
        raise TypeError(f"`{name}` is async or has `yield`; write a plain function with `playwright.sync_api`")
    required = [
        parameter.name
        for parameter in read_parameters(function).values()
        if parameter.default is parameter.empty and parameter.kind is not parameter.VAR_KEYWORD
    ]
    if len(required) == 1 and required[0] not in {*FIXTURES, *UNSUPPORTED_FIXTURES}:
        return ["visit"]
    if unknown := [parameter for parameter in required if parameter not in FIXTURES]:
        fix = f"available: {', '.join(FIXTURES)}; for other fixtures, write a test with `@pytest.mark.journey`"
        raise TypeError(f"unknown parameter `{unknown[0]}` of `{name}`; {fix}")
    return required


def check_budget(budget_s: object) -> None:
    """Raise ValueError unless it is a valid number of seconds."""
    if not isinstance(budget_s, int | float) or math.isnan(budget_s) or not 0 < budget_s <= MAX_BUDGET_S:
        raise ValueError(f"invalid `budget_s`: {budget_s!r}; use a number of seconds, at most {MAX_BUDGET_S}")


def _check_rules(retry: object, block: Sequence[str], fail_on: Sequence[str]) -> None:
    if invalid := [event for event in _list("fail_on", fail_on) if event not in FAIL_ON]:
        raise ValueError(f"invalid value in `fail_on`: {invalid[0]!r}; available: {', '.join(FAIL_ON)}")
    if invalid := [url for url in _list("block", block) if not url.startswith(("*", "http://", "https://"))]:
        raise ValueError(f'invalid pattern in `block`: {invalid[0]!r}; match whole URLs, as "*://ads.example.com/*"')
    if retry not in (True, False):
        raise ValueError(f"invalid `retry`: {retry!r}; use True or False")


def _read_interval(option: str, text: object) -> int:
    seconds = parse_seconds(text) if isinstance(text, str) else None
    if seconds is None or not check_model.MIN_INTERVAL_S <= seconds <= check_model.MAX_INTERVAL_S:
        raise ValueError(f'invalid `{option}`: {text!r}; use a duration from "10s" to "1d", such as "5m"')
    return seconds


def _list(option: str, values: Sequence[Any]) -> list[str]:
    if isinstance(values, str):
        raise TypeError(f"`{option}` is a list: write [{values!r}]")
    return [str(value) for value in values]
