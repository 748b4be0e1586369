"""Runs locust with the plugin, as the child of `sightline load`."""

import logging
import os
import signal
import sys
import traceback
from typing import Any

import gevent  # type: ignore[import-untyped] # ships no types
from locust.main import main as run_locust

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_synthetics.load.in_locust.scenarios import locate
from sightline_synthetics.load.in_locust.session import SESSION
from sightline_synthetics.load.in_locust.shutdown import start_thread

_MAX_MESSAGES = 50
_NOISE = ("Your selected spawn rate is very high", "--run-time, --users or", "The following option(s)")
"""Locust's warnings about options that the command has set, not its user."""


class DistinctMessages(logging.Handler):
    """Prints each warning once, and as text: a failing task logs the target's answer for every visit."""

    def __init__(self) -> None:
        super().__init__(logging.WARNING)
        self._seen: set[str] = set()
        self._console = Console.detect()

    def emit(self, record: logging.LogRecord) -> None:
        """Print a message if it is new."""
        text = self.format(record)
        if text not in self._seen and len(self._seen) < _MAX_MESSAGES and not text.startswith(_NOISE):
            self._seen.add(text)
            self._console.notes(text.rstrip())


def main() -> None:
    """Run locust; an exception, which is usually one of the locustfile, becomes an error with its place."""
    logging.getLogger().addHandler(DistinctMessages())
    gevent.get_hub().print_exception = _log_exception
    start_thread(_end_with_parent)
    sys.argv[0] = "locust"
    sys.dont_write_bytecode = True  # beside the locustfile, in the user's repository
    try:
        run_locust()
    except SightlineError as error:
        SESSION.refuse(error)
    except Exception as error:  # noqa: BLE001 - a locustfile can raise anything
        SESSION.refuse(_explain(error))


def _log_exception(_context: object, kind: type[BaseException], error: BaseException, trace: Any) -> None:
    logging.getLogger("gevent").error("exception in a greenlet", exc_info=(kind, error, trace))


def _end_with_parent() -> None:
    # Nobody could stop the load of a command that was killed.
    if SESSION.channel.wait_for_close():
        os.killpg(0, signal.SIGKILL)


def _explain(error: Exception) -> SightlineError:
    if isinstance(error, ConnectionError) and "--worker" in sys.argv:
        return SightlineError(
            "no response from the master", help="start `sightline load run --workers`; check --master"
        )
    where = locate(error.__traceback__)
    if isinstance(error, SyntaxError) and error.filename:
        where = f"{error.filename}:{error.lineno}"
    why = traceback.format_exception_only(error)[-1].strip()
    return SightlineError(
        "cannot load the locustfile", where=where, why=why, help="correct it; `locust -f` has the traceback"
    )


if __name__ == "__main__":
    main()
