"""Find the monitors of an organisation that cannot fire, reach nobody or are noisy.

Needs only DD_SITE and DD_BEARER_TOKEN; without them, it reads the local backend. Nothing is written to Datadog,
and at most a third of each rate limit is used. After an interruption, the same command goes on.

Exit code 1 for a fault that no tag accepts and no baseline has, 2 if a request failed, and 3 if nothing could be
checked.
"""

import os
import time
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.atomic_files import write_text
from sightline_core.console import Console
from sightline_core.earlier_reports import ReportPath
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.garbage_collector import collect_rarely
from sightline_core.progress import progress_line
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_audit.audit.model import Report

_REPORT = ReportPath(r'<title>Monitor audit<|\A# Monitor audit\n|(\A|\n)[\d,]+ dead pages?[,\n]|"dead_pages": ')
_FORMATS = {".html": "html", ".json": "json", ".md": "markdown", ".txt": "text"}


@click.command("audit", help=__doc__)
@click.option("--team", metavar="NAME", help="Only the monitors and SLOs with the tag team:NAME.")
@click.option(
    "--tag", "tags", metavar="TAG", multiple=True, help="Only those with this tag. Repeat it to require more."
)
@click.option(
    "-o",
    "--output",
    "outputs",
    type=_REPORT,
    multiple=True,
    help="Also write the report to this .html, .md, .json or .txt file. Can be repeated.",
)
@click.option(
    "--baseline",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Fail only for faults that are not in this earlier JSON report.",
)
@click.option("--format", "form", type=click.Choice(sorted(_FORMATS.values())), help="What to print. Default: text.")
@click.option("--json", "as_json", is_flag=True, help="Same as --format json.")
@click.option("--all", "show_all", is_flag=True, help="List every monitor and SLO in the terminal, not only faults.")
@click.option("--max-replays", type=click.IntRange(0), default=200, show_default=True, help="Pages come first.")
@click.option("--replay-days", type=click.IntRange(1, 7), default=1, show_default=True, help="The history to replay.")
@click.option("--no-replay", is_flag=True, help="Same as --max-replays 0.")
@click.option("--restart", is_flag=True, help="Do not go on from an unfinished audit.")
def command(
    team: str | None,
    tags: tuple[str, ...],
    outputs: tuple[Path, ...],
    form: str | None,
    *,
    as_json: bool,
    show_all: bool,
    max_replays: int,
    replay_days: int,
    no_replay: bool,
    restart: bool,
    baseline: Path | None = None,
) -> int:
    """Audit the organisation, and print the report."""
    from sightline_audit.audit.baseline import read_baseline
    from sightline_audit.audit.checkpoint import Checkpoint
    from sightline_audit.audit.runner import Audit, Request
    from sightline_audit.health.reader import DAY_S
    from sightline_datadog import settings
    from sightline_datadog.sites import find_app
    from sightline_datadog.sync.cache import find_cache_file
    from sightline_datadog.throttling import ThrottledTransport

    for output in outputs:
        _check_output(output)
    earlier = read_baseline(baseline) if baseline else None
    console = Console.detect()
    target = settings.resolve(os.environ)
    if team is not None:
        tags = (*tags, f"team:{team.removeprefix('team:')}")
    source = ", ".join([target.describe(), *tags])
    console.note(f"target: {source}")
    checkpoint = Checkpoint.load(find_cache_file(target, "audit", os.environ), int(time.time()))
    if restart:
        checkpoint.forget_results(int(time.time()))
    if checkpoint.findings:
        console.note(f"going on from an unfinished audit with {count_of(len(checkpoint.findings), 'result')}")
    tell = progress_line(console)
    transport = ThrottledTransport(target, checkpoint.usage, tell)
    app = target.host if target.local else find_app(target.host, os.environ.get("DD_SITE", ""))
    request = Request(source, app, tags, 0 if no_replay else max_replays, replay_days * DAY_S, earlier)
    audit = Audit(transport, request, checkpoint, tell)
    with collect_rarely():
        report = audit.run()
    try:
        for output in outputs:
            _write(output, report)
    finally:
        _print(console, report, "json" if as_json else form or "text", show_all=show_all)
    console.note("; ".join([f"sent {count_of(transport.requests, 'request')}", *(f"wrote {path}" for path in outputs)]))
    is_unfinished = audit.has_more or transport.was_cut_short
    if not is_unfinished:
        checkpoint.forget_results(int(time.time()))
    can_go_on = checkpoint.save() and is_unfinished
    if is_unfinished or not report.is_complete:
        advice = "run the same command again within a day to go on" if can_go_on else "see what was left out"
        console.error(f"the audit is incomplete; {advice}")
        return ExitCode.INTERRUPTED if audit.was_interrupted else ExitCode.ERROR
    return _choose_exit_code(report)


def _check_output(path: Path) -> None:
    """Refuse a file before the audit, which may take minutes."""
    if path.suffix not in _FORMATS:
        raise click.BadParameter(f"{path} must end with one of {', '.join(_FORMATS)}", param_hint="--output")
    if not path.parent.is_dir():
        raise click.BadParameter(f"the folder {path.parent} does not exist", param_hint="--output")


def _write(path: Path, report: Report) -> None:
    try:
        write_text(path, _format(report, _FORMATS[path.suffix]))
    except OSError as error:
        fix = "choose another --output; the next run reuses the data that this one has read"
        raise SightlineError("cannot write the report", where=str(path), why=str(error.strerror), help=fix) from error


def _format(report: Report, form: str) -> str:
    from sightline_audit.audit import page, text

    if form == "text":
        return "\n".join(text.format_lines(report, lambda words, _style: words, show_all=True)) + "\n"
    return {"html": page.format_page, "json": text.format_json, "markdown": text.format_markdown}[form](report)


def _print(console: Console, report: Report, form: str, *, show_all: bool) -> None:
    from sightline_audit.audit.text import format_lines
    from sightline_audit.health.findings import Health

    if form != "text":
        console.out(_format(report, form), end="")
        return
    for line in format_lines(report, lambda words, style: console.paint(words, style, product=True), show_all=show_all):
        console.out(line)
    if not show_all and any(entry.health is Health.NOT_CHECKED for entry in report.entries):
        console.note("--all and the files of --output give the reason for each one that was not checked")


def _choose_exit_code(report: Report) -> int:
    from sightline_audit.audit.model import Status
    from sightline_audit.health.findings import Health

    if report.select(Status.NEW):
        return ExitCode.FAILED
    return ExitCode.NOTHING if all(entry.health is Health.NOT_CHECKED for entry in report.entries) else ExitCode.OK
