"""Decide by a policy and the state of the SLOs whether to deploy.

Exit code 0 to go ahead, 1 if deployments are frozen, 2 if the source does not answer, 3 if there is no SLO. SPECS limit
it to their SLOs.
"""

from __future__ import annotations

import datetime as dt

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.quantities import count_of
from sightline_slo.commands._status import read_statuses, source_options


@click.command("gate", help=__doc__)
@source_options
@click.option(
    "--policy", "policy_file", required=True, metavar="FILE", help="File with the policy; see docs/slo/README.md."
)
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(
    specs: tuple[str, ...],
    variables: tuple[str, ...],
    project: str | None,
    prometheus: str | None,
    policy_file: str,
    *,
    as_json: bool,
) -> int:
    """Read the policy and the status of the SLOs, and print which rules apply."""
    from sightline_slo.files.specs import read as read_files
    from sightline_slo.gate import evaluation
    from sightline_slo.gate.policy import read as read_policy

    console = Console.detect()
    sources = read_files([policy_file])
    policy, findings = read_policy("".join(sources.values()), next(iter(sources), policy_file))
    if policy is None:
        if as_json:
            console.out(dumps(envelope(None, findings)), end="")
        else:
            console.findings(findings, sources)
        return ExitCode.FAILED
    today = dt.datetime.now(dt.UTC).date()
    # Datadog's burn rates are computed from the history; Prometheus has a series of them.
    history = not prometheus and any(rule.burn_rate_above is not None for rule in policy.rules)
    statuses, source, now = read_statuses(specs, variables, project, prometheus, console, history=history)
    verdicts = evaluation.evaluate_policy(policy, statuses, today)
    findings = [*findings, *evaluation.find_unused_exceptions(policy, statuses, today)]
    frozen = any(verdict.freezes for verdict in verdicts)
    if as_json:
        data = {"source": source, "at": now, "frozen": frozen, "verdicts": [verdict.as_data() for verdict in verdicts]}
        console.out(dumps(envelope(data, findings)), end="")
    else:
        console.findings(findings, sources)
        for verdict in verdicts:
            console.out(verdict.text())
        answer = "deployments are frozen" if frozen else "deployments are allowed" if statuses else "no SLO found"
        console.note(f"{answer}: {count_of(len(statuses), 'SLO')} from {source}")
    assert not has_errors(findings)  # noqa: S101 - a policy with errors has returned above
    if not statuses:
        return ExitCode.NOTHING
    return ExitCode.FAILED if frozen else ExitCode.OK
