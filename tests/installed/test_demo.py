"""The demo runs from a wheel, outside the checkout, with what its extra brings."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.installed.test_extras import EXTRA


@pytest.mark.isolated
@pytest.mark.timeout(600)
@pytest.mark.skipif(EXTRA != "demo", reason="optional: the checkout's own demo is in tests/e2e")
def test_the_story_is_told_from_a_wheel(tmp_path: Path) -> None:
    """The shop, its SLOs, its customers and a browser are part of the wheel."""
    command = [str(Path(sys.executable).parent / "sightline"), "demo", "--quick", "--free-ports", "--telemetry=otel"]
    done = subprocess.run(
        [*command, "--json"],
        cwd=tmp_path,
        env=dict(os.environ),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    steps = json.loads(done.stdout)["data"]["steps"]
    assert [step["step"] for step in steps if not step["skipped"]] == [1, 2, 3, 4, 5, 6]
