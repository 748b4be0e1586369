"""The comment on a pull request that changes specs: planned changes, findings and backtest results."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.outputs.markdown import code
from sightline_datadog.reporting.about import About
from sightline_datadog.reporting.comment import comment as planned
from sightline_datadog.reporting.fitting import GITHUB, UNLIMITED, Block, Group, Size

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_datadog.sync.plan import Plan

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
    about = About(_COMMAND, "SLOs", MARK, code(against), f"the output of {code(f'{_COMMAND} --limit 0')}")
    lines = tuple(Block(f"{'  ' if line.startswith(' ') else ''}- {code(line, _MAX_LINE)}\n") for line in backtest)
    more = [Group("\n### Backtest\n\n", lines)] if lines else []
    return planned(
        plan, about, findings, more, limit=Size(limit, GITHUB.octets) if limit else UNLIMITED, effects=effects
    )
