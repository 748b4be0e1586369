"""The command `sightline investigate`."""

import os
import time
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.http_client import without_credentials
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.project.choice import Choice, choose_tag
from sightline_core.project.discovery import find_project, find_valid_project
from sightline_core.time_options import parse_time, read_time
from sightline_datadog import settings
from sightline_investigation.model import Question, Report
from sightline_investigation.output.json_fields import to_fields
from sightline_investigation.output.markdown import format_markdown
from sightline_investigation.output.text import format_text
from sightline_investigation.sources.choice import choose_server

if TYPE_CHECKING:
    from sightline_investigation.watch.jaeger_watcher import PageSelection
    from sightline_investigation.watch.monitors import Selection

__all__ = ["main", "parse_time"]

_FILES = click.Path(exists=True, path_type=Path)
_SOURCES = {"files": "files in", "local": "local backend at", "datadog": "Datadog's API at", "jaeger": "Jaeger at"}

_STATE = Path(".run/watch")


@click.command("investigate")
@click.option("--monitor", type=click.IntRange(1), metavar="ID", help="Explain the alert of this monitor.")
@click.option("--slo", metavar="KEY", help="Explain why this SLO burns.")
@click.option("--service", metavar="NAME", help="Explain what changed for this service.")
@click.option("--env", default="", metavar="ENV",
              help="An environment of sightline.yaml, or a tag `env`. Default: the alert's or the data's.")  # fmt: skip
@click.option("--from", "start", metavar="TIME", help="Start of the problem. Default: found in the data.")
@click.option("--to", "end", metavar="TIME", help="End. Default: now, or the end of the files.")
@click.option("--files", type=_FILES, metavar="DIR", help="Read OTLP JSON files, also compressed.")
@click.option("--baseline-files", type=_FILES, metavar="DIR", help="Add these healthy files to the baseline.")
@click.option("--jaeger", metavar="URL", help="Jaeger query URL. Default: `jaeger` in sightline.yaml.")
@click.option("--source", type=click.Choice(["local", "datadog"]),
              help="Default: Jaeger if configured; datadog if DD_SITE or DD_HOST is set; else local.")  # fmt: skip
@click.option("--format", "form", type=click.Choice(["text", "markdown", "json"]),
              help="Default: text. markdown has a timeline.")  # fmt: skip
@click.option("--json", "as_json", is_flag=True, help="Print JSON; with --watch, one line for each message.")
@click.option("--watch", is_flag=True, help="Keep running, and report each incident with its cause.")
@click.option("--tag", "tags", multiple=True, metavar="TAG",
              help="Watch the monitors with all these tags. Default: the project's paging monitors.")  # fmt: skip
@click.option("--notify", "urls", multiple=True, metavar="URL",
              help="Also send the messages to Slack, Teams or a URL. Default: SIGHTLINE_NOTIFY_URL.")  # fmt: skip
@click.option("--event", is_flag=True, help="Also write the messages to Datadog as events.")
@click.option("--test-message", is_flag=True, help="Send a test message to each receiver; exit with 1 if one fails.")
@click.option("--state", type=click.Path(file_okay=False, path_type=Path), metavar="DIR",
              help=f"Keep the open incidents in this folder. Default: {_STATE}.")  # fmt: skip
@click.option("--interval", "interval_s", type=DurationOption(1, "day"),
              help="Time between polls. Default: 30s (Datadog), 15s (Alertmanager), 5s (local).")  # fmt: skip
