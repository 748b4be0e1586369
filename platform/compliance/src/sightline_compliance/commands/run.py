"""Run the checks, and append their signed observations to the evidence.

Without CHECK, all checks run that are not switched off; otherwise the others keep their earlier evidence. Each run also
signs the declarations and the justifications. A check without a control in scope is only named.

Exit codes: 1 if a check failed or could not run, 3 if none is configured.
"""

import os
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_compliance.checking import Check
    from sightline_compliance.evidence.model import Observation
    from sightline_compliance.project_loader import Configuration


@click.command("run", help=__doc__)
@click.argument("names", nargs=-1, metavar="[CHECK]...")
@_options.config_option
@_options.json_option
def command(names: tuple[str, ...], file: Path, *, as_json: bool) -> int:
    """Print each outcome as it arrives, then the totals and the digest of the run."""
    from sightline_compliance.assessment.model import State, spell
    from sightline_compliance.evidence.check_runner import observe
    from sightline_compliance.evidence.model import CheckOutcome
    from sightline_compliance.evidence.writer import open_signer, record_run
    from sightline_compliance.reports import json_report, terminal

    console, clock = Console.detect(), _options.read_clock
    configuration = _options.require_configuration(file, console, as_json=as_json, for_run=True)
    checks = _choose(configuration, names)
    signer = open_signer(configuration, clock())
    observations = []
    ignored: list[Observation] = []
    for observation in observe(configuration, checks, clock, os.environ):
        frameworks = {name.partition(":")[0] for name in configuration.checks[observation.check].controls}
        if frameworks.isdisjoint(configuration.spec.frameworks):
            if observation.outcome is not CheckOutcome.NOT_CONFIGURED:
                ignored.append(observation)
            continue
        observations.append(observation)
        if not as_json and observation.outcome is not CheckOutcome.NOT_CONFIGURED:
            console.out(terminal.describe_observation(observation, console))
    if ignored:
        listed = ", ".join(f"{item.check} ({spell(item.outcome)})" for item in ignored)
        console.warn(f"configured, but not recorded, because `frameworks` has none of their controls: {listed}")
    run, digest = record_run(configuration, observations, signer, clock)
    assessment = _options.assess_project(configuration, console, None, None)
    outcomes = {observation.check: observation.outcome for observation in observations}
    if as_json:
        whole = json_report.describe_assessment(assessment, assessment.verdicts.values())
        console.out(dumps(envelope(whole | {"outcomes": outcomes})), end="")
    else:
        absent = {name for name, item in assessment.evidence.items() if item.state is State.ABSENT}
        wanted = [observation for observation in observations if observation.check not in absent]
        lines = [*terminal.describe_unconfigured(wanted, console), "", *terminal.describe_summary(assessment)]
        console.out_lines("\n".join([*lines, "", f"run {run.number}: {digest}"]))
    if {CheckOutcome.FAILED, CheckOutcome.ERROR} & set(outcomes.values()):
        return ExitCode.FAILED
    return ExitCode.OK if CheckOutcome.PASSED in outcomes.values() else ExitCode.NOTHING


def _choose(configuration: Configuration, names: tuple[str, ...]) -> list[Check]:
    from sightline_core.suggestions import suggestion

    checks = configuration.checks
    for name in names:
        if name not in checks:
            raise click.UsageError(f"unknown check {name!r}; " + suggestion(name, checks, f"use {', '.join(checks)}"))
        if configuration.spec.find_settings(name).not_applicable:
            raise click.UsageError(f"{name} is switched off; remove its `not_applicable` from `checks`")
    chosen = dict.fromkeys(names or checks)
    return [checks[name] for name in chosen if not configuration.spec.find_settings(name).not_applicable]
