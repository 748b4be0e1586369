"""`sightline journeys monitors`."""

import os
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_synthetics.alerting.policy import HANDLE, Policy
from sightline_synthetics.check_model import NAME, NAME_HELP
from sightline_synthetics.commands import options

if TYPE_CHECKING:
    from sightline_synthetics.alerting.compiler import Alerts


@click.command("monitors")
@options.directory_option
@click.option(
    "--location",
    "locations",
    multiple=True,
    metavar="NAME",
    callback=options.require_match(NAME, NAME_HELP),
    help="A location that has a runner; repeatable. Default: those of each check.",
)
@click.option(
    "--min-locations-failed",
    type=click.IntRange(min=1),
    default=2,
    show_default=True,
    help="Page if this many locations fail, or all of fewer.",
)
@click.option("--env", metavar="NAME", help="Tag `env` of the runners. Default: the one that `serve` chooses.")
@click.option(
    "--notify",
    multiple=True,
    metavar="HANDLE",
    callback=options.require_match(HANDLE, "use one handle, such as @pagerduty-web"),
    help="Notify this handle, besides an owner that is one; repeatable.",
)
@click.option(
    "--combine-as",
    default="",
    metavar="NAME",
    help="Page once for all checks, as the site with this name. Default: each check pages by itself.",
)
@click.option(
    "--notify-tickets",
    multiple=True,
    metavar="HANDLE",
    callback=options.require_match(HANDLE, "use one handle, such as @slack-web"),
    help="Handle for SLO tickets; repeatable. Default: the handles of pages, or none with --combine-as.",
)
@click.option(
    "--objective",
    type=click.FloatRange(0, 100, min_open=True, max_open=True),
    default=99.0,
    show_default=True,
    help="Percentage of runs that must pass.",
)
@click.option("--no-slo", is_flag=True, help="Only monitors, no SLOs.")
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write files to this directory, for `sightline datadog plan` and `push`.",
)
@options.json_option
def monitors(out: Path | None, *, as_json: bool, **flags: Any) -> int:
    """Print the monitors and SLOs of journeys and probes as JSON, or write them to files.

    Exit code 2 if a file has errors, 3 if there are no checks; then nothing is written.
    """
    console = Console.detect()
    alerts = _compile(flags, console)
    if not as_json:
        console.findings(alerts.findings, alerts.sources)
    if out is not None and alerts.documents:
        from sightline_slo.files.output import write

        written, deleted = write(out, "journeys", alerts.list_files())
        console.note(f"wrote {len(written)} files to {out}" + (f", deleted {len(deleted)}" if deleted else ""))
    if as_json or (alerts.documents and out is None):
        data = [{"kind": document.kind, "key": document.key, "body": document.body} for document in alerts.documents]
        console.out(dumps(envelope(data, alerts.findings if as_json else ())), end="")
    if has_errors(alerts.findings):
        return ExitCode.ERROR
    if not alerts.documents:
        console.error("no journeys or probes found, or none runs at these locations")
        return ExitCode.NOTHING
    return ExitCode.OK


def _compile(flags: dict[str, Any], console: Console) -> Alerts:
    from sightline_synthetics.alerting.compiler import compile_alerts

    if flags["combine_as"] and not NAME.fullmatch(flags["combine_as"]):
        raise SightlineError("invalid name of a site", where=f"--combine-as {flags['combine_as']}", help=NAME_HELP)
    catalog = options.read_catalog(flags["directory"])
    policy = Policy(
        env=_choose_env(flags["env"], flags["directory"], console),
        locations=flags["locations"],
        min_locations=flags["min_locations_failed"],
        notify=flags["notify"],
        objective=None if flags["no_slo"] else flags["objective"],
        combine_as=flags["combine_as"],
        notify_tickets=flags["notify_tickets"],
    )
    alerts = compile_alerts(catalog, policy)
    if unheard := [check.name for check in alerts.checks if not policy.list_handles(check)]:
        names = ", ".join(unheard[:5]) + (", …" if len(unheard) > 5 else "")
        console.warn(f"the monitors of {names} notify nobody: use --notify, or an owner such as @slack-web")
    return alerts


def _choose_env(given: str | None, directory: Path | None, console: Console) -> str:
    """Return the value of `--env`, else the tag that a runner would choose."""
    from sightline_synthetics.catalog import find_directory
    from sightline_synthetics.runner_env import RunnerTags, normalize_env
    from sightline_telemetry.settings import DEFAULT_ENV

    tags = RunnerTags.find(find_directory(os.environ, directory), "", console)
    chosen = tags.choose(given or "", os.environ)
    if given is not None:
        stored = normalize_env(given)
        if chosen.value not in {stored, given}:
            console.warn(f"the monitors read env:{stored}, but a runner with `--env {given}` sends another tag")
        return stored
    chosen.require_one("--env ")
    return normalize_env(chosen.value or DEFAULT_ENV)
