"""Watches the browsers and contexts of a worker, whoever opens them: Sightline, pytest-playwright or a fixture."""

import os
import re
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from typing import TYPE_CHECKING, Any, get_type_hints
from urllib.parse import unquote, urlsplit

from playwright.sync_api import (  # type: ignore[attr-defined] # `PageAssertions` is not in its `__all__`
    APIRequest,
    APIRequestContext,
    Browser,
    BrowserContext,
    BrowserType,
    Error,
    Frame,
    Locator,
    Page,
    PageAssertions,
    Route,
    sync_playwright,
)

from sightline_core.http_client import Tls, find_origin
from sightline_core.outputs.urls import remove_login
from sightline_core.secret_names import mentions_secret
from sightline_synthetics.journeys.addresses import place_below, widen_pattern
from sightline_synthetics.journeys.api_requests import ApiRequests
from sightline_synthetics.journeys.browser import (
    CHROMIUM_VARIABLE,
    build_arguments,
    find_executable,
    find_last_error,
    pin_keys,
    require_browser,
    require_libraries,
)
from sightline_synthetics.journeys.failures import OverBudgetError
from sightline_synthetics.journeys.own_headers import MARK, OwnHeaders, is_private, limit_credentials, lower_names
from sightline_synthetics.journeys.patches import wrap
from sightline_synthetics.journeys.trace_headers import HeaderInjection, Origins
from sightline_synthetics.journeys.worker_messages import Channel, Launched
from sightline_synthetics.library_internals import require_internals

if TYPE_CHECKING:
    from playwright.sync_api._generated import Tracing

    from sightline_synthetics.journeys.model import Journey
    from sightline_synthetics.journeys.visit import BrowserVisit
    from sightline_synthetics.journeys.watchdog import Watchdog

_COOKIES_TIMEOUT_S = 2.0
_KNOWN_GOOD_PAGE = "data:text/html,<button onclick=\"this.textContent = 'done'\">start</button>"
_TOKEN = re.compile(r"[\w.~+/=-]{16,}")
_TAKE_ADDRESS = {
    **dict.fromkeys(("goto", "wait_for_url", "expect_navigation", "to_have_url", "not_to_have_url"), place_below),
    **dict.fromkeys(("route", "unroute", "route_web_socket", "expect_request", "expect_response"), widen_pattern),
}
_new_page = Browser.new_page


