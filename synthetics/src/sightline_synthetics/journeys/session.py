"""The warm browser of a worker, and a fresh context in it for each try."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from sightline_core.http_client import Tls, find_origin
from sightline_synthetics.journeys import browser as browsers
from sightline_synthetics.journeys.messages import Launched
from sightline_synthetics.journeys.tracing import HeaderInjection

if TYPE_CHECKING:
    from collections.abc import Sequence

    from playwright.sync_api import Browser, CDPSession, Playwright

    from sightline_synthetics.journeys.channel import Channel
    from sightline_synthetics.journeys.model import Journey
    from sightline_synthetics.journeys.tracing import Origins


class Session:
    """A browser that is started for the first try, and again if a try needs other options."""

    browser: Browser
    injection: HeaderInjection
    _devtools: CDPSession

    def __init__(self, playwright: Playwright, channel: Channel) -> None:
        self._playwright, self._channel = playwright, channel
        self._devices = playwright.devices
        self._arguments: list[str] | None = None
        self._executable = browsers.find_executable(os.environ)
        if self._executable is None:
            browsers.require_browser(playwright.chromium.executable_path)

    def launch(self, target: str, pinned_keys: Sequence[str]) -> None:
        """Have a browser running with the options for this target."""
        arguments = browsers.build_arguments(target, as_root=os.geteuid() == 0, pinned_keys=pinned_keys)
        if arguments == self._arguments:
            return
        if self._arguments is not None:
            self.browser.close()
        self.browser = self._playwright.chromium.launch(
            executable_path=self._executable,
            args=arguments,
            env={name: value for name, value in os.environ.items() if "proxy" not in name.lower()},
        )
        self._arguments = arguments
        self._devtools = self.browser.new_browser_cdp_session()
        self.injection = HeaderInjection(self._devtools)
        processes = self._devtools.send("SystemInfo.getProcessInfo")["processInfo"]
        self._channel.send(Launched(next(process["id"] for process in processes if process["type"] == "browser")))

    def ping(self) -> None:
        """Return when the browser has answered."""
        self._devtools.send("Browser.getVersion")

    def build_options(self, journey: Journey, target: str, origins: Origins) -> dict[str, Any]:
        """Return the options of a journey's context.

        Raises:
            SightlineError: its device is unknown, or its client certificate cannot be read.
        """
        if journey.device:
            browsers.require_device(journey.device, self._devices)
        options = {"base_url": strip_login(target), **self._devices.get(journey.device, {})}
        options.pop("default_browser_type", None)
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
        return {**options, **journey.context}


def strip_login(target: str) -> str:
    """Return a URL without its user and password."""
    parts = urlsplit(target)
    return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()
