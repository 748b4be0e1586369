"""The command `sightline drill`."""

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource

from sightline_core.atomic_files import write_text
from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.earlier_reports import JUNIT_FILE
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.files import read_text
from sightline_core.formats import emit, junit
from sightline_core.formats.report import Report
from sightline_core.option_types import DurationOption
from sightline_core.outputs.tables import format_table
from sightline_core.project.choice import Choice, choose
from sightline_core.project.discovery import find_project
from sightline_core.suggestions import suggestion
from sightline_demo.interrupt import Interrupt
from sightline_drills.actions import ActionRunner
from sightline_drills.batch import Batch
from sightline_drills.report import build_report, describe_duration, format_results
from sightline_drills.shop.options import SHOP_DRILLS, ShopOptions
from sightline_drills.spec import Drill, read_drills

DEFAULT_FILES = ("drills.yaml", "drills.yml")
_SHOP_DRILLS_IN_CHECKOUT = "platform/drills/src/sightline_drills/shop/drills.yaml"
"""Identifies the shop's own project, wherever Sightline is installed."""

_file = click.option("-f", "--file", type=click.Path(path_type=Path, dir_okay=False),
                     help="File of drills. Default: drills.yaml; without it or a project, the shop's.")  # fmt: skip
_shop = click.option("--shop", is_flag=True, help="Use the sample shop, which is started anew for each drill.")
_json = click.option("--json", "as_json", is_flag=True, help="Print JSON.")


@click.group()
def main() -> None:
    """Start faults, and check that the right monitors alert in time."""


@main.command("list")
@_file
@_shop
@_json
def list_drills(*, file: Path | None, shop: bool, as_json: bool) -> int:
    """Validate and list the drills, offline."""
    console, file = Console.detect(), _find_file(file, shop=shop)
    text = read_text(file)
    spec, findings = read_drills(text, str(file))
    drills = spec.value.drills if spec else ()
    if drills and not as_json:
        rows = [
            (drill.name, drill.service or "-", describe_duration(drill.longest_s), drill.description)
            for drill in drills
        ]
        console.out_lines("\n".join(format_table([("DRILL", "SERVICE", "LIMIT", "DESCRIPTION"), *rows])))
    data = [
        {
            "name": drill.name,
            "service": drill.service or None,
            "description": drill.description,
            "fires": [{"selector": str(expected), "within_s": expected.within} for expected in drill.fires],
            "quiet": [{"selector": str(selector)} for selector in drill.quiet],
            "max_pages": drill.max_pages,
            "cause": drill.expected_cause.service if drill.expected_cause else None,
        }
        for drill in drills
    ]
    summary = "the drills of the sample shop; write yours in drills.yaml" if file == SHOP_DRILLS else ""
    report = Report(findings, {str(file): text}, data={"drills": data}, summary=summary)
    return emit(report, "json" if as_json else "text", console, ExitCode.OK if spec else ExitCode.FAILED)


@main.command("run")
@click.argument("names", nargs=-1, metavar="[NAME]...")
@_file
@click.option("--var", "variables", multiple=True, metavar="NAME=VALUE", help="Set a variable. Repeatable.")
@click.option("--env", "env_name", metavar="NAME",
              help="The environment of sightline.yaml: use its variables, and no monitor of another.")  # fmt: skip
@click.option("-y", "--yes", is_flag=True, help="Do not ask for confirmation.")
@click.option("--allow-muted", is_flag=True, help="Count the alerts of muted monitors.")
@click.option("--recovery-timeout", "recovery_s", default="35m", show_default=True, type=DurationOption(),
              help="How long to wait for monitors to recover from the drill before.")  # fmt: skip
@click.option("--junit", "junit_file", type=JUNIT_FILE, help="Write JUnit XML.")
@_json
@_shop
@click.option("--save", type=click.Path(path_type=Path, file_okay=False),
              help="Shop: keep the telemetry of each drill in a folder of this directory.")  # fmt: skip
@click.option("--telemetry", default="ddtrace", show_default=True, type=click.Choice(["otel", "ddtrace", "mixed"]),
              help="Shop: tracer of the services.")  # fmt: skip
@click.option("--warm-up", "warm_up_s", default="10s", show_default=True, type=DurationOption(10),
              help="Shop: duration of the traffic before the fault.")  # fmt: skip