class Session:
    """Connects them to the current try. A process has only one.

    Attributes:
        contexts: the open ones; those of shared fixtures outlive a try.
        recording: for each trace in progress, whether it is Sightline's and not the suite's.
        paused: whether the next try goes without a trace.
        crash: how a page of this try has crashed, in Chromium's words: `crashed`, `oom`, `killed`, …
    """

    _journey: Journey
    _visit: BrowserVisit

    def __init__(self, channel: Channel, watchdog: Watchdog) -> None:
        self.contexts: list[BrowserContext] = []
        self.recording: dict[Tracing, bool] = {}
        self.paused = False
        self.arguments: list[str] = []
        self.version = self.crash = ""
        self._channel, self._watchdog = channel, watchdog
        self._browsers: dict[Browser, HeaderInjection] = {}
        self._defaults: dict[str, Any] = {}
        self._base_urls: dict[BrowserContext, str] = {}
        self._own_headers = OwnHeaders()
        self._typed: list[str] = []
        self._listeners = ExitStack()
        wrap(BrowserType, "launch", self._launch)
        wrap(BrowserType, "launch_persistent_context", self._launch)
        wrap(Browser, "new_context", self._open)
        wrap(Browser, "new_page", self._open)
        wrap(Browser, "close", self._close)
        wrap(APIRequest, "new_context", self._open_client)
        wrap(BrowserContext, "set_extra_http_headers", self._set_headers)
        wrap(Page, "set_extra_http_headers", self._set_headers)
        wrap(Route, "fetch", self._fetch_for_route)
        if hasattr(BrowserContext, "set_http_credentials"):
            wrap(BrowserContext, "set_http_credentials", self._set_credentials)
        for kind in (BrowserContext, Page, Frame, PageAssertions):
            for name in _TAKE_ADDRESS.keys() & vars(kind):
                wrap(kind, name, partial(self._place, _TAKE_ADDRESS[name]))
        wrap(Locator, "fill", self._fill)
        wrap(Page, "fill", self._fill)
        tracing = get_type_hints(vars(BrowserContext)["tracing"].fget)["return"]  # the class has no public name
        wrap(tracing, "start", self._start_trace)
        wrap(tracing, "stop", self._stop_trace)
        wrap(type(sync_playwright()), "__exit__", self._stop_driver)

    def begin(self, journey: Journey, target: str, visit: BrowserVisit) -> None:
        """Begin a try.

        Raises:
            SightlineError: a certificate cannot be read.
        """
        self._journey, self._visit, self.crash = journey, visit, ""
        visit.own_headers, visit.block = self._own_headers, journey.block
        self._typed.clear()
        for _, headers in self._own_headers.marked.values():
            self._hide_tokens(headers)
        origins = visit.network.origins
        keys, visit.network.refused_certificates = pin_keys(origins, journey.ca_file) if journey.ca_file else ([], {})
        self._defaults = _build_options(journey, target, origins)
        self.arguments = build_arguments(
            target, as_root=os.geteuid() == 0, pinned_keys=keys, isolated=journey.test is None
        )
        self.ping()
        for injection in self._browsers.values():
            injection.start(origins, visit.take_headers, journey.block)
        for context in self.contexts:
            self._watch(context)

    def end(self) -> None:
        """Stop listening and tracing, or Playwright would write the rest of a raw trace after it was deleted."""
        self._listeners.close()
        for context in self.contexts:
            if self.recording.get(context.tracing):
                with suppress(Exception):
                    context.tracing.stop()

    def list_possible_secrets(self) -> list[str]:
        """Return what a try without a trace has typed, and its cookies, since any of them may be a secret."""
        values = self._typed.copy()
        with suppress(Exception, OverBudgetError), self._watchdog.limit(_COOKIES_TIMEOUT_S):
            values += [cookie["value"] for context in self.contexts for cookie in context.cookies()]
        return values

    def find_page(self) -> Page | None:
        """Return the newest page of the context that has made the last request."""
        contexts = sorted(self.contexts, key=lambda context: context is self._visit.network.active)
        return next((context.pages[-1] for context in reversed(contexts) if context.pages), None)

    def ping(self) -> None:
        """Return when the browsers have answered."""
        for injection in list(self._browsers.values()):
            injection.devtools.send("Browser.getVersion")

    def load_known_good_page(self) -> None:
        """Use a page that needs no server, in a context of its own."""
        for browser in list(self._browsers)[-1:]:
            page = _new_page(browser)
            page.goto(_KNOWN_GOOD_PAGE)
            page.click("button")
            page.get_by_text("done").wait_for()
            page.close()

    def _launch(self, launch: Callable[..., Any], kind: BrowserType, *args: Any, **options: Any) -> Any:
        if kind.name != "chromium":
            return launch(kind, *args, **options)
        if not options.get("executable_path") and (CHROMIUM_VARIABLE in os.environ or not options.get("channel")):
            options["executable_path"] = find_executable(os.environ)
            if options["executable_path"] is None:
                require_browser(kind.executable_path)
        options.setdefault("env", {name: value for name, value in os.environ.items() if "proxy" not in name.lower()})
        options |= {"args": [*self.arguments, *(options.get("args") or ())], "headless": True}
        try:
            opened = launch(kind, *args, **self._withhold(options))
        except Error as error:
            require_libraries(error.message)
            if last_error := find_last_error(error.message):
                # By the traceback, `failures.classify` knows that it is the runner's fault.
                raise Error(f"Chromium cannot start: {last_error}").with_traceback(error.__traceback__) from None
            raise
        browser = opened if isinstance(opened, Browser) else opened.browser
        devtools = browser.new_browser_cdp_session()
        processes = devtools.send("SystemInfo.getProcessInfo")["processInfo"]
        self._channel.send(Launched(next(process["id"] for process in processes if process["type"] == "browser")))
        devtools.on("Target.targetCrashed", lambda event: setattr(self, "crash", event["status"]))
        devtools.send("Target.setDiscoverTargets", {"discover": True, "filter": [{"type": "page"}]})
        self._browsers[browser], self.version = HeaderInjection(devtools, self._own_headers), browser.version
        self._browsers[browser].start(self._visit.network.origins, self._visit.take_headers, self._journey.block)
        if opened is not browser:
            opened.on("close", lambda _: self._browsers.pop(browser, None))
            self._adopt(opened, options)
        return opened

    def _close(self, close: Callable[..., None], browser: Browser, **options: Any) -> None:
        self._browsers.pop(browser, None)
        close(browser, **options)

    def _stop_driver(self, stop: Callable[..., None], *args: Any) -> None:
        for opened in (self._browsers, self.contexts, self.recording, self._base_urls, self._own_headers.marked):
            opened.clear()
        stop(*args)

    def _open(self, create: Callable[..., Any], browser: Browser, **options: Any) -> Any:
        options = {**self._defaults, **options}
        opened = create(browser, **self._withhold(options))
        self._adopt(opened.context if isinstance(opened, Page) else opened, options)
        return opened

    def _open_client(self, create: Callable[..., APIRequestContext], api: APIRequest, **options: Any) -> Any:
        self._watchdog.follow_calls()
        options = {**self._defaults, **options}
        client = create(api, **self._withhold(options))
        headers = lower_names(options.get("extra_http_headers"))
        self._hide_tokens(headers)
        ApiRequests(client, options, lambda: self._visit, lambda: headers)
        return client

    def _withhold(self, options: dict[str, Any]) -> dict[str, Any]:
        """Return the options of a context or a client without what Playwright would give to any server."""
        kept = {name: value for name, value in options.items() if name != "extra_http_headers"}
        if credentials := kept.get("http_credentials"):
            first = find_origin(options.get("base_url") or self._visit.target)
            kept["http_credentials"] = limit_credentials(credentials, self._visit.network.origins.names, first)
        return kept

    def _set_credentials(self, change: Callable[..., None], context: BrowserContext, http_credentials: Any) -> None:
        change(context, **self._withhold({"http_credentials": http_credentials}))

    def _set_headers(self, change: Callable[..., None], holder: BrowserContext | Page, headers: dict[str, str]) -> None:
        browser = _find_context(holder).browser
        if browser is not None and (injection := self._browsers.get(browser)):  # nothing could add them to a remote one
            mark = self._own_headers.keep(holder, headers)
            self._hide_tokens(headers)
            injection.update_patterns()
            headers = mark
        change(holder, headers)

    def _hide_tokens(self, headers: dict[str, str]) -> None:
        """The header for a gate may have any name. A short value may be a word, such as the name of a step."""
        for name in filter(is_private, headers):
            for token in _TOKEN.findall(headers[name]):
                self._visit.hide(token)

    def _fetch_for_route(self, fetch: Callable[..., Any], route: Route, **options: Any) -> Any:
        marked = self._own_headers.marked.get(route.request.headers.get(MARK, ""))
        if marked is None:
            return fetch(route, **options)
        return marked[0].request.fetch(route.request, data=options.pop("post_data", None), **options)

    def _place(
        self, place: Callable[[str, str], str], call: Callable[..., Any], holder: Any, *args: Any, **options: Any
    ) -> Any:
        """Make a call whose address, the first argument or one named `url…`, is below the target's path."""

        def move(address: object) -> object:
            base_url = self._base_urls.get(_find_context(holder), "")
            return place(base_url, address) if isinstance(address, str) and self._visit.is_target(base_url) else address

        options = {name: move(value) if name.startswith("url") else value for name, value in options.items()}
        return call(holder, *map(move, args[:1]), *args[1:], **options)

    def _adopt(self, context: BrowserContext, options: dict[str, Any]) -> None:
        self._watchdog.follow_calls()
        self.contexts.append(context)
        context.on("close", self._on_close)
        self._base_urls[context] = options.get("base_url") or ""
        if headers := options.get("extra_http_headers"):
            context.set_extra_http_headers(headers)
        ApiRequests(context.request, options, lambda: self._visit, partial(self._own_headers.find_for, context))
        self._watch(context)

    def _watch(self, context: BrowserContext) -> None:
        self._listeners.enter_context(self._visit.network.watching(context))
        if context.tracing not in self.recording and not self.paused:
            with suppress(Exception):  # evidence is optional, and saving it will say what is wrong
                context.tracing.start(snapshots=True, screenshots=False, title=self._journey.name)
                self.recording[context.tracing] = True

    def _on_close(self, context: BrowserContext) -> None:
        self.contexts[:] = [other for other in self.contexts if other is not context]
        self.recording.pop(context.tracing, None)
        self._base_urls.pop(context, None)
        self._own_headers.forget(context)

    def _fill(self, fill: Callable[..., None], holder: Locator | Page, *args: Any, **options: Any) -> None:
        """Without a trace, only the selector tells at once that a value is a secret."""
        if self.paused:
            given = (*args,) if isinstance(holder, Page) else (repr(holder).rpartition(" selector=")[2], *args)
            named = dict(zip(("selector", "value"), given, strict=False)) | options
            self._typed.append(str(named.get("value")))
            if any(map(mentions_secret, re.findall(r"[A-Za-z]+", str(named.get("selector"))))):
                self._visit.hide(str(named.get("value")))
        fill(holder, *args, **options)

    def _start_trace(self, start: Callable[..., Any], tracing: Tracing, **options: Any) -> Any:
        if self.recording.get(tracing):  # a context has only one trace, and the suite counts on getting its own
            tracing.stop()
        started = start(tracing, **options)
        self.recording[tracing] = False
        return started

    def _stop_trace(self, stop: Callable[..., None], tracing: Tracing, **options: Any) -> None:
        self.recording.pop(tracing, None)
        stop(tracing, **options)


def _find_context(holder: BrowserContext | Page | Frame | PageAssertions) -> BrowserContext:
    if isinstance(holder, PageAssertions):
        require_internals("playwright", holder, "_impl_obj._actual_page")
        holder = Page(holder._impl_obj._actual_page)  # noqa: SLF001 - no public way back
    if isinstance(holder, Frame):
        holder = holder.page
    return holder.context if isinstance(holder, Page) else holder


def _build_options(journey: Journey, target: str, origins: Origins) -> dict[str, Any]:
    options: dict[str, Any] = {"base_url": remove_login(target)}
    parts = urlsplit(target)
    if parts.username:
        login = {"username": unquote(parts.username), "password": unquote(parts.password or "")}
        options["http_credentials"] = {**login, "origin": find_origin(target)}
    if journey.client_certificate:
        certificate, key = journey.client_certificate
        Tls(certificate=certificate, key=key).context()
        secure = [name for name in origins.names if name.startswith("https:")]
        options["client_certificates"] = [
            {"origin": name, "certPath": str(certificate), "keyPath": str(key)} for name in secure
        ]
    return options
