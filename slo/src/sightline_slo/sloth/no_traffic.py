"""What Sloth's rules cannot measure: ratios without traffic, and series that only differ in a label of the rules."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from sightline_slo.promql.labels import Carried, find_label
from sightline_slo.promql.ratios import never_zero
from sightline_slo.promql.tree import parse_query

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_slo.sloth.model import Spec


_SUM = re.compile(r"\s*sum\s*\(\s*(?:rate|increase)\s*\([^()]*\)\s*\)\s*")


class SpecsToCheck(dict[str, str]):
    """The texts of specs that the strict reader should check, by path.

    `quiet` are the SLOs that can divide by zero, `overwritten` those whose series differ in a label of the rules.
    """

    def __init__(self) -> None:
        super().__init__()
        self.quiet: list[str] = []
        self.overwritten: list[tuple[str, str]] = []

    def add(self, spec: Spec) -> None:
        """Find such SLOs in a spec."""
        self.quiet += find_quiet(spec)
        self.overwritten += find_overwritten(spec)

    def describe(self) -> str:
        """Return the warnings about them."""
        found = "".join(
            f"warning[SLO037]: the rules of `{key}` set the label `{label}`, in which its series differ; Prometheus"
            " refuses them\n  = help: give the label of the rules another name, or use `sightline slo compile`\n"
            "  = see: sightline rule SLO037\n"
            for key, label in self.overwritten
        )
        return found + (_describe_quiet(self.quiet) if self.quiet else "")


def find_quiet(spec: Spec) -> Iterator[str]:
    """Yield the IDs of the SLOs whose total query can return 0."""
    for slo in spec.slos:
        total = slo.events[1] if slo.events is not None else None
        # Parsing takes a third of the time, and nearly all queries are a sum of rates.
        if total is not None and (_SUM.fullmatch(total) or not never_zero(parse_query(total))):
            yield slo.id


def find_overwritten(spec: Spec) -> Iterator[tuple[str, str]]:
    """Yield the ID of an SLO and each label that overwrites that of its series."""
    for slo in spec.slos:
        alerts = [alert for alert in (slo.page, slo.ticket) if not alert.disable]
        names = dict.fromkeys(slo.labels)
        names |= {name: None for alert in alerts for name, text in alert.labels.items() if "{{" not in text}
        for query in slo.events or (slo.raw or "",):
            if _SUM.fullmatch(query):
                continue
            parsed = parse_query(query)
            for name in [name for name in names if find_label(parsed, name) is Carried.DIFFERENT]:
                names.pop(name)
                yield slo.id, name


def _describe_quiet(ids: Sequence[str]) -> str:
    """Return one warning for all of them, as most specs are written like this."""
    which = f"`{ids[0]}`" if len(ids) == 1 else f"{len(ids)} SLOs, such as `{ids[0]}`,"
    return (
        f"warning[SLO034]: without traffic the error ratio of {which} is NaN, and so is the budget for a whole period\n"
        "  = help: write `(… > 0)` around the total query, or use `sightline slo compile`\n"
        "  = see: sightline rule SLO034\n"
    )
