"""Which series belong to an SLO.

`service`, `slo` and `sightline_env` identify it. Its other labels are those of the spec, and may be edited at any time.
The environment has a label of our own, because a rule's `env` would replace a server's external label of that name.
"""

from dataclasses import dataclass

from sightline_slo.backends.prometheus.label_conflicts import PREFIX, find_overwritten
from sightline_slo.model import Backend, Slo
from sightline_slo.promql import escape_pattern
from sightline_slo.promql.labels import list_result_labels
from sightline_slo.promql.tree import normalize_query
from sightline_slo.sloth.go.formats import quote
from sightline_slo.telemetry.metrics import label

ENV_LABEL = "sightline_env"


@dataclass(frozen=True, slots=True)
class Identity:
    """The labels of an SLO's rules, and how the rules select their inputs.

    Args:
        labels: those of all its series.
        current: the selector of the series that these rules record.
        history: that of the series which count for a range; they may be older than the label of the environment.
        editable: the names of the spec's own labels, with commas between them.
        grouping: the clause of a sum that keeps the labels of the queries, and merges what an edit has split.
    """

    labels: dict[str, str]
    current: str
    history: str
    editable: str
    grouping: str


def identify(slo: Slo) -> Identity:
    """Return the identity of an SLO that has queries for Prometheus."""
    own = list_labels(slo)
    key = f'service="{slo.service}",slo="{slo.key}"'
    editable = [name for name in own if name not in {"service", "slo", ENV_LABEL}]
    groups = _list_groups(slo, own)
    # Only `by` also merges the series of a label that has been removed from the spec.
    grouping = f"without ({', '.join([ENV_LABEL, *editable])})" if groups is None else f"by ({', '.join(groups)})"
    return Identity(
        own,
        f"{{{key},{match_environment(slo.environment)}}}",
        f"{{{key},{match_environment(slo.environment, or_none=slo.owns_unlabelled)}}}",
        ", ".join(editable),
        grouping,
    )


def list_labels(slo: Slo) -> dict[str, str]:
    """Return the labels of all series that are recorded for an SLO."""
    own = {"service": slo.service, "slo": slo.key}
    if slo.environment:
        own[ENV_LABEL] = slo.environment
    if slo.owner:
        own["owner"] = slo.owner
    for key, value in slo.labels.items():
        own[label(key)] = value
    return own


def match_environment(name: str, *, or_none: bool = False) -> str:
    """Return the matcher for the series of an environment; the empty name matches those without one."""
    if name and or_none:
        return f"{ENV_LABEL}=~{quote(escape_pattern(name) + '|')}"
    return f"{ENV_LABEL}={quote(name)}"


def list_group_labels(slo: Slo) -> tuple[str, ...] | None:
    """Return the labels of the recorded series that come from the queries; None if the queries do not tell."""
    return _list_groups(slo, list_labels(slo))


def _list_groups(slo: Slo, own: dict[str, str]) -> tuple[str, ...] | None:
    names: set[str] = set()
    for query in slo.sli[Backend.PROMETHEUS].queries:
        returned = list_result_labels(normalize_query(query.text))
        if returned is None:
            return None
        names |= returned
    for name in find_overwritten(slo, names & own.keys()) if names else ():
        names.add(PREFIX + name)
        names.update(PREFIX + twice for twice in find_overwritten(slo, [PREFIX + name]))
    return tuple(sorted(names - own.keys()))