@click.option("--listen", metavar="HOST:PORT", help="Serve the health checks /healthz and /livez.")
def main(
    *,
    monitor: int | None,
    slo: str | None,
    service: str | None,
    env: str,
    start: str | None,
    end: str | None,
    files: Path | None,
    baseline_files: Path | None,
    source: str | None,
    form: str | None,
    as_json: bool,
    jaeger: str | None = None,
    watch: bool = False,
    tags: tuple[str, ...] = (),
    urls: tuple[str, ...] = (),
    event: bool = False,
    test_message: bool = False,
    state: Path | None = None,
    interval_s: float | None = None,
    listen: str | None = None,
) -> int:
    """Find the cause of an alert: a service, database, cache, third party, node, zone or tenant.

    It divides the additional failures or time among their causes, and says how sure it is and what to do first.
    Changes that explain nothing are listed apart. Without arguments, it explains what fires now. It only reads.

    With --watch, it polls the paging monitors, and reports each incident with its cause, and then its recovery.

    TIME is ISO 8601 with a zone (2026-05-04T03:02:01Z), Unix seconds or milliseconds, or a time ago (15m).

    Exit code 0 with a cause, 3 without one, 2 after an error.
    """
    now_ms = time.time_ns() // 10**6
    start_ms = None if start is None else read_time("--from", start, now_ms)
    end_ms = None if end is None else read_time("--to", end, now_ms)
    for wrong, message in (
        (
            sum(option is not None for option in (monitor, slo, service)) > 1,
            "use one of --monitor, --slo and --service",
        ),
        ("" in {slo, service}, "the name after --slo or --service is empty"),
        (files and (monitor or slo or source), "--files cannot be used with --monitor, --slo or --source"),
        (jaeger and (files or monitor or source), "--jaeger cannot be used with --files, --monitor or --source"),
        (baseline_files and not files, "--baseline-files needs --files"),
        (files and baseline_files and files.samefile(baseline_files), "--baseline-files must differ from --files"),
        (start_ms and end_ms and start_ms >= end_ms, "--from must be before --to"),
        (start_ms and not files and start_ms >= now_ms, "--from must be in the past"),
        (as_json and form not in {None, "json"}, "use either --json or --format"),
        (
            not watch and (tags or state or interval_s or listen),
            "--tag, --state, --interval and --listen need --watch",
        ),
        (not (watch or test_message) and (urls or event), "--notify and --event need --watch or --test-message"),
        (
            test_message and (monitor or slo or service or start or end or files or form == "markdown"),
            "--test-message investigates nothing, and prints text or JSON; use it with the options of --watch",
        ),
        (
            watch and (monitor or slo or service or start or end or files or form == "markdown"),
            "--watch explains whatever fires, as text or JSON; choose its monitors with --tag or --env",
        ),
        ("" in map(str.strip, tags), "the tag after --tag is empty"),
    ):
        if wrong:
            raise click.UsageError(message)
    console = Console.detect()
    if test_message:
        from sightline_investigation.watch.command import open_receivers
        from sightline_investigation.watch.receiver_check import check_receivers

        receivers = open_receivers(urls, source, os.environ, event=event)
        return check_receivers(receivers, env, console, as_json=as_json or form == "json")
    # Without its project, a watcher would report the alerts of other teams.
    project = find_project() if watch and not tags else find_valid_project(console.warn)
    choice, tag = choose_tag(project, env)
    reads_jaeger = bool(jaeger) or (not (files or monitor or source) and _prefers_jaeger(choice, watch=watch))
    if reads_jaeger and project and not (jaeger or choice.environments):
        project.select(env)  # raises with the names of its environments
    if watch:
        from sightline_investigation.watch import command

        options = command.WatchOptions(urls, event, state or _STATE, interval_s, listen)
        selection: PageSelection | Selection
        if reads_jaeger:
            from sightline_investigation.watch.jaeger_watcher import select_pages

            selection = select_pages(tags, choice, jaeger)
        else:
            selection = command.select_monitors(tags, choice, tag if env else "")
        command.watch(options, source, selection, os.environ, console, as_json=as_json or form == "json")
        return ExitCode.OK
    # An alert has its own environment, and so have files.
    if env or (service and not files):
        env = tag
    question = Question((service,) if service else (), env, start_ms, end_ms)
    if files:
        from sightline_investigation.sources.files import investigate

        source, place, report = "files", str(files), investigate(question, files, baseline_files)
    elif reads_jaeger:
        source, place, report = _ask_jaeger(jaeger, question, slo, now_ms, choice)
    else:
        source, place, report = _ask_server(source, question, monitor, slo or "", now_ms, choice=choice)
    used = choice if env else choose_tag(project, report.env)[0]
    _print_report(console, report, source, place, used, form="json" if as_json else form)
    return ExitCode.OK if report.causes else ExitCode.NOTHING


def _print_report(console: Console, report: Report, source: str, place: str, used: Choice, *, form: str | None) -> None:
    name = used.name if report.env else None
    named = f"{_SOURCES[source]} {place}"
    if name and name != report.env:
        named += used.describe()
    if form == "json":
        console.out(
            dumps(envelope({"source": source, "location": place, "environment": name, **to_fields(report)})), end=""
        )
    else:
        console.out_lines(format_markdown(report, named) if form == "markdown" else format_text(report, named, console))


def _prefers_jaeger(choice: Choice, *, watch: bool) -> bool:
    """Whether the project names a Jaeger, or has nothing that a watcher of Datadog could follow."""
    environments = choice.environments or (choice.project.environments if choice.project else ())
    if any(env.alertmanagers if watch else env.jaeger for env in environments):
        return True
    parts = [part for env in choice.environments for part in env.parts]
    return watch and bool(parts) and all(part.is_for_prometheus for part in parts)


def _ask_jaeger(
    url: str | None, question: Question, slo: str | None, now_ms: int, choice: Choice
) -> tuple[str, str, Report]:
    from sightline_investigation.sources.jaeger.questions import answer
    from sightline_investigation.sources.jaeger.stack import open_stack

    stack = open_stack(choice.project, choice.require_one(), url)
    report = answer(stack, replace(question, env=stack.env or question.env), slo, now_ms)
    return "jaeger", stack.jaeger.address, report


def _ask_server(
    source: str | None, question: Question, monitor: int | None, slo: str, now_ms: int, *, choice: Choice
) -> tuple[str, str, Report]:
    """Return the source, its address and its report."""
    source, target = choose_server(source, os.environ)
    address = target.host
    if slo and question.env and choice.environments:
        slo = _find_own_slo(slo, choice, address)
    if source == "datadog":
        from sightline_investigation.sources import datadog

        report = datadog.investigate(question, monitor=monitor, slo=slo, environ=os.environ, now_ms=now_ms)
        return "datadog", without_credentials(address), report
    from sightline_investigation.sources import local

    address = without_credentials(address)
    return "local", address, local.investigate(question, monitor=monitor, slo=slo, address=address)


def _find_own_slo(wanted: str, choice: Choice, address: str) -> str:
    """Return the ID of the SLO that has a key in the chosen environments; `wanted` itself if there is none."""
    from sightline_datadog.documents import Kind
    from sightline_datadog.ownership import read_mark
    from sightline_datadog.sync.listing import list_entries
    from sightline_datadog.transport import ClientTransport

    target = settings.resolve({**os.environ, "DD_HOST": address})
    owners = {owner for env in choice.environments for owner in env.owners}
    own = [
        str(slo["id"])
        for slo in list_entries(ClientTransport(target), Kind.SLO)
        if (mark := read_mark(Kind.SLO, slo)) and mark.key == wanted and mark.project in owners
    ]
    return own[0] if len(own) == 1 else wanted
