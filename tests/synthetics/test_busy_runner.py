"""A runner on an overloaded machine pages for the site only if the site is down. It takes 13 minutes."""

import json
import os
import subprocess
import sys
import time
from collections import Counter
from contextlib import ExitStack

import pytest

from tests.support.waiting import wait_until
from tests.synthetics.journeys.faults import BURNER, JOURNEY
from tests.synthetics.journeys.faulty_site import answering, faulty_site

pytestmark = [pytest.mark.browser, pytest.mark.e2e, pytest.mark.long, pytest.mark.timeout(1200)]

SIGHTLINE = [sys.executable, "-c", "from sightline_core.cli import main; main()"]
BURNERS = 8
HEALTHY_S = 600
PAGE_WITHIN_S = 180


def test_eight_burners(local_backend, tmp_path):
    """Four journeys run every minute, with steps of three seconds."""
    (tmp_path / "journeys").mkdir()
    for number in range(4):
        code = JOURNEY.format(budget_s=3, origins=[], bug="pass").replace('"visit"', f'"visit-{number}"')
        (tmp_path / "journeys" / f"visit_{number}.py").write_text(code)
    environ = {**os.environ, "DD_HOST": local_backend.api}

    def list_alerts() -> set[str]:
        monitors = local_backend.get("/api/v1/monitor")
        failing = [monitor for monitor in monitors if "sightline.journey.failing" in monitor["query"]]
        assert len(failing) == 4
        return {monitor["name"] for monitor in failing if monitor["overall_state"] == "Alert"}

    with ExitStack() as stack:

        def start(*command: str, **options) -> None:
            process = stack.enter_context(subprocess.Popen(command, cwd=tmp_path, env=environ, **options))
            stack.callback(process.terminate)

        site = stack.enter_context(faulty_site())
        for line in ("journeys monitors --dir journeys --out built", "datadog push built --project journeys --yes"):
            subprocess.run([*SIGHTLINE, *line.split()], cwd=tmp_path, env=environ, check=True, capture_output=True)
        output = stack.enter_context((tmp_path / "slots").open("w"))
        start(*SIGHTLINE, "journeys", "serve", "--dir", "journeys", "--target", site.url, "--json", stdout=output)
        for _ in range(BURNERS):
            start(*BURNER, start_new_session=True)

        began = time.monotonic()
        while time.monotonic() - began < HEALTHY_S:
            assert list_alerts() == set()
            time.sleep(2)
        slots = [json.loads(line) for line in (tmp_path / "slots").read_text().splitlines()]
        causes = Counter(slot["run"]["cause"] if slot.get("run") else slot["state"] for slot in slots)
        assert causes["passed"] + causes["flaky"] >= 20, causes

        site.faults["*"] = answering(503)
        began = time.monotonic()
        paged = {}

        def have_all_paged():
            for alert in list_alerts():
                paged.setdefault(alert, round(time.monotonic() - began))
            return len(paged) >= 4

        wait_until(have_all_paged, lambda: f"four pages, not {paged}", deadline_s=PAGE_WITHIN_S)
    sys.stdout.write(f"\nhealthy: {dict(causes)}; paged after {sorted(paged.values())} s\n")
    assert len(paged) == 4
