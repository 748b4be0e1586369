"""The clients of Datadog's API in the packages `datadog` and `datadog-api-client`."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any

from sightline_core.loopback import is_loopback
from sightline_testing.tracers.library import Library
from sightline_testing.tracers.patches import Hooks, wrap


class ApiClients(Library):
    """A client that names a server on this machine keeps it, because that is the test's own mock."""

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {
            "datadog.api.api_client": lambda module: wrap(module.APIClient, "_get_http_client", self._set_host),
            "datadog_api_client.configuration": self._adopt,
        }

    def _set_host(self, original: Callable[[], Any], *_arguments: Any) -> Any:
        return original()

    def _adopt(self, module: Any) -> None:
        pass
