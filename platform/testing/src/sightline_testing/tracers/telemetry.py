"""Sightline's own library. It sends by the other libraries, except for its KPIs."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from sightline_core.errors import SightlineError
from sightline_testing.tracers.library import LOAD_EARLY, Library
from sightline_testing.tracers.patches import Hooks, wrap


class Telemetry(Library):
    """Replaces the addresses in its settings."""

    _earlier: Any = None

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {"sightline_telemetry.telemetry": self._adopt}

    def check(self) -> None:
        """Raise a `SightlineError` if it has started with other addresses."""
        if self._earlier and self._earlier.mode != "none" and self._earlier != self._redirect(self._earlier):
            raise SightlineError(
                "sightline_telemetry was configured before the plugin was loaded",
                where=f"service {self._earlier.service}",
                help=LOAD_EARLY,
            )

    def _adopt(self, module: Any) -> None:
        def start(original: Callable[[Any], Any], settings: Any) -> Any:
            return original(self._redirect(settings))

        self._earlier = module._active and module._active.settings
        wrap(module, "start", start)

    def _redirect(self, settings: Any) -> Any:
        return replace(
            settings,
            agent_url=self.addresses.agent,
            otlp_url=self.addresses.otlp,
            dogstatsd=f"udp://{self.addresses.dogstatsd}",
            traces_url="",
            metrics_url="",
        )
