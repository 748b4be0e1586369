"""Creates the directory of a run of the shop, and opens the run, for the demo and for drills."""

import itertools
import os
import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.installation import EXTRAS, require_extra
from sightline_core.state_folders import create_state_folder, keep_out_of_git
from sightline_demo import ports, stack
from sightline_demo.context import RunContext
from sightline_demo.environment import build_environment, select_accounts
from sightline_demo.options import Options
from sightline_demo.supervisor import Supervisor

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_demo.interrupt import Interrupt


LOGS = "logs"


def require_packages(what: str) -> None:
    """Raise a `SightlineError` if a package is missing; in another process, that would only be in a log."""
    parts = ("browser", "datadog", "ddtrace", "demo", "load", "local", "otel", "service")
    require_extra("demo", *(module for part in parts for module in EXTRAS[part]), what=what)


@contextmanager
def open_run(options: Options, console: Console, interrupt: Interrupt) -> Iterator[RunContext]:
    """Yield the context of a new run; afterwards, end all its processes."""
    run_id = secrets.token_hex(8)
    try:
        with Supervisor(run_id, interrupt) as supervisor:
            yield RunContext(
                options=options,
                console=console,
                supervisor=supervisor,
                interrupt=interrupt,
                ports=ports.choose(free=options.free_ports),
                env=build_environment(os.environ, run_id),
                admin_token=secrets.token_urlsafe(24),
                traffic_key=secrets.token_urlsafe(24),
                clock=time.monotonic,
                wall=time.time,
                accounts=select_accounts(os.environ),
            )
    finally:
        Path(stack.redis_socket(run_id)).unlink(missing_ok=True)


def create_run_folder(given: Path | None, stamp: str) -> Path:
    """Create the directory of a run and return its absolute path.

    Args:
        given: the value of `--dir`; None = `.run/<stamp>`, with a number if that exists.
        stamp: the time of the run.

    Raises:
        SightlineError: it cannot be created, or another run has used it, whose orders would be counted again.
    """
    if given is not None:
        where = given.absolute()
        if not _create(where):
            raise SightlineError(
                "the directory belongs to another run",
                where=str(where),
                why="two runs cannot share a directory",
                help="use another directory with --dir, or remove this one",
            )
        return where
    names = (stamp if number == 1 else f"{stamp}-{number}" for number in itertools.count(1))
    return next(where for where in ((Path(".run") / name).absolute() for name in names) if _create(where))


def _create(where: Path) -> bool:
    """Create the directory; return False if another run has used it. `logs` is created by only one of two runs."""
    try:
        create_state_folder(where)
        (where / LOGS).mkdir()
        keep_out_of_git(where, [LOGS, "commands/*/stdout", "commands/*/stderr", "ledger.jsonl", "first-visits.jsonl"])
    except FileExistsError:
        if where.is_dir():
            return False
        raise _directory_error(where, "a file of this name exists") from None
    except OSError as error:
        raise _directory_error(where, str(error)) from error
    return True


def _directory_error(where: Path, why: str) -> SightlineError:
    help_ = "use a writable directory with --dir"
    return SightlineError("cannot create the directory", where=str(where), why=why, help=help_)
