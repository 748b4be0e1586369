"""The command `sightline demo`."""

import contextlib
import sys
import time
from pathlib import Path
from typing import cast

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption, FiniteRange
from sightline_demo import launcher, runner, summary
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_demo.launcher import create_run_folder
from sightline_demo.options import QUICK_WARM_UP_S, WARM_UP_S, Mode, Options
from sightline_demo.step_result import StepResult


@click.command()
@click.option("--quick/--no-quick", default=True, show_default=True,
              help="End when requests succeed again, after about 2 minutes. With --no-quick, the demo also waits for"
                   " the alert to resolve, and takes 15 to 35 minutes.")  # fmt: skip
@click.option("--for", "at_least", default="0", metavar="DURATION", type=DurationOption(),
              help="Minimum duration of the traffic, such as 10m.")  # fmt: skip
@click.option("--no-fault", is_flag=True, help="Skip the fault, the alert and the recovery.")
@click.option("--telemetry", default="ddtrace", show_default=True, type=click.Choice(["otel", "ddtrace", "mixed"]),
              help="Tracer of the services; mixed uses both.")  # fmt: skip
@click.option("--seed", default=1, show_default=True, help="Random seed of the traffic.")
@click.option(
    "--rate",
    default=3.0,
    show_default=True,
    type=FiniteRange(0.1, 100),
    help="Visits per second.",
)
@click.option("--free-ports", is_flag=True, help="Use free ports instead of the default ones.")
@click.option("--dir", "folder", type=click.Path(path_type=Path), help="Working directory. Default: .run/<time>.")
@click.option("--warm-up", metavar="DURATION", type=DurationOption(),
              show_default=f"{QUICK_WARM_UP_S:g}s; with --no-quick, {WARM_UP_S:g}s",
              help="Duration of the traffic before the first check.")  # fmt: skip
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def main(
    *,
    at_least: float,
    no_fault: bool,
    telemetry: str,
    seed: int,
    rate: float,
    free_ports: bool,
    folder: Path | None,
    warm_up: float | None,
    as_json: bool,
    quick: bool = True,
) -> int:
    """Run the shop, break it, and show the alert and its cause.

    At a terminal, it then keeps running until Ctrl-C, unless --for or --json is given. While it runs, you can start
    each of the shop's faults in the browser.

    Exit code 0 if every step passed, 1 if one failed, 2 on errors, 130 if interrupted.
    """
    console = Console.detect()
    launcher.require_packages("`sightline demo`")
    where = create_run_folder(folder, time.strftime("%Y%m%d-%H%M%S"))
    if warm_up is None:
        warm_up = QUICK_WARM_UP_S if quick else WARM_UP_S
    options = Options(
        telemetry=cast("Mode", telemetry),
        fault=not no_fault,
        at_least_s=at_least,
        stay=sys.stdin.isatty() and sys.stdout.isatty() and not at_least and not as_json,
        free_ports=free_ports,
        seed=seed,
        rate=rate,
        folder=where,
        warm_up_s=warm_up,
        quick=quick,
        playground=True,
    )
    interrupt = Interrupt()
    interrupt.install()
    results: list[StepResult] = []
    try:
        with contextlib.ExitStack() as ending:
            after_stop = ending.enter_context(contextlib.ExitStack())
            context = ending.enter_context(launcher.open_run(options, console, interrupt))
            console.note(f"data and logs are in {where}; logs/{context.log_file.name} has every check")
            context.facts["reopen"] = summary.format_reopen_command(context)
            after_stop.callback(summary.print_reopen_hint, context)
            results = runner.run_steps(context)
            if not (options.stay or as_json):
                after_stop.pop_all()  # the summary has the hint
            context.log(summary.list_details(results, context.facts))
            console.redraw("")
            if as_json:
                console.out(dumps(envelope(summary.as_json(results, context.facts))), end="")
            else:
                console.out_lines(summary.as_text(results, context.facts, staying=options.stay))
            if options.stay:
                runner.keep_running(context)
    except BrokenPipeError:
        raise  # standard output was closed: not an error of the run
    except OSError as error:
        raise SightlineError(
            "cannot continue",
            where=str(where),
            why=str(error),
            help="check that the disk has space and the directory exists",
        ) from error
    except DemoInterruptedError:
        console.note("interrupted; all processes have ended")
        # After the steps, Ctrl-C is the normal way to end the demo.
        if not results:
            return ExitCode.INTERRUPTED
    return ExitCode.OK if all(item.held for item in results) else ExitCode.FAILED
