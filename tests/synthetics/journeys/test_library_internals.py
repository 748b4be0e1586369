"""A release of pytest or Playwright that lacks an internal name gives a warning or an error, never a false pass."""

import pytest

from sightline_synthetics.catalog import load_catalog
from tests.synthetics.datadog_tests.kit import read_tests, sightline
from tests.synthetics.journeys.conftest import HEAD, write_files

pytestmark = pytest.mark.slow
WITHOUT_SOFT_SCOPE = """
import sys, playwright.sync_api
sys.modules["playwright._impl._assertions"] = None
del playwright._impl._assertions
"""
WITHOUT_ACTUAL_LOCATOR = """
from playwright.sync_api import LocatorAssertions
create = LocatorAssertions.__init__
def create_without(self, inner):
    del inner._actual_locator
    create(self, inner)
LocatorAssertions.__init__ = create_without
"""
JOURNEY = f"""{HEAD}
@journey("it", retry=False)
def it(page):
    page.goto("/")
"""


@pytest.mark.costly
@pytest.mark.parametrize("name", ["skipping.evaluate_xfail_marks", "runner.runtestprotocol"])
def test_a_suite_is_refused_with_the_version_and_what_to_do(tmp_path, monkeypatch, name):
    files = {
        "sitecustomize.py": f"import pytest, _pytest.skipping\ndel _pytest.{name}",
        "suite/test_site.py": "def test_home(page): ...",
    }
    monkeypatch.setenv("PYTHONPATH", str(write_files(tmp_path, files)))
    catalog = load_catalog(tmp_path / "suite")
    (finding,) = catalog.findings
    assert finding.is_error
    assert finding.message == f"pytest {pytest.__version__} is not supported: it lacks the internal name `{name}`"
    assert f"'pytest<{pytest.__version__}'" in finding.help
    assert not catalog.checks


@pytest.mark.costly
@pytest.mark.browser
@pytest.mark.parametrize(("count", "code", "verdict"), [(1, 0, "passed"), (2, 1, "failed")])
def test_soft_assertions_become_ordinary_ones(tmp_path, site, count, code, verdict):
    check = f'    expect.soft(page.locator("body")).to_have_count({count}, timeout=1000)'
    write_files(tmp_path, {"sitecustomize.py": WITHOUT_SOFT_SCOPE, "journeys/it.py": JOURNEY + check})
    arguments = ["it", "--dir", "journeys", "--target", site.url, "--json"]
    done = sightline(tmp_path, "journeys", "run", *arguments, PYTHONPATH=str(tmp_path))
    assert done.returncode == code, done.stderr
    assert f'"cause": "{verdict}"' in done.stdout
    assert "`expect.soft` stops a journey at its first failure" in done.stderr


@pytest.mark.browser
def test_no_test_is_compiled_that_would_lack_a_step(tmp_path, site):
    """Not even of a journey that swallows the error."""
    check = '    try: expect(page.locator("body")).to_be_visible()\n    except Exception: pass'
    write_files(tmp_path, {"sitecustomize.py": WITHOUT_ACTUAL_LOCATOR, "journeys/it.py": JOURNEY + check})
    arguments = ["it", "--dir", "journeys", "--target", site.url, "--out", "out"]
    done = sightline(tmp_path, "journeys", "compile", *arguments, PYTHONPATH=str(tmp_path))
    assert "lacks the internal name `_impl_obj._actual_locator`" in done.stderr
    assert "install 'playwright<" in done.stderr
    assert (done.returncode, read_tests(tmp_path / "out")) == (2, {})
