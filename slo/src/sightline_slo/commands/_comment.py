"""The comment on a pull request that changes specs: planned changes, findings and backtest results.

@@What a change of specs means: objectives, the error ratios that alert, and who is notified, before and after.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.outputs.markdown import code
from sightline_datadog.reports.comment import comment as planned
from sightline_datadog.reports.titles import ReportHeader
from sightline_datadog.reports.truncation import GITHUB, UNLIMITED, Block, Group, Size
from sightline_slo.backends.support import datadog_windows
from sightline_slo.model import Backend, Severity
from sightline_slo.windows.notation import prometheus as spell

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_datadog.sync.plan import Plan
    from sightline_slo.model import Slo

MARK = "<!-- sightline-slo-plan -->"
"""The workflow finds its previous comment by this text, and updates it."""
_COMMAND = "sightline slo comment"
_MAX_LINE = 300


def comment(
    plan: Plan | None,
    findings: Sequence[Diagnostic],
    against: str,
    backtest: Sequence[str] = (),
    limit: int = 0,
    *,
    effects: Sequence[Block] = (),
) -> str:
    """Return the comment as Markdown.

    Args:
        plan: the changes that merging would make; None if the specs have errors.
        findings: the findings in the specs.
        against: the Git revision that the specs are compared with.
        backtest: lines about changed pages and tickets, from `report.difference_lines`.
        limit: the maximum number of characters, within GitHub's limit in bytes; 0 for no limit.
        effects: the result of `list_effects`.
    """
    about = ReportHeader(_COMMAND, "SLOs", MARK, code(against), f"the output of {code(f'{_COMMAND} --limit 0')}")
    lines = tuple(Block(f"{'  ' if line.startswith(' ') else ''}- {code(line, _MAX_LINE)}\n") for line in backtest)
    more = [Group("\n### Backtest\n\n", lines)] if lines else []
    return planned(
        plan, about, findings, more, limit=Size(limit, GITHUB.octets) if limit else UNLIMITED, effects=effects
    )


def list_effects(after: Sequence[Slo], before: Sequence[Slo]) -> list[Block]:
    """Return a Markdown list item for each SLO of both revisions that promises or alerts differently."""
    previous = {slo.key: slo for slo in before}
    blocks = []
    for slo in after:
        old, new = _describe(previous.get(slo.key, slo)), _describe(slo)
        lines = [
            f"  - {name}: {old.get(name, 'none')} → **{new.get(name, 'none')}**\n"
            for name in old | new
            if old.get(name) != new.get(name)
        ]
        if lines:
            blocks.append(Block(f"- {code(slo.key)}\n{''.join(lines)}"))
    return blocks


def _describe(slo: Slo) -> dict[str, str]:
    """Return the facts of an SLO by name, in Markdown; the windows are Datadog's if it measures the SLO."""
    facts = {"objective": f"{slo.objective:g} % in {slo.period}"}
    windows = datadog_windows(slo) if Backend.DATADOG in slo.sli else slo.alerting_windows
    for window in windows:
        errors = f"{100 * window.burn_rate * slo.budget:.6g} % errors"
        facts[f"{window.severity} {code(window.name)}"] = (
            f"{errors} over {spell(window.long_s)}/{spell(window.short_s)}"
        )
    if slo.budget_alert is not None:
        facts["budget alert"] = f"{slo.budget_alert.severity} at {slo.budget_alert.used_percent:g} % used"
    if slo.traffic_alert is not None:
        facts["missing traffic"] = f"{slo.traffic_alert.severity} after {slo.traffic_alert.within}"
    for name, minimum in (("events", slo.guard.min_events), ("failures", slo.guard.min_failures)):
        if minimum:
            facts[f"minimum of {name} for an alert"] = str(minimum)
    for severity in Severity:
        if any(alert and alert.severity is severity for alert in (*windows, slo.budget_alert, slo.traffic_alert)):
            handles = sorted(slo.alerts[severity].notify)
            facts |= {f"a {severity} notifies": ", ".join(map(code, handles))} if handles else {}
    return facts
