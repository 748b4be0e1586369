"""Verify every signed file of every run, and list the runs.

Exit codes: 1 if something was changed, added or removed, 3 if there is no run.
"""

from pathlib import Path

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import count_of


@click.command("verify", help=__doc__)
@_options.anchor_option
@_options.config_option
@_options.json_option
def command(anchor: str | None, file: Path, *, as_json: bool) -> int:
    """Print the runs whose records verify, oldest first, and all problems."""
    from sightline_compliance.evidence.history import check_anchor, find_problems, read_history
    from sightline_core.outputs.log import visible

    console = Console.detect()
    configuration = _options.require_configuration(file, console, as_json=as_json)
    history = read_history(configuration, _options.read_clock())
    problems = list(filter(None, [check_anchor(history, anchor or ""), *find_problems(configuration, history)]))
    runs = [
        {
            "number": run.number,
            "time": format_timestamp(run.time),
            "digest": record.digest,
            "checks": len(run.observations),
        }
        for entry in reversed(history)
        if (run := entry.run) and (record := entry.file)
    ]
    if history and history[-1].number > 1:
        console.warn(f"the history begins with run {history[-1].number}: earlier runs were removed")
    if as_json:
        console.out(dumps(envelope({"runs": runs, "problems": problems})), end="")
    else:
        for listed in runs:
            console.out("run {number}: {time} {digest}".format_map(listed))
        for problem in problems:
            console.out(console.paint("problem: ", "red", product=True) + visible(problem))
        console.out(f"{count_of(len(runs), 'run')}, {count_of(len(problems), 'problem')}")
    if problems:
        return ExitCode.FAILED
    return ExitCode.OK if runs else ExitCode.NOTHING
