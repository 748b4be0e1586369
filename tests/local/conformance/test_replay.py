"""The local backend against recorded conversations with Datadog."""

import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from sightline_local.store import Store
from tests.local.conformance.recordings import Recording, recordings
from tests.local.conformance.replay import ReplayResult, replay
from tests.local.conformance.report import WANTED, fingerprint, page, scoreboard, share
from tests.support.conformance import ROOT, conformance

pytestmark = pytest.mark.slow

Held = tuple[list["Recording"], list["ReplayResult"]]


@pytest.fixture(scope="module")
def held(tmp_path_factory: pytest.TempPathFactory) -> Held:
    conversations = list(recordings(conformance("datadog", "cassettes")))
    store = Store.open(tmp_path_factory.mktemp("replay") / "data")
    try:
        # In a thread of its own: in this one the loop of another suite's browser may be running.
        with ThreadPoolExecutor(1) as thread:
            return conversations, thread.submit(lambda: list(replay(conversations, store))).result()
    finally:
        store.close()


@pytest.mark.costly
def test_recorded_conversations_replay(held: Held) -> None:
    """Of the requests to the families kept as code 95 % get Datadog's status, keys, defaults and error texts."""
    _, outcomes = held
    for family, good, total in scoreboard(outcomes):
        sys.stdout.write(f"{family:20} {good:4} of {total:4}\n")
    misses = [f"{each.recording} {each.exchange.call}: {each.differs[0]}" for each in outcomes if each.differs]
    assert share(outcomes) >= WANTED, "\n".join(misses)


def test_the_conformance_page_is_up_to_date(held: Held) -> None:
    conversations, outcomes = held
    written = (ROOT / "docs/local/conformance.md").read_text(encoding="utf-8")
    if fingerprint(conversations) not in written:
        pytest.skip("optional: docs/local/conformance.md was written from other recordings")
    assert written == page(conversations, outcomes)
