"""Checks that compare the queries of an SLI with each other and with the groups of the SLO."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_slo.model import Backend, Events, Slo
from sightline_slo.promql.tree import parse_query, result_labels

_BRACES = re.compile(r"\{((?:[^{}\"]|\"(?:[^\"\\]|\\.)*\")*)\}")
_PART = re.compile(r"(?:[^,\"]|\"(?:[^\"\\]|\\.)*\")+")
_SPACE = re.compile(r"(\"(?:[^\"\\]|\\.)*\")|\s+")


@rule(
    "SLO039",
    "two equal queries",
    "Both queries of the SLI count the same events, so either all events are bad or none is.",
    fix="Select only the bad events with `error_query`, or only the good ones with `good_query`.",
)
def check_queries_differ(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Compare the queries regardless of spaces and of the order of their filters."""
    for sli in slo.sli.values():
        counted = (sli.bad or sli.good) if isinstance(sli, Events) else None
        if counted is None or not isinstance(sli, Events) or _normalize(counted.text) != _normalize(sli.total.text):
            continue
        kind, always = ("error", "everything fails") if sli.bad else ("good", "nothing ever fails, and no alert fires")
        what = f"the {kind} query is the same as the total query"
        yield Finding(what, counted.span, always, f"select only {'bad' if sli.bad else 'good'} events")


def _normalize(query: str) -> str:
    bare = _SPACE.sub(lambda found: found[1] or "", query)
    return _BRACES.sub(lambda found: f"{{{','.join(sorted(_PART.findall(found[1])))}}}", bare)


@rule(
    "SLO046",
    "PromQL without the labels of `by`",
    "The SLO is measured for each value of the labels in `by`, but a query adds these values up. All of them get one "
    "error budget, in which the failures of a small one can be hidden.",
    fix="Aggregate by the labels of `by`: `sum by (service) (…)`.",
    severity=Severity.WARNING,
)
def check_promql_groups(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report queries whose result has no labels. Others may have those of `by` under other names, such as `job`."""
    sli = slo.sli.get(Backend.PROMETHEUS)
    for query in sli.queries if sli and slo.by else ():
        if result_labels(parse_query(query.text)) == frozenset():
            names = " and ".join(f"`{each}`" for each in slo.by)
            yield Finding(
                f"the SLO is measured by {names}, but the query is not",
                query.span,
                help=f"aggregate with `sum by ({', '.join(slo.by)}) (…)`",
            )
            return
