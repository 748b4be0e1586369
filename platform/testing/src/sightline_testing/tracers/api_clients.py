"""The clients of Datadog's API in the packages `datadog` and `datadog-api-client`."""

# ruff: noqa: SLF001 - the library has no public way to do this
from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from sightline_testing.patches import Hooks, wrap
from sightline_testing.sockets import is_loopback
from sightline_testing.tracers.library import Library


class ApiClients(Library):
    """A client that names a server on this machine keeps it, because that is the test's own mock."""

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {
            "datadog.api.api_client": lambda module: wrap(module.APIClient, "submit", self._submit),
            "datadog_api_client.configuration": lambda module: wrap(
                module.Configuration, "get_host_from_settings", self._choose_host
            ),
        }

    def _submit(self, original: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        api: Any = sys.modules["datadog.api"]
        if not is_loopback(api._api_host or ""):
            api._api_host = self.addresses.api
        return original(*arguments, **options)

    def _choose_host(self, original: Callable[..., str], /, *arguments: Any, **options: Any) -> str:
        with suppress(ValueError):  # it refuses our DD_SITE
            if is_loopback(host := original(*arguments, **options)):
                return host
        return self.addresses.api
