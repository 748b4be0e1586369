"""The steps of `sightline run`: choose the project, start the backend, run the command, and measure."""

import logging
import os
import re
import sys
import tempfile
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import replace
from logging.handlers import BufferingHandler
from pathlib import Path
from typing import TYPE_CHECKING, cast

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.outputs import shell
from sightline_core.programs import find_program
from sightline_core.project.discovery import find_project
from sightline_local.server import serve_in_thread
from sightline_testing.run import tracer_choice
from sightline_testing.run.plugins import PluginServer
from sightline_testing.run.process import open_standard_streams, run_command
from sightline_testing.run.report import Report, build_report, describe_error
from sightline_testing.server.host import Run
from sightline_testing.server.losses import count_losses, describe_losses
from sightline_testing.server.relay import Relay, Target
from sightline_testing.server.run_store import EnvRule, RunStore
from sightline_testing.variables import list_own_envs, set_variables

if TYPE_CHECKING:
    from sightline_testing.server.project import TestedProject

_MAX_TEMPORARY_BYTES = 70
"""The path of a Unix socket can have about 100."""
_MAX_SEARCHED_LINES = 40
_ERROR = re.compile(r"(E +|Exception in thread .* )?([\w.]*(Error|Exception)( \[\w+\])?|panic|fatal error):")


def choose_project(env: str | None, checks: Sequence[str], *, sets_env: bool) -> TestedProject | str:
    """Return the project around the working directory, or why there is none.

    Raises:
        SightlineError: an option needs it, and it is missing or invalid.
    """
    try:
        if project := find_project():
            from sightline_testing.server.project import TestedProject

            return TestedProject(project, env, for_coverage=True)
    except SightlineError as error:
        if env or checks or sets_env:
            raise
        return describe_error(error)
    missing = SightlineError("no sightline.yaml in this folder or above it", help="create one with `sightline init`")
    if "coverage" in checks or (sets_env and not env):
        raise missing
    return describe_error(missing)


def run_with_backend(
    words: Sequence[str],
    project: TestedProject | str,
    console: Console,
    *,
    env_name: str | None,
    sets_env: bool,
    data: Path | None,
) -> tuple[int, Report]:
    """Return the command's exit code and the report. Without `data`, the telemetry is deleted.

    Raises:
        SightlineError: the backend or the command cannot be started.
    """
    # Before the backend fills `data`, which the corrected command would then refuse.
    if not find_program(words[0], {"PATH": os.environ.get("PATH", os.defpath)}):
        raise _refuse_command(words, "there is no such program, or it is not executable")
    env = (env_name or "") if isinstance(project, str) else project.env
    own_envs = list_own_envs(os.environ)
    open_standard_streams()
    with ExitStack() as cleanup:
        # The backend's warnings belong into the report, not between the lines of the command.
        backend_log = BufferingHandler(sys.maxsize)
        logging.getLogger("sightline_local").addHandler(backend_log)
        cleanup.callback(logging.getLogger("sightline_local").removeHandler, backend_log)
        folder = Path(cleanup.enter_context(_create_folder()))
        target = Target(*cleanup.enter_context(serve_in_thread(data or folder / "data", RunStore.open)))
        run = Run(cast("RunStore", target.backend.store), env_name, sets_env, exclusions=[])
        run.store.env_rule = EnvRule(env, frozenset(own_envs), is_set=sets_env or own_envs == {env})
        relay = cleanup.enter_context(closing(Relay()))
        relay.attach(target)
        environ = {"PYTHONUNBUFFERED": "1", **os.environ, "SIGHTLINE_LOCAL_URL": target.addresses["api"]}
        set_variables(environ, relay.addresses, env if sets_env else None)
        console.note(f"sightline: the console is at {target.addresses['console']}")
        if tracer_choice.VARIABLE not in environ and (tracer := tracer_choice.choose_tracer(words, environ)):
            environ[tracer_choice.VARIABLE] = tracer
        with closing(PluginServer(folder, relay, target, run)) as plugins:
            code, warnings, last_error = _run_with_logs(words, environ | plugins.expose(environ), run.store)
        relay.drain()
        run.store.flush()
        warnings += [record.getMessage() for record in backend_log.buffer]
        report = build_report(run, project, [*warnings, describe_losses(count_losses(target.backend, relay))])
        lost = relay.count_lost() + target.backend.intake.counters()["dogstatsd.udp"]["dropped"]
        return code, replace(report, has_lost_metrics=lost > 0, last_error=last_error)


def _create_folder() -> tempfile.TemporaryDirectory[str]:
    parent = None if len(tempfile.gettempdirb()) <= _MAX_TEMPORARY_BYTES else "/tmp"  # noqa: S108 - a new folder in it
    return tempfile.TemporaryDirectory(prefix="sightline-run-", dir=parent, ignore_cleanup_errors=True)


def _run_with_logs(
    words: Sequence[str], environ: Mapping[str, str], store: RunStore
) -> tuple[int, list[str], str | None]:
    """Return the exit code, a warning if the output could not be stored, and its last error."""
    service = environ.get("DD_SERVICE") or environ.get("OTEL_SERVICE_NAME") or Path(words[0]).name
    warnings: list[str] = []
    last_lines: deque[str] = deque(maxlen=_MAX_SEARCHED_LINES)

    def take_lines(lines: list[str]) -> None:
        last_lines.extend(lines)
        try:
            if not warnings:
                store.add_lines([(service, line) for line in lines])
        except Exception as error:  # noqa: BLE001 - the command would block if its output were no longer read
            warnings.append(f"the rest of the output was not stored: {error}")

    try:
        return run_command(words, environ, take_lines), warnings, _find_error(last_lines)
    except OSError as error:
        raise _refuse_command(words, error.strerror or str(error)) from None


def _find_error(lines: Sequence[str]) -> str | None:
    """Return the last line that names an error, or else the last. Node.js and Go print more after theirs."""
    errors = [line for line in lines if _ERROR.match(line)] or lines
    return errors[-1].strip() if errors else None


def _refuse_command(words: Sequence[str], why: str) -> SightlineError:
    fix = "check its name and PATH; set variables before `sightline`, and use `sh -c` for a shell's syntax"
    return SightlineError("cannot start the command", where=shell.command(*words), why=why, help=fix)
