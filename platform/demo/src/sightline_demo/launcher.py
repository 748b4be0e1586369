"""Opens a run of the shop, for the demo and for drills."""

from __future__ import annotations

import os
import secrets
import time
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.installation import EXTRAS, require_extra
from sightline_demo import ports, stack
from sightline_demo.context import RunContext
from sightline_demo.environment import build_environment
from sightline_demo.supervisor import Supervisor

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_core.console import Console
    from sightline_demo.interrupt import Interrupt
    from sightline_demo.options import Options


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
            )
    finally:
        Path(stack.redis_socket(run_id)).unlink(missing_ok=True)
