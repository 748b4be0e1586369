"""The command `sightline`."""

import io
import os
import sys
from collections.abc import Sequence
from itertools import takewhile
from pathlib import Path

import click

from sightline_core.commands import COMMANDS, LazyGroup
from sightline_core.console import Console
from sightline_core.earlier_reports import remove_earlier_reports
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import DISTRIBUTION, extra_of, missing_extra
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs import log


@click.group(
    cls=LazyGroup,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@click.version_option(package_name=DISTRIBUTION, prog_name="sightline")
def sightline() -> None:
    """Keep SLOs, monitors, dashboards, browser journeys and load tests as code, for Datadog and Prometheus.

    Sightline tests your alerts before you push them, finds monitors that cannot fire, and names the cause of a page.

    Exit codes: 0 success, 1 findings, changes or a failed check, 2 error, 3 nothing found, 130 interrupted.
    """


def main(argv: Sequence[str] | None = None) -> None:
    """Run the command line and exit."""
    # A stream that was closed before the start (`>&-`) is None.
    sys.stdout, sys.stderr = (stream or Path(os.devnull).open("w") for stream in (sys.stdout, sys.stderr))  # noqa: SIM115 - open as long as the process
    log.write_any_character(sys.stdout)
    sys.exit(run(sys.argv[1:] if argv is None else argv))


def run(argv: Sequence[str]) -> int:
    """Run the command line and return its exit code.

    The traceback of an unexpected exception is saved to a file, or printed if `SIGHTLINE_DEBUG` is set. With `--json`,
    errors are printed as JSON, too.
    """
    console = Console.detect()
    as_json = "--json" in takewhile(lambda word: word != "--", argv)

    def print_json(failure: SightlineError) -> None:
        if as_json:
            console.out(dumps(envelope(None, [failure.diagnostic()])), end="")

    try:
        with remove_earlier_reports(sightline, argv):
            outcome = sightline.main(args=list(argv), prog_name="sightline", standalone_mode=False)
    except click.exceptions.NoArgsIsHelpError as error:
        console.out_lines(error.format_message())
    except click.ClickException as error:
        print_json(SightlineError(error.format_message(), why="invalid command line", help="run it with --help"))
        usage = io.StringIO()
        error.show(usage)
        console.notes(usage.getvalue().rstrip())
    except click.Abort, KeyboardInterrupt:
        console.error("interrupted")
        return ExitCode.INTERRUPTED
    except SightlineError as error:
        print_json(error)
        click.echo(error.frame(), err=True)
    except Exception as error:  # noqa: BLE001 - the traceback is saved or printed
        missing = _missing_extra(error, argv)
        if missing is None:
            message, saved = _print_crash(console, error)
            print_json(SightlineError(message, why=saved))
        else:
            print_json(missing)
            click.echo(missing.frame(), err=True)
    else:
        return int(outcome) if isinstance(outcome, int) else ExitCode.OK
    return ExitCode.ERROR


def _missing_extra(error: Exception, argv: Sequence[str]) -> SightlineError | None:
    """Return the error that names the missing extra; None if the exception has another cause."""
    if not isinstance(error, ModuleNotFoundError) or error.name is None:
        return None
    words = [word for word in argv[:2] if not word.startswith("-")]
    name = words[0] if words else ""
    extra = extra_of(error.name)
    if extra is None:
        return None
    if name in COMMANDS:
        # Name the extra of the command, which has all that it needs.
        extra = COMMANDS[name].extra or extra
    return missing_extra(extra, what=f"`sightline {' '.join(words)}`", why=str(error))


def _print_crash(console: Console, error: Exception) -> tuple[str, str]:
    """Print an unexpected exception; return the message and where the traceback is."""
    # Imported here, because they are slow to import and rarely needed.
    import tempfile
    import traceback

    message = f"internal error, please report it: {type(error).__name__}: {error}"
    trace = "".join(traceback.format_exception(error))
    if os.environ.get("SIGHTLINE_DEBUG"):
        console.notes(trace)
        return message, "the traceback is on stderr"
    try:
        descriptor, name = tempfile.mkstemp(prefix="sightline-crash-", suffix=".txt")
        with os.fdopen(descriptor, "w") as file:
            file.write(trace)
    except OSError:
        # The disk may be full or read-only.
        console.error(message)
        console.notes(trace)
        return message, "the traceback is on stderr"
    console.error(message)
    console.note(f"traceback saved in {name}; set SIGHTLINE_DEBUG=1 to print it")
    return message, f"the traceback is in {name}"
