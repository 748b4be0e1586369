"""A drill that fails pages: its own datagrams into the local backend, where the monitor of the spec looks."""

import json
import subprocess
import time
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import pytest

from sightline_vault.dogstatsd import Dogstatsd
from sightline_vault.model import Naming
from sightline_vault.observability.monitors import documents
from sightline_vault.snapshots import reports
from tests.support.paths import SIGHTLINE
from tests.support.waiting import DEADLINE_S, wait_until
from tests.vault.snapshots.makes import signer
from tests.vault.snapshots.test_drill import SPEC, outcome

pytestmark = pytest.mark.slow


def call(address: str, path: str, body: object = None) -> Any:
    """Ask the backend."""
    data = None if body is None else json.dumps(body).encode()
    asked = Request(f"{address}{path}", data, {"Content-Type": "application/json"})  # noqa: S310 - our own address
    with urlopen(asked, timeout=DEADLINE_S) as answer:  # noqa: S310 - our own address
        return json.loads(answer.read())


@pytest.mark.costly
def test_a_poisoned_snapshot_pages_and_a_good_one_does_not(tmp_path: Path) -> None:
    """The report of a drill that passed leaves the monitor as it is; that of one without its canary makes it alert."""
    pytest.importorskip("starlette", reason="the extra `local` is not in this environment")
    ports = [word for name in ("api", "agent", "otlp", "dogstatsd") for word in (f"--{name}-port", "0")]
    words = [SIGHTLINE, "local", "serve", "--data", str(tmp_path / "local"), "--evaluate-every", "1s", *ports]
    process = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    try:
        assert process.stdout is not None
        output = json.loads(process.stdout.readline())
        (monitor,) = [each.body for each in documents(SPEC) if each.key == "vault-drill-failed"]
        made = call(output["api"], "/api/v1/monitor", dict(monitor))
        sender = Dogstatsd(output["dogstatsd"], Naming(SPEC).tags)

        def report(*, ok: bool) -> None:
            went = outcome(ok=ok)
            reports.report_drill(went, reports.sign(went, [signer()]), sender)

        def read_state() -> str:
            return str(call(output["api"], f"/api/v1/monitor/{made['id']}")["overall_state"])

        # Without a failure there is no series of failures: the monitor has seen none, which is no alert.
        report(ok=True)
        for _ in range(12):
            time.sleep(0.25)
            assert read_state() != "Alert"
        assert read_state() in {"OK", "No Data"}
        report(ok=False)
        wait_until(lambda: read_state() == "Alert")
        assert SPEC.alerts.page[0] in monitor["message"]
    finally:
        process.terminate()
        process.communicate(timeout=DEADLINE_S)
