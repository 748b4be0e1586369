"""The shop's probes, against its real storefront."""

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from sightline_synthetics.probes.loader import load_probes
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from tests.storefront.processes import open_shop

if TYPE_CHECKING:
    from sightline_synthetics.telemetry import Recorder


@pytest.mark.slow
def test_the_probes_pass_and_the_api_fails_without_its_catalog(tmp_path: Path, recorder: Recorder) -> None:
    def run_all() -> dict[str, str]:
        with Runner(RunSettings(environ={}, target=shop.running["storefront"].url), recorder) as runner:
            return {probe.name: runner.run(probe).cause for probe in probes}

    probes = load_probes(Path(__file__).parents[3] / "synthetics/journeys").probes
    with open_shop(tmp_path, SIGHTLINE_TELEMETRY="none") as shop, shop.start("storefront"):
        assert run_all() == {"health": "passed", "products-api": "failed"}
        with shop.start("catalog"):
            assert run_all() == {"health": "passed", "products-api": "passed"}
