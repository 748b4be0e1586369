"""Which values of the tag `env` the queries of monitors and SLOs ask for."""

from collections.abc import Iterator, Sequence

from sightline_datadog.documents import Document
from sightline_datadog.evaluate.tag_filters import matches
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.filter_tags import list_selected_tags
from sightline_testing.server.coverage_queries import list_uses


def list_envs(documents: Sequence[Document]) -> list[str]:
    """Return the values that their queries ask for, once for each query, without those that they exclude."""
    tags = [tag for where in _list_filters(documents) for tag in list_selected_tags(where)]
    return [tag.removeprefix("env:").strip('"\\') for tag in tags if tag.startswith("env:")]


def excludes_env(documents: Sequence[Document], env: str) -> bool:
    """Whether they have queries, and none of these can match data with this `env`."""
    filters = list(_list_filters(documents))
    return bool(filters) and all(_decide(where, env) is False for where in filters)


def _list_filters(documents: Sequence[Document]) -> Iterator[tree.Filter]:
    for _, _, query, *_ in list_uses(documents):
        if isinstance(query, alert_nodes.ServiceCheck):
            yield tree.All(tuple(map(tree.Term, tree.call_tags(query.calls, "over"))))
        elif not isinstance(query, str):
            yield query.where


def _decide(where: tree.Filter, env: str) -> bool | None:
    """Return whether a filter matches data with this `env`; None if that depends on other tags."""
    match where:
        case tree.Term() | tree.Membership():
            return matches(where, {"env": (env.lower() or "none",)}) if where.key == "env" else None
        case tree.Not():
            inner = _decide(where.part, env)
            return None if inner is None else not inner
        case _:
            decisive = isinstance(where, tree.Any)
            results = [_decide(part, env) for part in where.parts]
            if decisive in results:
                return decisive
            return None if None in results else not decisive