@click.option("--simulate-after", "simulate_after_s", default="150s", show_default=True, type=DurationOption(60),
              help="Shop: real time of a fault, after which the clock is simulated.")  # fmt: skip
@click.option("--seed", default=1, show_default=True, help="Shop: random seed of the traffic.")
@click.pass_context
def run_drills(
    context: click.Context,
    /,
    *,
    names: tuple[str, ...],
    file: Path | None,
    variables: tuple[str, ...],
    env_name: str | None,
    yes: bool,
    allow_muted: bool,
    recovery_s: float,
    junit_file: Path | None,
    as_json: bool,
    shop: bool,
    **shop_options: Any,
) -> int:
    """Run the named drills, or all, and report the time to detect, the pages, and the time to the right cause.

    Monitors are read from DD_SITE or DD_HOST, else from the local backend. `stop` also runs after errors and Ctrl-C.

    Exit code 0 if every drill passed, 1 if one failed, 2 if one was invalid or not completed, 130 if interrupted.
    """
    console, file = Console.detect(), _find_file(file, shop=shop)
    shop = shop or file == SHOP_DRILLS
    for option in () if shop else context.command.params:
        if option.name in shop_options and context.get_parameter_source(option.name) is not ParameterSource.DEFAULT:
            raise click.UsageError(f"{option.opts[0]} needs --shop: your own telemetry stays in your backend")
    if shop and env_name:
        raise click.UsageError("--env cannot be used with the sample shop")
    given = dict(map(_parse_variable, variables))
    choice = Choice() if shop else choose(find_project(), env_name, tag=given.get("env", ""))
    sources = {str(file): read_text(file)}
    spec, findings = read_drills(sources[str(file)], str(file))
    report, code = Report(findings, sources), ExitCode.ERROR
    if spec is not None:
        inherited = choice.only.variables if choice.only else {}
        # Only --env overrides the file, so that no default sends a fault to another environment.
        defaults = {name: value for name, value in inherited.items() if name not in os.environ}
        values = {**defaults, **spec.value.vars, **(inherited if env_name else {}), **given}
        actions = ActionRunner(file.absolute().parent, values, os.environ)
        batch = Batch(spec, _choose(spec.value.drills, names), actions, console, Interrupt(), yes, allow_muted)
        batch.check_actions(shop=shop)
        report = Report(spec.findings, sources)
        if not has_errors(spec.findings):
            results = batch.run_on_shop(ShopOptions(**shop_options)) if shop else batch.run(recovery_s, choice)
            report = build_report(spec, sources, results, check_recipients=not shop)
            report = replace(report, data={**report.data, "environment": choice.name})
            exit_codes = {"passed": ExitCode.OK, "failed": ExitCode.FAILED, "incomplete": ExitCode.ERROR}
            code = max(exit_codes[result.status] for result in results)
            code = ExitCode.INTERRUPTED if batch.interrupt.is_set else code
            if not as_json:
                console.out_lines(format_results(results))
    emit(report, "json" if as_json else "text", console, code)
    if junit_file:
        write_text(junit_file, junit.render(report))
    return code


def _find_file(given: Path | None, *, shop: bool) -> Path:
    if given or shop:
        return given or SHOP_DRILLS
    project = find_project()
    folders = [Path(), project.file.parent] if project else [Path()]
    if file := next(filter(os.path.lexists, (folder / name for folder in folders for name in DEFAULT_FILES)), None):
        return file
    # In a team's pipeline, the shop's drills would pass in place of the missing ones.
    if project and not (project.file.parent / _SHOP_DRILLS_IN_CHECKOUT).is_file():
        raise SightlineError(
            "the project has no drills.yaml",
            where=str(project.file),
            help="write one beside it, name another with --file, or use --shop for the sample shop",
        )
    return SHOP_DRILLS


def _parse_variable(text: str) -> tuple[str, str]:
    name, _, value = text.partition("=")
    if not (name and value):
        raise click.BadParameter("use NAME=VALUE, with a value", param_hint="--var")
    return name, value


def _choose(drills: Sequence[Drill], names: Sequence[str]) -> list[Drill]:
    known = {drill.name: drill for drill in drills}
    for name in names:
        if name not in known:
            raise click.UsageError(f"unknown drill `{name}`: {suggestion(name, known, 'see `sightline drill list`')}")
    return [known[name] for name in dict.fromkeys(names or known)]
