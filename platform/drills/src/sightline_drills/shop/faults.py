"""The `shop` actions: faults of the shop's processes and databases, which need no help from its code."""

import re
import signal
import sqlite3
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.orphan_cleanup import signal_groups
from sightline_demo import stack
from sightline_demo.context import RunContext
from sightline_demo.interrupt import DemoInterruptedError

if TYPE_CHECKING:
    from sightline_demo.ports import Ports

START_TIMEOUT_S = 120.0
_SIGNALS = {"kill": signal.SIGKILL, "pause": signal.SIGSTOP, "resume": signal.SIGCONT}
_SERVICE = "|".join(stack.SERVICES)
_ACTION = re.compile(
    rf"(kill|start|pause|resume) ({_SERVICE}|{stack.BROKER})|(lock|unlock) ({_SERVICE})|start ({_SERVICE}) [\w.-]+"
)


def list_variables(ports: Ports, admin_token: str) -> dict[str, str]:
    """Return the variables of a shop: the URL of each service, and the token of the fault switches."""
    return {"admin_token": admin_token, **{name: ports.url(name) for name in stack.SERVICES}}


def parse(text: str) -> tuple[str, str, str]:
    """Return the verb, the process and the version, which may be empty.

    Raises:
        SightlineError: the action does not exist.
    """
    if not _ACTION.fullmatch(text):
        raise SightlineError(
            f"unknown action `{text}`",
            help=f"use kill, start, pause, resume, lock or unlock, and one of {', '.join(stack.SERVICES)}",
        )
    verb, name, *version = text.split()
    return verb, name, "".join(version)


class ShopControl:
    """Runs actions on a running shop."""

    def __init__(self, context: RunContext) -> None:
        self._context = context
        self._locks: dict[str, sqlite3.Connection] = {}

    def __call__(self, text: str) -> None:
        """Run an action. `start` replaces a running process.

        Raises:
            SightlineError: a process does not start, or a database cannot be locked.
        """
        verb, name, version = parse(text)
        supervisor = self._context.supervisor
        for running in (running for running in supervisor.running if running.name == name):
            if verb in _SIGNALS:
                signal_groups({running.process.pid}, _SIGNALS[verb])
            if verb in {"kill", "start"}:
                supervisor.stop(running)
        if verb == "start":
            self._start(name, version)
        elif verb == "lock":
            self._lock(name)
        elif verb == "unlock" and name in self._locks:
            self._locks.pop(name).close()

    def _start(self, name: str, version: str) -> None:
        spec = next(spec for spec in stack.specs(self._context) if spec.name == name)
        if version:
            spec = replace(spec, env={**spec.env, "SIGHTLINE_VERSION": version})
        self._context.supervisor.start(spec)
        with suppress(DemoInterruptedError):  # the whole shop is about to end
            self._context.supervisor.wait_healthy(START_TIMEOUT_S)

    def _lock(self, name: str) -> None:
        try:
            # `start` and `stop` run in different threads.
            file = self._context.folder / "data" / f"{name}.db"
            self._locks[name] = sqlite3.connect(file, timeout=30, check_same_thread=False)
            self._locks[name].execute("BEGIN EXCLUSIVE")
        except sqlite3.Error as error:
            raise SightlineError(f"cannot lock the database of {name}", why=str(error)) from error
