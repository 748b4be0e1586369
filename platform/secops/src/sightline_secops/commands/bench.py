"""Measure the detector: on your own labelled logs, or on those of a generated company.

These commands report and do not judge: the exit code is 0 whatever the figures are.
"""

from dataclasses import asdict
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.outputs.log import visible
from sightline_core.quantities import count_of
from sightline_secops.commands._options import FOLDER, json_option, print_json
from sightline_secops.model.settings import Settings

folder_argument = click.argument("folder", type=click.Path(exists=True, file_okay=False, path_type=Path))
events_option = click.option(
    "--events",
    type=click.IntRange(20_000, 20_000_000),
    default=1_000_000,
    show_default=True,
    help="About this many harmless events in 14 days.",
)


@click.group("bench", help=__doc__)
def command() -> None:
    """Group the measurements."""


@command.command("logs")
@folder_argument
@json_option
def try_logs(folder: Path, *, as_json: bool) -> None:
    """Try the detector on labelled logs.

    FOLDER has the folder `logs` and the file `truth.json`, as `generate` writes them.
    """
    from sightline_secops.bench.ground_truth import LOGS, TRUTH, read_truth
    from sightline_secops.bench.summary import summarise
    from sightline_secops.bench.tables import format_summaries
    from sightline_secops.bench.trial import run_trial
    from sightline_secops.events.stream import EventStream

    truth, stream = read_truth(folder / TRUTH), EventStream([str(folder / LOGS)])
    trial = run_trial(stream.read(), truth.episodes, Settings(truth.budget, truth.shadow_s), chores=truth.harmless)
    summary = summarise([trial], truth.budget)
    if stream.counts.broken:
        broken = count_of(stream.counts.broken, "record")
        Console.detect().warn(f"{broken} could not be read; `sightline secops replay` says which")
    text = format_summaries({"logs": summary})
    if trial.chores:
        raised = [visible(name) for name, is_raised in trial.chores.items() if is_raised]
        text += f"\n\n{len(raised)} of {count_of(len(trial.chores), 'chore')} raised: {', '.join(raised) or 'none'}"
    print_result({**asdict(summary), "trials": [asdict(trial)]}, text, as_json=as_json)


@command.command("generate")
@click.argument("folder", type=FOLDER)
@click.option("--seed", type=click.IntRange(0, 10**9), default=1, show_default=True, help="Decides everything.")
@click.option(
    "--episodes",
    type=click.Choice(["development", "none"]),
    default="development",
    show_default=True,
    help="The attacks to include. The detector was tuned on `development`.",
)
@events_option
@json_option
def write_logs(folder: Path, *, seed: int, episodes: str, events: int, as_json: bool) -> None:
    """Write the raw logs of a generated company, with ten attacks.

    FOLDER must be new or empty. It gets the folder `logs`, and `truth.json`, which says what the attacks are.
    """
    from sightline_secops.bench.attacks import SCRIPTS
    from sightline_secops.bench.generator import generate, write_run
    from sightline_secops.bench.ground_truth import LOGS, TRUTH

    run = generate(seed, events=events, attacks=() if episodes == "none" else SCRIPTS)
    count, logs, truth = write_run(run, folder), folder / LOGS, folder / TRUTH
    data = {"events": count, "episodes": len(run.episodes), "logs": str(logs), "truth": str(truth)}
    text = (
        f"wrote {count:,} events of {run.days} days to {logs}, and {count_of(len(run.episodes), 'attack')} to {truth}"
    )
    print_result(data, text, as_json=as_json)


def print_result(data: dict[str, Any], text: str, *, as_json: bool) -> None:
    """Print a measurement as JSON or as its table."""
    if as_json:
        print_json(Console.detect(), data)
    else:
        Console.detect().out_lines(text)
