"""The first trace of a service."""

import pytest

from tests.local import examples
from tests.local.kit import running


@pytest.mark.slow
def test_it_is_found_at_once(tmp_path):
    """Also before the queue has been written."""
    with running(tmp_path) as backend:
        [body] = examples.bodies()["agent", "/v0.4/traces"]
        answer = backend.send("agent", "PUT", "/v0.4/traces", body.encode(body.data), content_type=body.content_type)
        assert answer.status == 200
        assert backend.api("GET", "/api/local/v1/traces")["traces"]
