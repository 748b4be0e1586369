"""The reader of `/api/v1/query`."""

from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_datadog.series import Data, Empty, Failed, Line, read_series, require_counts, split_batches
from sightline_datadog.transport_protocol import Answer

POINT = {"query_index": 0, "pointlist": [[60_000, 1]]}


def read(body, status=200, queries=("a", "b")):
    transport = SimpleNamespace(request=lambda *_, **__: Answer(status, body, {}))
    return list(read_series(transport, queries, 0, 600))


def test_each_query_gets_its_groups_and_the_age_of_its_newest_point():
    one = {"query_index": 1, "scope": "a:b:c", "tag_set": ["a:b:c"], "pointlist": [[0, 2], [60_000, 0], [9e4, None]]}
    other = {"query_index": 1, "scope": "a:d", "tag_set": ["a:d"], "pointlist": [[0, 3]]}
    empty, data = read({"status": "ok", "message": "", "series": [one, other]})
    assert empty == Empty()
    assert data == Data((Line("a:b:c", {"a": "b:c"}, {0: 2, 60: 0}), Line("a:d", {"a": "d"}, {0: 3})), age_s=540)
    assert [require_counts(result, "count") for result in (empty, data)] == [{}, {0: 5, 60: 0}]


@pytest.mark.parametrize("series", [[], None, [POINT | {"pointlist": [[0, None], [60_000, float("nan")]]}]])
def test_a_query_without_a_number_is_empty(series):
    assert read({"status": "ok", "series": series}) == [Empty(), Empty()]


@pytest.mark.parametrize(
    ("status", "body", "reason", "refused"),
    [
        (200, {"status": "error", "error": "timed out", "series": []}, "timed out", True),
        (200, {"status": "error", "message": "too many", "series": [POINT]}, "too many", True),
        (200, {"status": "ok", "error": "one failed", "series": [POINT]}, "one failed", True),
        (200, {"status": "ok"}, "unexpected form", False),
        (200, None, "unexpected form", False),
        (200, {"series": [POINT | {"query_index": 2}]}, "unexpected form", False),
        (200, {"series": [{"pointlist": [[0, 1]]}]}, "unexpected form", False),
        (200, {"series": [POINT | {"pointlist": [[0, "x"]]}]}, "unexpected form", False),
        (400, {"errors": ["cannot parse"]}, "cannot parse", True),
        (503, None, "status 503", False),
    ],
)
def test_a_failure_spoils_its_request_and_is_never_counted(status, body, reason, refused):
    first, second = read(body, status)
    assert isinstance(first, Failed)
    assert (first, first.refused) == (second, refused)
    with pytest.raises(SightlineError, match="cannot count") as caught:
        require_counts(first, "count")
    assert reason in caught.value.why


@pytest.mark.parametrize(
    ("groups", "sizes"),
    [
        ([], []),
        ([["a"]] * 61, [30, 30, 1]),
        ([["a"] * 4] * 8, [28, 4]),
        ([["{" * 1000]] * 5 + [["a" * 8000]], [2, 2, 1, 1]),
    ],
)
def test_a_batch_fits_into_a_url_and_keeps_a_group_together(groups, sizes):
    assert [len(batch) for batch in split_batches(groups)] == sizes
