"""Datadog's search syntax over stored logs and spans; their pages and facets."""

import random
from typing import Any
from urllib.parse import urlencode

import msgspec
import pytest

from sightline_datadog.evaluate.search_matcher import matches_event
from sightline_local.reads.logs import LogFilter, find_log_facets, find_logs
from sightline_local.search.conditions import SearchError, compile_search, read_search
from sightline_local.search.tables import LOGS
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from sightline_local.store.records import Records
from tests.local.kit import NOW, Running, add_log, add_span

ROWS: list[tuple[str, str, str, dict[str, Any]]] = [
    ("orders", "prod", "payment failed after a timeout", {"region": "eu", "a": {"b.c": 5}, "status": 503}),
    ("orders", "test", "GET http://pay:80/x?y=1 exit -1", {"region": "EU west", "a.b.c": "7", "roles": ["x", "y"]}),
    ("cart", "prod", "KeyError: 'id' in f(a read-timeout", {"region": "e*", "a": {"b": {"c": 9.5}}, "ok": True}),
]


def keep_logs(store: Store, rows: list[dict[str, Any]]) -> None:
    columns = LogColumns()
    for row in rows:
        add_log(columns, **{**row, "attributes": msgspec.json.encode(row.get("attributes", {})).decode()})
    assert store.offer_logs(columns)
    store.flush()


@pytest.fixture(scope="module")
def filled(backend: Running) -> Running:
    """Each of `ROWS` as a log line and a span of one moment, with its number as trace ID and duration in seconds."""
    spans, logs = SpanColumns(), []
    for number, (service, env, text, own) in enumerate(ROWS, 1):
        same = {"service": service, "env": env, "trace_lo": number}
        add_span(spans, **same, resource=text, duration_ns=number * 10**9, tags=msgspec.json.encode(own).decode())
        logs.append({**same, "message": text, "attributes": {**own, "duration": number * 10**9}})
    assert backend.store.offer_spans(spans)
    keep_logs(backend.store, logs)
    return backend


def read(backend: Running, path: str, **query: Any) -> Any:
    return msgspec.json.decode(backend.send("api", "GET", f"/api/local/v1/{path}?{urlencode(query)}").data)


FOUND = {
    "payment TIMEOUT": [1], '"payment timeout"': [], "pay*out": [1], "service:orders timeout": [1], "-timeout": [2],
    "west": [2], "*:west": [2], "service:(cart OR x) OR env:test": [2, 3], "NOT (env:prod service:ord*)": [2, 3],
    "@region:eu": [1], "@region:EU": [], "@region:e*": [1, 3], '@region:"e*"': [3], r"@region:e\*": [3],
    "@region:EU?west": [2], r"@region:EU\ west": [2], "@roles:y": [2], "-@roles:*": [1, 3], "@ok:true": [3],
    "@a.b.c:[5 TO 7]": [1, 2], "@a.b.c:{5 TO *}": [2, 3], "@status:503": [1], "status:503": [],
    "@duration:>1.5s": [2, 3], "@duration:[1000ms TO 2s]": [1, 2], "trace_id:(2 OR 0000000000000003)": [2, 3],
    "http://pay:80/x?y=1": [2], "exit -1": [2], "KeyError: 'id'": [3], '"region":"eu"': [1], "@x':'OR'1": [],
    r'service:\"cart\"': [], 'service:"cart"': [3],
    "exit -1 service:orders -@ok:true": [2], "http://pay:80 NOT env:test": [], "west OR id env:prod": [2, 3],
}  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["logs", "traces"])
def test_searches_and_pasted_text(filled: Running, kind: str) -> None:
    assert {q: sorted(int(row["trace_id"]) for row in read(filled, kind, q=q)[kind]) for q in FOUND} == FOUND


@pytest.mark.parametrize(
    ("search", "marked", "reason"),
    [
        ('a "b c', '"', "quote is not closed"),
        ("a) b", ")", "without `\\(`"),
        ("a service: b", "service:", "expected a value"),
        ("a @duration:>fast", "@duration:>fast", "250ms"),
        ("@size:>5ms", "@size:>5ms", "expected a number"),
        ("@n:[1 to 2]", "@n:[1 to 2]", "expected a range"),
        ("@n:[1 TO", "@n:[1", "expected a range"),
        ("env:(a AND b)", "env:(a AND b)", "only OR"),
        ("env:(-a)", "env:(-a)", "negation"),
        ("CIDR(@ip,10.0.0.0/8)", "CIDR", "not supported"),
        ("a*" * 101, "a*" * 101, "100 wildcards"),
        ("a " * 50 + "b", "b", "50 terms"),
    ],
)
def test_mistakes_have_a_place(search: str, marked: str, reason: str) -> None:
    with pytest.raises(SearchError, match=reason) as raised:
        read_search(search)
    assert search[raised.value.start : raised.value.end] == marked


@pytest.mark.parametrize("path", ["logs", "traces", "facets/logs"])
def test_an_invalid_search_says_so_even_if_its_text_is_found(filled: Running, path: str) -> None:
    assert "character 3" in read(filled, path, q="g(a")["errors"][0]
    found = read(filled, path, q="f(a")
    assert ("errors" in found, found["invalid"]["start"]) == (False, 2)


