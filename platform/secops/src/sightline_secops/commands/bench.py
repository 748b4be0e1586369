"""Measure the detector: on public attack logs, on a generated company, or on your own labelled logs.

These commands report and do not judge: the exit code is 0 whatever the figures are.
"""

from dataclasses import asdict, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.outputs.log import visible
from sightline_core.quantities import count_of
from sightline_secops.commands._options import FOLDER, json_option, print_json
from sightline_secops.model.settings import Settings

if TYPE_CHECKING:
    from sightline_secops.bench.generator import Episodes
    from sightline_secops.bench.public_dataset import Half
    from sightline_secops.bench.trial_series import Scenario

_SCENARIOS = ("normal", "threefold", "changes")
_DETECTORS = {"both": Settings(), "knowledge": Settings(learning=False), "learned": Settings(knowledge=False)}
_FORMER_EPISODES: dict[str, Episodes] = {"unseen": "development-2", "held-out": "development-3"}


class _EpisodesChoice(click.Choice):  # type: ignore[type-arg]  # not generic in older versions of click
    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> str:
        """Also accept a former name, and keep it, because the JSON repeats it."""
        return str(value) if value in _FORMER_EPISODES else super().convert(value, param, ctx)


_folder_argument = click.argument("folder", type=click.Path(exists=True, file_okay=False, path_type=Path))
_events_option = click.option(
    "--events",
    type=click.IntRange(20_000, 20_000_000),
    default=1_000_000,
    show_default=True,
    help="About this many harmless events in 14 days.",
)
_episodes_option = click.option(
    "--episodes",
    type=_EpisodesChoice(["development", "development-2", "development-3", "reserve", "none"]),
    default="development",
    show_default=True,
    help="The attacks. The detector was tuned on all sets but `reserve`; tune nothing on that one.",
)


@click.group("bench", help=__doc__)
def command() -> None:
    """Group the measurements."""


@command.command("cloudtrail")
@_folder_argument
@click.option(
    "--half",
    type=click.Choice(["first", "second", "whole"]),
    default="first",
    show_default=True,
    help="The events to judge. The detector was not tuned on the second half; tune nothing on it.",
)
@click.option("--seeds", type=click.IntRange(1, 100), default=5, show_default=True, help="For the random baselines.")
@json_option
def compare_detectors(folder: Path, *, half: Half, seeds: int, as_json: bool) -> None:
    """Compare seven detectors on a public CloudTrail set.

    FOLDER is a copy of https://github.com/invictus-ir/aws_dataset.
    """
    from sightline_secops.bench.baseline_comparison import compare
    from sightline_secops.bench.public_dataset import load
    from sightline_secops.bench.tables import format_comparison

    comparison = compare(load(folder, half), seeds)
    _print_result({"half": half, **asdict(comparison)}, format_comparison(comparison), as_json=as_json)


@command.command("company")
@click.option("--seeds", type=click.IntRange(1, 1000), default=2, show_default=True, help="Runs of each scenario.")
@click.option("--first-seed", type=click.IntRange(0, 10**9), default=1, show_default=True, help="The others follow it.")
@click.option(
    "--scenario",
    "scenarios",
    type=click.Choice(_SCENARIOS),
    multiple=True,
    default=_SCENARIOS,
    help="`threefold` load from day 8 on, or `changes`: a roll-out and slow poisoning. Repeatable; default: all.",
)
@_episodes_option
@_events_option
@click.option(
    "--budget", type=click.IntRange(1, 1000), default=Settings().budget, show_default=True, help="Incidents a day."
)
@click.option("--only", type=click.Choice(["knowledge", "learned"]), help="Use only this part of the detector.")
@json_option
def try_company(
    *,
    seeds: int,
    first_seed: int,
    scenarios: tuple[Scenario, ...],
    episodes: Episodes,
    events: int,
    budget: int,
    only: str | None,
    as_json: bool,
) -> None:
    """Try the detector on generated companies."""
    from sightline_core.progress import Progress, progress_line
    from sightline_secops.bench.tables import format_summaries
    from sightline_secops.bench.trial_series import TrialJob, run_jobs, summarise

    console, settings = Console.detect(), replace(_DETECTORS[only or "both"], budget=budget)
    trials: dict[Scenario, list[Any]] = {scenario: [] for scenario in scenarios}
    jobs = [
        TrialJob(scenario, first_seed + number, events, _FORMER_EPISODES.get(episodes, episodes), settings)
        for scenario in trials
        for number in range(seeds)
    ]
    progress = Progress("runs", progress_line(console))
    progress.expect(len(jobs))
    for job, trial in zip(jobs, run_jobs(jobs), strict=True):
        trials[job.scenario].append(trial)
        progress.step()
    console.redraw("")
    summaries = {str(scenario): summarise(runs, settings.budget) for scenario, runs in trials.items()}
    data = {
        "episodes": episodes,
        "first_seed": first_seed,
        "scenarios": {name: {**asdict(summaries[name]), "trials": list(map(asdict, trials[name]))} for name in trials},
    }
    _print_result(data, format_summaries(summaries), as_json=as_json)


@command.command("logs")
@_folder_argument
@json_option
def try_logs(folder: Path, *, as_json: bool) -> None:
    """Try the detector on labelled logs.

    FOLDER has the folder `logs` and the file `truth.json`, as `generate` writes them.
    """
    from sightline_secops.bench.ground_truth import LOGS, TRUTH, read_truth
    from sightline_secops.bench.tables import format_summaries
    from sightline_secops.bench.trial import run_trial
    from sightline_secops.bench.trial_series import summarise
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
    _print_result({**asdict(summary), "trials": [asdict(trial)]}, text, as_json=as_json)


@command.command("generate")
@click.argument("folder", type=FOLDER)
@click.option("--seed", type=click.IntRange(0, 10**9), default=1, show_default=True, help="Decides everything.")
@_episodes_option
@_events_option
@json_option
def write_logs(folder: Path, *, seed: int, episodes: Episodes, events: int, as_json: bool) -> None:
    """Write the raw logs of a generated company, with ten attacks.

    FOLDER must be new or empty. It gets the folder `logs`, and `truth.json`, which says what the attacks are.
    """
    from sightline_secops.bench.generator import generate, write_run
    from sightline_secops.bench.ground_truth import LOGS, TRUTH

    run = generate(seed, events=events, episodes=_FORMER_EPISODES.get(episodes, episodes))
    count, logs, truth = write_run(run, folder), folder / LOGS, folder / TRUTH
    data = {"events": count, "episodes": len(run.episodes), "logs": str(logs), "truth": str(truth)}
    text = (
        f"wrote {count:,} events of {run.days} days to {logs}, and {count_of(len(run.episodes), 'attack')} to {truth}"
    )
    _print_result(data, text, as_json=as_json)


def _print_result(data: dict[str, Any], text: str, *, as_json: bool) -> None:
    if as_json:
        print_json(Console.detect(), data)
    else:
        Console.detect().out_lines(text)
