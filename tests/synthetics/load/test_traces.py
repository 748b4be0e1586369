"""The traces of a run are found by its ID, in the real local backend, from a real service."""

from typing import TYPE_CHECKING

import pytest

from sightline_demo import stack
from sightline_demo.options import Mode
from tests.e2e.shop import shop
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.synthetics.load.kit import Desk

READER = """
    from locust import HttpUser, task

    class Reader(HttpUser):
        @task
        def read(self):
            self.client.get("/products")
"""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.timeout(300)
@pytest.mark.parametrize("mode", ["otel", "ddtrace"])
def test_a_search_for_the_run_finds_each_of_its_requests(
    mode: Mode, desk: Desk, monkeypatch: pytest.MonkeyPatch
) -> None:
    """And none of another run."""
    specs = stack.specs
    monkeypatch.setattr(
        stack, "specs", lambda run: [each for each in specs(run) if each.name in {stack.BACKEND, "catalog"}]
    )
    with shop(desk.folder / "shop", mode) as running:
        options = ("-f", desk.write(READER), "--target", running.context.ports.url("catalog"), "--users=2")
        runs = {3: desk.run(*options, "--visits=3", "--run-id=release 7/a"), 5: desk.run(*options, "--visits=5")}

        def search(run_id: str) -> set[str]:
            return {trace["trace_id"] for trace in running.context.query_backend("/traces", q=run_id)["traces"]}

        for run in runs.values():
            run.wait(0)
        wait_until(lambda: all(len(search(run.data["run_id"])) >= visits for visits, run in runs.items()))
        for visits, run in runs.items():
            found = search(run.data["run_id"])
            assert len(found) == visits
            assert run.data["requests"]["slowest_trace_id"] in found
