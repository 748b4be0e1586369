"""The most frequent values among the rows that match a filter."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.search_matcher import list_texts
from sightline_local.store import Store
from sightline_local.store.records import read_attributes

if TYPE_CHECKING:
    from sightline_local.search.tables import Table

SAMPLE = 2000
_MAX_VALUES = 10
_MAX_ATTRIBUTES = 20
_MAX_VALUE_LENGTH = 200
_MAX_ROW_BYTES = 20_000
_HIDDEN = {"service.name", "http.response.status_code"} | {
    prefix + name for prefix in ("", "dd.") for name in ("service", "env", "trace_id", "span_id")
}
"""Attributes that repeat a column."""


def count_facets(store: Store, table: Table, where: str, parameters: Sequence[Any]) -> dict[str, Any]:
    """Return the `total` of rows, and `facets`: `key`, `values` with their counts, and whether there are `more`.

    Columns are counted exactly. Attributes are `estimated` from an even sample if more than `SAMPLE` rows match.
    """
    columns = [f"({table.columns[key]})::VARCHAR AS c{number}" for number, key in enumerate(table.facets)]
    # The first facet has one value for all rows, so one scan gives the total too.
    listed = ", ".join(["'all'", *(f"c{number}" for number in range(len(columns)))])
    counted: list[Counter[str]] = [Counter() for _ in range(len(columns) + 1)]
    for facet, value, count in store.rows(
        "SELECT facet, value, sum(n) AS count FROM ("  # noqa: S608 - only constants and compiled conditions
        f"SELECT unnest(range({len(counted)})) AS facet, unnest([{listed}]) AS value, n FROM ("
        f"SELECT {', '.join(columns)}, count(*) AS n FROM {table.name} WHERE {where} GROUP BY ALL"
        ")) WHERE value <> '' GROUP BY facet, value "
        f"QUALIFY row_number() OVER (PARTITION BY facet ORDER BY count DESC, value) <= {_MAX_VALUES + 1}",
        parameters,
    ):
        counted[facet][value] = count
    total = counted.pop(0).total()
    facets = [_describe(key, values, 1) for key, values in zip(table.facets, counted, strict=True) if values]
    if total:
        sample = store.rows(
            f"SELECT {table.attributes} FROM {table.name} WHERE hash(rowid) % {-(-total // SAMPLE)} = 0 "  # noqa: S608 - as above
            f"AND {where} AND strlen({table.attributes}) <= {_MAX_ROW_BYTES} LIMIT {2 * SAMPLE}",
            parameters,
        )
        common = _count_attributes(table, (text for (text,) in sample))
        facets += [_describe(key, values, max(total / len(sample), 1)) for key, values in common]
    return {"total": total, "facets": facets}


def _count_attributes(table: Table, sample: Iterable[str]) -> list[tuple[str, Counter[str]]]:
    """Return the most common attributes, first those with several values, and without those that look like IDs."""
    counted: dict[str, Counter[str]] = defaultdict(Counter)
    for text in sample:
        for name, value in read_attributes(text).items():
            if not name.startswith("_") and name not in _HIDDEN and not isinstance(value, float):
                texts = {
                    element
                    for element in list_texts(value)
                    if len(element) <= _MAX_VALUE_LENGTH and element.isprintable()
                }
                counted[f"@{name}"].update(element for element in texts if element and not element.startswith("{"))
    useful = [
        (key, values)
        for key, values in counted.items()
        if key not in table.facets and 0 < len(values) <= max(_MAX_VALUES, values.total() / 10)
    ]
    return sorted(useful, key=lambda pair: (len(pair[1]) == 1, -pair[1].total(), pair[0]))[:_MAX_ATTRIBUTES]


def _describe(key: str, values: Counter[str], scale: float) -> dict[str, Any]:
    first = sorted(values.items(), key=lambda pair: (-pair[1], pair[0]))[:_MAX_VALUES]
    counts = [[value, round(count * scale)] for value, count in first]
    return {"key": key, "values": counts, "more": len(values) > len(first), "estimated": scale > 1}