@pytest.mark.parametrize(("kind", "cursor"), [("logs", "before"), ("traces", "cursor")])
def test_pages_of_one_moment(filled: Running, kind: str, cursor: str) -> None:
    first = read(filled, kind, limit=2)
    second = read(filled, kind, limit=2, **{cursor: first["next"]})
    assert ([int(row["trace_id"]) for row in first[kind] + second[kind]], second["next"]) == ([3, 2, 1], None)


@pytest.mark.parametrize("kind", ["logs", "traces"])
def test_facets_of_an_environment(filled: Running, kind: str) -> None:
    found = read(filled, f"facets/{kind}", env="prod")
    values = {facet["key"]: facet["values"] for facet in found["facets"] if not facet["estimated"]}
    assert (values["service"], values["@region"]) == ([["cart", 1], ["orders", 1]], [["e*", 1], ["eu", 1]])
    assert found["total"] == len(read(filled, kind, env="prod")[kind]) == 2


def test_a_time_range_is_kept_or_refused(filled: Running) -> None:
    start, day = (filled.backend.now_s() - 40 * 86400) * 1000, 86_400_000
    assert read(filled, "overview", **{"from": start, "to": start + 30 * day})["window_s"] == 30 * 86400
    until_now = read(filled, "overview", **{"from": start, "to": start + 50 * day})
    assert until_now["now"] - until_now["window_s"] * 1000 == start
    assert "before 'to'" in read(filled, "service-map", **{"from": start, "to": start - day})["errors"][0]
    assert "460 days" in read(filled, "journeys", **{"from": 1})["errors"][0]


@pytest.mark.slow
def test_attributes_of_many_rows_are_estimated_and_ids_left_out(store: Store) -> None:
    keep_logs(store, [{"attributes": {"id": number, "late": number >= 4000}} for number in range(5000)])
    facets = {facet["key"]: facet for facet in find_log_facets(store, LogFilter())["facets"]}
    assert (facets["service"]["values"], facets["@late"]["estimated"], "@id" in facets) == (
        [["web", 5000]],
        True,
        False,
    )
    assert dict(facets["@late"]["values"]) == pytest.approx({"false": 4000, "true": 1000}, rel=0.15)


VALUES = ["a", "A", "ab", "a b", "a*", "a:b", "it's", 'q"', "É", "a\nb", "%", "", "5", "nan", "[5]", 5, -2, 7.5, True]
PATTERNS = ["a", "A", "a*", "*b", "*", "a?b", '"a b"', '"a*"', r"a\:b", "it's", r'"q\""', "é", "%", "_", "5", "true"]
PATTERNS += ["warn", "warning", "a*b"]
KEYS = ["service", "status", "env", "host", "message", "@x", "x", "@y.z", "@y", "@status", "@p/~q"]


def make_search(rng: random.Random, depth: int) -> str:
    sign = rng.choice(["", "", "-", "NOT "])
    if depth:
        return f"{sign}({rng.choice([' ', ' AND ', ' OR ']).join(make_search(rng, depth - 1) for _ in range(2))})"
    one, other = rng.choices([*PATTERNS, ">5", "<=5", "[-2 TO 5]", "{5 TO *}"], k=2)
    key = rng.choice(KEYS)
    return sign + rng.choice([rng.choice(PATTERNS), f"{key}:{one}", f"{key}:{one}", f"{key}:({one} OR {other})"])


@pytest.mark.costly_except("0")
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_sql_finds_what_monitors_match(store: Store, seed: int) -> None:
    rng, rows = random.Random(seed), []
    for second in range(150):
        names = rng.sample(["x", "y.z", "status", "hostname", "host", "p/~q", "error.message"], 4)
        own: dict[str, Any] = {name: rng.choice([*VALUES, None, [], rng.sample(VALUES, 3)]) for name in names}
        if "y.z" in own and second % 2:
            own["y"] = {"z": own.pop("y.z")}
        row = {name: str(rng.choice(VALUES)) for name in ("service", "message")}
        level, env = rng.choice(["info", "warn", "warning"]), rng.choice([None, "a", "ab"])
        rows.append({**row, "at": NOW + second, "level": level, "env": env, "attributes": own})
    keep_logs(store, rows)
    records, sizes = Records(store.rows).cached(), set()
    for _ in range(250):
        search = make_search(rng, rng.choice([0, 0, 1, 2]))
        where = read_search(search)
        candidates = records.find_candidates((NOW, NOW + len(rows)), None, where)
        expected = [(record["at"],) for record in candidates if matches_event(where, record)]
        sql = f"SELECT at_ns // 1000000000 FROM logs WHERE {compile_search(LOGS, search)} ORDER BY at_ns"  # noqa: S608 - under test
        assert store.rows(sql) == expected, search
        sizes.add(len(expected))
    assert len(sizes) > 50


@pytest.mark.slow
def test_any_pasted_text_finds_its_line(store: Store) -> None:
    rng = random.Random(0)
    pieces = [*"ab1 ()[]{}\"'\\*?:<>#!-%$\0\n\u00a0İ", " OR ", " NOT ", " TO "]
    texts = ["x" + "".join(rng.choices(pieces, k=rng.randint(1, 7))) for _ in range(80)]
    keep_logs(store, [{"message": text} for text in texts])
    for text in texts:
        assert text in [row["message"] for row in find_logs(store, LogFilter(q=text))["logs"]]
