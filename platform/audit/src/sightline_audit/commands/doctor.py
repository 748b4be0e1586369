"""Check that a page would reach somebody.

Names muted alerts, unknown handles and queries without data, and checks the site, keys, permissions, extras and
programs. In Prometheus, checks that the rules are loaded, current and healthy; in Jaeger, that there are traces.
Lets Datadog validate one monitor of each kind, and tries the queries and requests that Sightline needs.
Nothing is written. Exit code 1 if a check fails.
"""

import time
from collections import Counter

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.progress import progress_line
from sightline_core.quantities import count_of

_LABELS = {
    "ok": ("ok  ", "green"),
    "failed": ("FAIL", "red"),
    "warning": ("warn", "yellow"),
    "unknown": ("?   ", "yellow"),
}
_JSON_FIELDS = ("state", "subject", "message", "help", "where")


@click.command("doctor", help=__doc__)
@click.option("--env", metavar="NAME", help="Only this environment. Default: all.")
@click.option("--since", type=DurationOption(), default="1d", show_default=True, help="How far back to look for data.")
@click.option("--read-only", is_flag=True, help="The key is not for a push, so it needs no permission to write.")
@click.option("--summary", is_flag=True, help="Print no names, queries or values, for a bug report.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(env: str | None, since: float, *, as_json: bool, read_only: bool = False, summary: bool = False) -> int:
    """Print the verdicts."""
    from sightline_audit.doctor.runner import examine
    from sightline_audit.doctor.summary import summarize

    console, now = Console.detect(), int(time.time())
    verdicts = list(examine(env, (max(now - int(since), 0), now), progress_line(console), read_only=read_only))
    counts = Counter(verdict.state for verdict in verdicts)
    if summary:
        verdicts = summarize(verdicts)
    if as_json:
        console.out(
            dumps(envelope([{name: getattr(each, name) for name in _JSON_FIELDS} for each in verdicts])), end=""
        )
    else:
        for verdict in verdicts:
            line = verdict.line or f"{verdict.subject}: {verdict.message}"
            console.out(f"{console.paint(*_LABELS[verdict.state], product=True)} {line}")
            for label, text in (("-->", verdict.where), ("= help:", verdict.help)):
                if text and verdict.state != "ok":
                    console.out(f"       {label} {text}")
        warnings = f"{count_of(counts['warning'], 'warning')}, " if counts["warning"] else ""
        console.note(f"{counts['ok']} passed, {counts['failed']} failed, {warnings}{counts['unknown']} not checked")
    return ExitCode.FAILED if counts["failed"] else ExitCode.OK
