"""The shop's drills, as users run them."""

import json
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import duckdb
import pytest

from sightline_drills.shop.options import SHOP_DRILLS
from sightline_drills.spec import read_drills
from tests.support.demo import left
from tests.support.paths import SIGHTLINE

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(1260)]
NAMES = [drill.name for drill in read_drills(SHOP_DRILLS.read_text(), "shop")[0].value.drills]


def command(folder, *arguments):
    return [SIGHTLINE, "drill", "run", "--shop", "--yes", "--json", "--save", str(folder), *arguments]


def run(folder, *arguments):
    done = subprocess.run(command(folder, *arguments), capture_output=True, text=True, timeout=1200, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)["data"]["drills"][0]


@pytest.mark.long
def test_a_dead_storefront_and_stopped_shipping_page(tmp_path):
    with ThreadPoolExecutor() as pool:
        first = pool.submit(run, tmp_path, "dead-storefront")
        second = pool.submit(run, tmp_path, "stopped-consumer", "--telemetry", "otel", "--simulate-after", "80s")
    dead, stopped = first.result(), second.result()
    assert (dead["simulated"], stopped["simulated"]) == (False, True)
    # 14.4 % of an hour's orders take 8.6 minutes; without a history, the first late order would page.
    assert stopped["time_to_detect_s"] > 5 * 60
    assert left(tmp_path) == []

    saved = tmp_path / "stopped-consumer"
    assert json.loads((saved / "drill.json").read_text())["data"] == stopped
    with duckdb.connect(saved / "backend/telemetry.duckdb", read_only=True) as database:
        assert database.execute("SELECT count(DISTINCT service) FROM spans").fetchone()[0] >= 6
        assert database.execute("SELECT max(ts) FROM counts").fetchone()[0] <= time.time()


@pytest.mark.long
@pytest.mark.parametrize("name", NAMES)
def test_every_drill_passes(tmp_path, name):
    assert run(tmp_path, name, "--telemetry", "mixed")["status"] == "passed"


@pytest.mark.long
@pytest.mark.parametrize("moment", ["seeding", "watching"])
def test_ctrl_c_leaves_no_process(tmp_path, moment):
    with subprocess.Popen(command(tmp_path, "hanging-cart"), stderr=subprocess.PIPE, text=True) as process:
        assert any(moment in line for line in process.stderr)
        process.send_signal(signal.SIGINT)
        process.communicate()
    assert (process.returncode, left(tmp_path)) == (130, [])
