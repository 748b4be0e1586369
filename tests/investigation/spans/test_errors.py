"""Where the failure of a request arises, from the marks on its one call."""

import duckdb
import pytest

from sightline_investigation.spans.duckdb_tables import Database
from sightline_investigation.spans.errors import find_origins

FAILED_REQUEST = """
CREATE TABLE requests AS SELECT 1 AS id, NULL::INT AS caller, '' AS calling, 'web' AS service, 'GET /' AS operation,
    true AS error, false AS queued, true AS during, 1 AS weight;

CREATE TABLE spans AS
SELECT *, 1 AS request, 'web' AS service, 'GET' AS resource, id = 1 AS entry, 0 AS start_ns, 10 - id AS duration_ns,
    1 AS self_ns, NULL::INT AS called, NULL::VARCHAR AS store, '' AS message
FROM (VALUES (1, NULL, true, 500, NULL), (2, 1, $error, $status::INT, $peer::VARCHAR))
    AS rows(id, parent, error, status_code, peer)
"""


@pytest.mark.parametrize(
    ("peer", "status", "error", "origin", "unanswered"),
    [
        ("bank", 200, False, "web", False),
        ("bank", 399, False, "web", False),
        ("bank", 400, False, "bank", False),
        ("bank", 503, False, "bank", False),
        ("bank", 200, True, "bank", False),
        ("bank", None, True, "bank", True),
        (None, None, True, "web", False),
    ],
)
def test_a_refused_call_is_a_failed_step_without_the_mark_of_an_error(peer, status, error, origin, unanswered):
    with duckdb.connect() as connection:
        sample = Database(connection)
        sample.run(FAILED_REQUEST, peer=peer, status=status, error=error)
        find_origins(sample, ["web"])
        assert sample.rows("SELECT service, unanswered FROM origins") == [(origin, unanswered)]
