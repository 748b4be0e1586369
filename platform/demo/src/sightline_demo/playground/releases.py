"""Gives a new version of the catalog a share of the traffic, until `sightline canary` has a verdict."""

import json
import secrets
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_demo.context import command, module
from sightline_demo.environment import RUN_MARK, build_environment
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_demo.json_client import Api
from sightline_demo.stack import CANARY_VARIABLE
from sightline_demo.supervisor import Completed, ProcessSpec, Supervisor

KINDS = ("bad", "good")
SHARE = 0.2
"""Of the storefront's calls of the catalog. The latency SLOs page from 30 % of slow requests."""
EVERY_S = 10.0
DRAIN_S = 0.5
"""For a call that the storefront has already assigned to the new version."""
_TIMEOUT_S = 60.0
_ROUTE = "/admin/faults/catalog_canary"


@dataclass(frozen=True, slots=True)
class Release:
    """A release, in the format of the API. Before the first one, `kind` is empty.

    Attributes:
        seconds: from the switch until `result`.
        result: the data of the latest `sightline canary --json`; None before the first, and after an error.
    """

    kind: str = ""
    version: str = ""
    is_running: bool = False
    seconds: int = 0
    result: Mapping[str, Any] | None = None
    error: str = ""


class Releases:
    """Runs one release at a time, in a thread. Callers must not change it concurrently.

    `environ` is the backend's, in which `CANARY_VARIABLE` has the settings of the new version as JSON.
    """

    def __init__(self, environ: Mapping[str, str]) -> None:
        self.latest = Release()
        self._env = build_environment(environ, environ[RUN_MARK])
        self._command_env = {**self._env, "DD_HOST": environ["DD_HOST"]}
        self._settings: dict[str, str] = json.loads(environ[CANARY_VARIABLE])
        self._logs = Path(self._settings["SIGHTLINE_LOG_FILE"]).parent
        headers = {"authorization": f"Bearer {environ['SIGHTLINE_ADMIN_TOKEN']}"}
        self._storefront = Api(environ["SIGHTLINE_STOREFRONT_URL"], headers)
        self._catalog = Api(environ["SIGHTLINE_CATALOG_CANARY_URL"], headers)
        self._count = 0
        self._interrupt = Interrupt()
        self._thread: threading.Thread | None = None

    def switch(self, kind: str, *, on: bool) -> None:
        """Start a release in place of a running one of the other kind, or stop it. Errors appear in `latest`."""
        if on == (self.latest.is_running and self.latest.kind == kind):
            return
        self._stop()
        if on:
            # `sightline canary` refuses a version that has run before.
            self._count += 1
            self.latest = Release(kind, f"1.{self._count}.0", is_running=True)
            self._interrupt = Interrupt()
            self._thread = threading.Thread(target=self._run, name="release", daemon=True)
            self._thread.start()

    def clear(self) -> None:
        """Stop the release, and forget its verdict."""
        self._stop()
        self.latest = Release()

    def _stop(self) -> None:
        self._interrupt.set()
        if self._thread is not None:
            self._thread.join()

    def _run(self) -> None:
        try:
            # With the demo's ID, it would end the whole shop. Its guardian ends the new version if the backend ends.
            with Supervisor(secrets.token_hex(8), self._interrupt) as supervisor:
                self._roll_out(supervisor)
        except DemoInterruptedError:
            pass  # it was switched off
        except (SightlineError, OSError) as error:
            text = error.frame() if isinstance(error, SightlineError) else str(error)
            self.latest = replace(self.latest, result=None, error=text)
        finally:
            self.latest = replace(self.latest, is_running=False)

    def _roll_out(self, supervisor: Supervisor) -> None:
        started = time.monotonic()
        version = self.latest.version
        env = {**self._env, **self._settings, "SIGHTLINE_VERSION": version}
        log = self._logs / f"catalog-{version}.out"
        name = f"catalog {version}"
        supervisor.start(ProcessSpec(name, module("sightline_catalog"), env, log, self._is_ready))
        supervisor.wait_healthy(_TIMEOUT_S)
        if self.latest.kind == "bad":
            self._catalog.send("PUT", "/admin/faults/slow_query", {"delay_ms": 400})
        canary = command("canary", "--service", "catalog", "--version", version, "--project", "shop")
        canary += ["--warm-up", "10s", "--json"]
        try:
            self._storefront.send("PUT", _ROUTE, {"ratio": SHARE})
            while True:
                self._interrupt.pause(EVERY_S)
                supervisor.require_alive()
                done = supervisor.run(canary, self._command_env, scratch=self._logs / "canary", timeout=_TIMEOUT_S)
                result = read_result(done)
                self.latest = replace(self.latest, result=result, seconds=round(time.monotonic() - started))
                if result["verdict"] != "too_little_data" or result.get("is_final"):
                    return
        finally:
            self._storefront.send("DELETE", _ROUTE)
            time.sleep(DRAIN_S)

    def _is_ready(self) -> bool:
        return self._catalog.responds("/readyz")


def read_result(done: Completed) -> dict[str, Any]:
    """Return the data of `sightline canary --json`.

    Raises:
        SightlineError: the command gave no verdict.
    """
    # A crash of Python also has exit code 1, but prints no JSON.
    if done.code not in {ExitCode.OK, ExitCode.FAILED, ExitCode.NOTHING} or not done.stdout.startswith("{"):
        raise SightlineError(f"`sightline canary` failed with exit code {done.code}", why=done.stderr or done.stdout)
    result: dict[str, Any] = json.loads(done.stdout)["data"]
    return result
