import os
import textwrap
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.results import RunResult
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import Recorder, recording
from tests.synthetics.journeys.faulty_site import Site, faulty_site

TRAFFIC_KEY = "the key"
PASSWORD = 'c0rrect "horse" & <b>ättery/+'
HEAD = """\
import os, time
from playwright.sync_api import expect
from sightline_synthetics.journeys import journey

def log_in(visit):
    visit.page.goto("/")
    visit.page.get_by_label("Password").fill(visit.secret("SITE_WORD"))
    visit.page.get_by_role("button", name="Log in").click()
    expect(visit.page.get_by_role("heading", name="Home")).to_be_visible()

"""


def write_files(folder: Path, files: dict[str, str]) -> Path:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(textwrap.dedent(text))
    return folder


@pytest.fixture(scope="module")
def recorder() -> Iterator[Recorder]:
    with recording({"SIGHTLINE_TRAFFIC_KEY": TRAFFIC_KEY}) as made:
        yield made


@pytest.fixture
def site() -> Iterator[Site]:
    with faulty_site() as made:
        yield made


@pytest.fixture(scope="module")
def runner(recorder: Recorder, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Runner]:
    folder = tmp_path_factory.mktemp("runner")
    environ = {**os.environ, "SITE_WORD": PASSWORD}
    with Runner(RunSettings(environ=environ, evidence=folder / "evidence", logins=folder / "logins"), recorder) as made:
        yield made


@pytest.fixture
def run(runner: Runner, site: Site, tmp_path: Path) -> Callable[..., RunResult]:
    """Run lines of code as a journey with `visit` and `page`; `options` are those of `@journey`."""

    def run_code(code: str, options: str = "", target: str = "") -> RunResult:
        body = textwrap.indent(textwrap.dedent(code), "    ")
        (tmp_path / "it.py").write_text(f'{HEAD}@journey("it", {options})\ndef it(visit, page):\n{body}\n')
        catalog = load_catalog(tmp_path)
        assert not catalog.findings
        return runner.journeys.run(catalog.checks["it"], target or site.url)

    return run_code
