"""Measure the detector on a generated company, or beside other detectors on public attack logs.

Run it as `python -m benchmarks.detector`. docs/development/secops.md has the method and the figures.
"""

from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import click

from benchmarks.detector.attacks import ATTACK_SETS
from benchmarks.detector.baseline_comparison import compare, format_comparison
from benchmarks.detector.company_trials import Scenario, TrialJob, run_jobs
from benchmarks.detector.public_dataset import Half, load
from sightline_core.console import Console
from sightline_core.progress import Progress, progress_line
from sightline_secops.bench.summary import summarise
from sightline_secops.bench.tables import format_summaries
from sightline_secops.commands._options import json_option
from sightline_secops.commands.bench import events_option, folder_argument, print_result
from sightline_secops.model.settings import Settings

_SCENARIOS = ("normal", "threefold", "changes")
_DETECTORS = {"both": Settings(), "knowledge": Settings(learning=False), "learned": Settings(knowledge=False)}


@click.group(help=__doc__)
def main() -> None:
    pass


@main.command("cloudtrail")
@folder_argument
@click.option(
    "--half",
    type=click.Choice(["first", "second", "whole"]),
    default="first",
    show_default=True,
    help="Which half of the events to score. The second half is held out: do not tune the detector on it.",
)
@click.option("--seeds", type=click.IntRange(1, 100), default=5, show_default=True, help="For the random baselines.")
@json_option
def compare_detectors(folder: Path, *, half: Half, seeds: int, as_json: bool) -> None:
    """Compare seven detectors on a public CloudTrail set.

    FOLDER is a copy of https://github.com/invictus-ir/aws_dataset.
    """
    comparison = compare(load(folder, half), seeds)
    print_result({"half": half, **asdict(comparison)}, format_comparison(comparison), as_json=as_json)


@main.command("company")
@click.option("--seeds", type=click.IntRange(1, 1000), default=2, show_default=True, help="Runs of each scenario.")
@click.option("--first-seed", type=click.IntRange(0, 10**9), default=1, show_default=True, help="The others follow it.")
@click.option(
    "--scenario",
    "scenarios",
    type=click.Choice(_SCENARIOS),
    multiple=True,
    default=_SCENARIOS,
    help="`threefold` triples the load from day 8; `changes` adds a roll-out and slow poisoning. Repeatable.",
)
@click.option(
    "--episodes",
    type=click.Choice(list(ATTACK_SETS)),
    default="development",
    show_default=True,
    help="The set of attacks to include. Only `reserve` is held out: do not tune the detector on it.",
)
@events_option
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
    episodes: str,
    events: int,
    budget: int,
    only: str | None,
    as_json: bool,
) -> None:
    """Try the detector on generated companies."""
    console, settings = Console.detect(), replace(_DETECTORS[only or "both"], budget=budget)
    trials: dict[Scenario, list[Any]] = {scenario: [] for scenario in scenarios}
    jobs = [
        TrialJob(scenario, first_seed + number, events, episodes, settings)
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
    print_result(data, format_summaries(summaries), as_json=as_json)


if __name__ == "__main__":
    main()
