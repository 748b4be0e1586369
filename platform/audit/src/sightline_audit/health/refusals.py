"""Finds the metric queries that Datadog refuses because of their metric's configuration."""

from collections.abc import Sequence
from contextlib import suppress

from sightline_audit.health.errors import RefusedError, UnreadError
from sightline_audit.health.findings import Cause, Finding, Health
from sightline_audit.health.reader import DAY, DAY_S, Reader
from sightline_audit.health.silence import to_probe
from sightline_datadog.query import tree
from sightline_datadog.query.search_terms import list_terms


def check_refusal(reader: Reader, queries: Sequence[tree.MetricQuery]) -> Finding | None:
    """Read the last day of queries, and return a finding if a tag or a percentile of one is switched off.

    Raises:
        RefusedError: one is refused for another reason, which may only apply to the form in which it was sent.
    """
    with suppress(RefusedError):
        reader.read_all(map(to_probe, queries), DAY)
        return None
    for query in queries:
        try:
            reader.read(to_probe(query), DAY)
        except RefusedError as error:
            if "disabled_tags" in str(error):
                return _accuse(reader, query, str(error), _name_disabled_tags(reader, query))
            if "configuration error" in str(error) and query.aggregator.startswith("p"):
                return _accuse(reader, query, str(error), "percentiles")
            raise
    return None


def _name_disabled_tags(reader: Reader, query: tree.MetricQuery) -> str:
    keys = {key.lower() for key in (*query.by, *(term.key for term in list_terms(query.where)))} - {"*"}
    with suppress(UnreadError):
        keys = keys - {tag.partition(":")[0] for tag in reader.list_tags(query.metric, DAY_S)} or keys
    names = ", ".join(f"`{key}`" for key in sorted(keys))
    return f"the tag {names}" if len(keys) == 1 else f"the tags {names}"


def _accuse(reader: Reader, query: tree.MetricQuery, evidence: str, missing: str) -> Finding:
    fix = f"enable {missing} in the configuration of {query.metric} (Metrics without Limits), or change the query"
    cause = Cause(f"need {missing} of `{query.metric}`, which the metric's configuration leaves out")
    return Finding(Health.CANNOT_FIRE, "query", evidence, fix, began=reader.now, cause=cause)
