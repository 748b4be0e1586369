"""The commands `sightline load`."""

import os
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import EXTRAS, require_extra
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption, FiniteRange
from sightline_core.project.discovery import find_project
from sightline_core.quantities import count_of
from sightline_synthetics.load import launcher
from sightline_synthetics.load.launcher import LOCUSTFILE, Launch
from sightline_synthetics.load.settings import DEFAULT_MAX_FAIL_RATIO, DEFAULT_MAX_P95_MS, LoadSettings
from sightline_synthetics.load.shapes import SHAPES
from sightline_synthetics.load.supervisor import supervise
from sightline_synthetics.load.visit_ledger import read_totals

_STDERR = 2
_DEFAULT = LoadSettings()
_EXISTING = click.Path(exists=True)


def _read_address(_context: click.Context, _option: click.Parameter, text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    if not (
        host and host.isprintable() and port.isascii() and port.isdigit() and len(port) < 6 and 0 < int(port) < 65536
    ):
        raise click.BadParameter(f"{text[:60]!r} is not HOST:PORT, such as 10.0.0.5:5557")
    return host, int(port)


def _read_tags(_context: click.Context, _option: click.Parameter, tags: tuple[str, ...]) -> tuple[str, ...]:
    if any(tag.startswith("-") for tag in tags):
        raise click.BadParameter("locust would read a tag that begins with `-` as an option")
    return tags


_LOCUSTFILE = click.option(
    "-f", "--locustfile", type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Your own locustfile. Default: the customers of the shop.",
)  # fmt: skip
_PROCESSES = click.option(
    "--processes", default=1, show_default=True, type=click.IntRange(1, 256), help="Worker processes on this host."
)
_LOCUST_OPTION = click.option(
    "--locust-option", "options", multiple=True, metavar="WORD",
    help="A word for locust's command line, such as --tenant=acme. Repeatable.",
)  # fmt: skip


@click.group()
def load() -> None:
    """Run load tests."""


@load.command()
@_LOCUSTFILE
@click.option("--target", metavar="URL", help="URL to test. Default: `host` of the user classes.")
@click.option("--user-class", "user_classes", multiple=True, metavar="NAME", help="Run only this class. Repeatable.")
@click.option("--tag", "tags", multiple=True, callback=_read_tags, help="Run only tasks with this tag. Repeatable.")
@click.option("--exclude-tag", "excluded_tags", multiple=True, callback=_read_tags, help="Leave out these tasks.")
@click.option("--users", default=8, show_default=True, type=click.IntRange(1, 100_000), help="Concurrent users.")
@click.option(
    "--rate",
    type=FiniteRange(0),
    help="Visits (tasks) per second. 0: no limit. Default: 2 for the shop, else the locustfile's or 0.",
)
@click.option(
    "--shape",
    type=click.Choice(list(SHAPES)),
    default=_DEFAULT.shape,
    show_default=True,
    help="The course of the rate over --for; --rate is its peak. ramp rises during the first 80% of the time. "
    "spike runs at a fifth, and at the peak in the middle 20%. soak rises in the first 5%, and falls in the last 5%.",
)
@click.option(
    "--for", "duration", type=DurationOption(0.001), help="Duration, such as 90s or 10m. Default: until interrupted."
)
@click.option("--visits", default=0, type=click.IntRange(0), help="Number of visits. 0: no limit.")
@click.option(
    "--stop-timeout",
    default="20s",
    show_default=True,
    type=DurationOption(0, "day"),
    help="Time that running visits get at the end.",
)
@click.option(
    "--threshold",
    "thresholds",
    multiple=True,
    metavar="RULE",
    help="Such as 'GET /cart: p99 <= 300ms' or '*: fail_ratio <= 1%'. Repeatable. One without an endpoint replaces"
    " the default of --max-p95 or --max-fail-ratio, if it has that measure.",
)
@click.option(
    "--max-fail-ratio",
    default=DEFAULT_MAX_FAIL_RATIO,
    show_default=True,
    type=FiniteRange(0, 1),
    help="Maximum share of failed requests, 0 to 1. Also checked for each endpoint.",
)
@click.option(
    "--max-p95",
    "max_p95_ms",
    default=DEFAULT_MAX_P95_MS,
    show_default=True,
    type=FiniteRange(0),
    metavar="MS",
    help="Maximum 95th percentile of response times. Also checked for each endpoint.",
)
@click.option(
    "--max-missed-ratio",
    default=_DEFAULT.max_missed_ratio,
    show_default=True,
    type=FiniteRange(0, 1),
    help="Maximum share of visits that are due but not started, 0 to 1.",
)
@click.option(
    "--warm-up", type=DurationOption(0), help="Leave this first part of the run out of thresholds and baselines."
)
@click.option("--count-setup", is_flag=True, help="Count the requests of on_start and on_stop like those of tasks.")
@click.option(
    "--allow-redirect",
    "allowed_redirects",
    multiple=True,
    metavar="RULE",
    help="Allow an expected redirect, such as 'GET /latest -> /posts/*'. Repeatable.",
)
@click.option(
    "--abort-on-fail",
    is_flag=True,
    help="End the run once failed, slow or missed requests exceed the allowed number by 10, and by 3 times that "
    "number's square root. A limit on the mean needs 100 requests, and one on max a single one.",
)
@click.option("--abort-after", type=DurationOption(0), help="Earliest end by --abort-on-fail. Default: 10s.")
@click.option("--slo", "slos", multiple=True, type=_EXISTING, metavar="SPEC", help="Thresholds from SLOs. Repeatable.")
@click.option("--slo-service", metavar="NAME", help="The target's service, if the SLOs are about several.")
@click.option("--var", "slo_vars", multiple=True, metavar="NAME=VALUE", help="Set a variable of the SLOs. Repeatable.")
@click.option("--baseline", type=_EXISTING, metavar="REPORT", help="Fail on a regression from this report.")
@click.option(
    "--tolerance", default=_DEFAULT.tolerance, show_default=True, type=FiniteRange(0, 1),
    help="Share by which the run may be worse than --baseline, beyond the noise.",
)  # fmt: skip
@_PROCESSES
@click.option(
    "--workers",
    default=0,
    type=click.IntRange(0, 10_000),
    help="Wait for so many processes of `sightline load worker`, which make the visits.",
)
@click.option(
    "--listen",
    default="127.0.0.1:5557",
    show_default=True,
    metavar="HOST:PORT",
    callback=_read_address,
    help="Where --workers connect.",
)
@click.option("--run-id", default="", help="Names the run in traces; prefix of idempotency keys. Default: random.")
@click.option(
    "--as",
    "traffic",
    type=click.Choice(["customer", "load", "synthetic"]),
    help="Traffic type. load and synthetic require SIGHTLINE_TRAFFIC_KEY. Default: load if that is set.",
)
@click.option("--report", type=launcher.REPORT_FOLDER, metavar="DIR", help="Write HTML, JSON and CSV reports.")
@click.option("--json", "report_json", is_flag=True, help="Print JSON.")
@_LOCUST_OPTION
@click.option("--seed", default=_DEFAULT.seed, show_default=True, help="Shop: random seed.")
@click.option(
    "--ledger",
    default=_DEFAULT.ledger,
    show_default=True,
    metavar="FILE",
    help="Shop: file for a record of every order.",
)
@click.option(
    "--declined",
    default=_DEFAULT.declined,
    show_default=True,
    type=FiniteRange(0, 1),
    help="Shop: share of declined cards, 0 to 1.",
)
def run(
    *,
    locustfile: Path | None,
    target: str | None,
    users: int,
    tags: tuple[str, ...],
    excluded_tags: tuple[str, ...],
    processes: int,
    workers: int,
    listen: tuple[str, int],
    options: tuple[str, ...],
    **values: Any,
) -> int:
    """Run a load test with your own locustfile, or against the shop.

    Exit code 0 if it reached its rate within the thresholds, 1 if not, 2 on errors and if a worker was lost, 3 if
    nothing was sent, 130 if it was interrupted before its planned end.
    """
    require_extra("load", *EXTRAS["load"], what="`sightline load run`")
    if (
        locustfile is None
        and (project := find_project())
        and not LOCUSTFILE.is_relative_to(project.file.resolve().parent / "synthetics")
    ):
        raise click.UsageError(
            f"Missing option '--locustfile': in a project ({project.file}), the sample shop is not the default."
        )
    if locustfile is None and not target:
        raise click.UsageError("Missing option '--target'.")
    if workers and processes > 1:
        raise click.UsageError("--workers and --processes exclude each other: give --processes to the workers.")
    if locustfile is None:
        values["ledger"] = str(Path(values["ledger"]).absolute())
    settings, given = _collect_settings(values, always={"ledger"} if locustfile is None else set())
    launcher.choose_traffic(settings, os.environ)
    if locustfile is None:
        launcher.require_reachable(target or "")
        launcher.require_writable(settings.ledger_path)
    elif target and not workers:
        launcher.require_listening(target)
    address = listen
    if workers or processes > 1:
        address = launcher.reserve_address(*(listen if workers else ("127.0.0.1", 0)))
    plan = Launch(
        locustfile or LOCUSTFILE, target or "", users, tags, excluded_tags, processes, workers, address, options
    )
    console = Console.detect()
    if workers:
        console.note(
            f"waiting up to {launcher.WORKERS_WITHIN_S} s for {count_of(workers, 'worker')} at {listen[0]}:{listen[1]}"
        )
    code, report = supervise(
        launcher.build_command(plan, settings.stop_timeout),
        launcher.build_environment(os.environ, settings.as_env(given)),
        # What a locustfile prints is not part of the result; the shop's ledger may be /dev/stdout.
        stdout=_STDERR if locustfile else None,
        worker=False,
    )
    if code == ExitCode.INTERRUPTED and not report:
        raise click.Abort
    console.out(report, end="")
    return code


def _collect_settings(values: dict[str, Any], always: set[str]) -> tuple[LoadSettings, set[str]]:
    """Return the settings, and the names of those that were given: only they override the locustfile's."""
    context, settings, given = click.get_current_context(), _DEFAULT, set()
    for option in context.command.params:
        name = option.name or ""
        if name in always or (name in values and context.get_parameter_source(name) is not ParameterSource.DEFAULT):
            settings = settings.change(name, values[name], where=option.opts[0])
            given.add(name)
    return settings, given


@load.command()
@_LOCUSTFILE
@click.option("--master", required=True, metavar="HOST:PORT", callback=_read_address, help="Its --listen address.")
@_PROCESSES
@_LOCUST_OPTION
def worker(*, locustfile: Path | None, master: tuple[str, int], processes: int, options: tuple[str, ...]) -> int:
    """Make visits for `sightline load run --workers` on another host.

    The master sends the settings, and has the verdict. Exit code 0 if this worker did its share.
    """
    require_extra("load", *EXTRAS["load"], what="`sightline load worker`")
    plan = Launch(locustfile or LOCUSTFILE, processes=processes, address=master, options=options)
    environment = launcher.build_environment(os.environ, {})
    return supervise(launcher.build_worker_command(plan), environment, stdout=None, worker=True)[0]


@load.command()
@click.argument("ledger", type=click.Path(path_type=Path))
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def ledger(ledger: Path, *, as_json: bool) -> int:
    """Summarise the ledger of a load test.

    Also while the test runs, or after it was killed. Exit code 3 if the ledger is empty.
    """
    try:
        totals = read_totals(ledger)
    except OSError as error:
        raise SightlineError("ledger not found", where=str(ledger), why=str(error)) from error
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope(totals.as_json())), end="")
    else:
        for name, value in totals.as_json().items():
            console.out(f"{name:<16} {value}")
    return ExitCode.OK if totals.visits else ExitCode.NOTHING
