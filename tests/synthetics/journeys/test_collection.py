"""Which tests of a pytest suite are journeys, under which names, and what is said about the others."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.check_model import NAME
from sightline_synthetics.journey_files import Watcher
from sightline_synthetics.suites.collection import name_test
from tests.synthetics.journeys.conftest import write_files

FILES = {
    "pytest.ini": "[pytest]\naddopts = -m 'not destructive' --strict-markers\nmarkers = destructive\npythonpath = .\n"
    "base_url = http://shop.test",
    "page_objects.py": "",
    "suite/reset_db.py": "raise SystemExit('a script has run')",
    "suite/common.py": "X = 1",
    "suite/conftest.py": "import pytest, page_objects\n@pytest.fixture\ndef orders(page): ...",
    "suite/queue.py": "from .common import X\nimport queue\nqueue.Queue\ndef test_log_in(page, base_url): ...",
    "suite/account/test_account.py": "def test_log_in(page): ...",
    "suite/test_exits.py": "raise SystemExit(0)",
    "suite/test_missing.py": "import nothere",
    "suite/test_optional.py": "import pytest\npytest.importorskip('nothere')",
    "suite/test_marked.py": """
        import pytest
        pytestmark = pytest.mark.journey(every="5m", locations=["eu"])
        @pytest.mark.journey("pay", every="10m")
        def test_checkout(page): "A customer pays."
        @pytest.mark.journey(evry="1m")
        def test_typo(page): ...
    """,
    "suite/test_site.py": """
        import os, pytest
        def test_orders(orders): ...
        class TestCartPage:
            @pytest.mark.parametrize("item", ["/mug", os.environ["SHOP_PASSWORD"]])
            def test_add(self, page, item): ...
        class TestBuilt:
            def __init__(self): ...
        def test_sum(): ...
        def test_unknown(page, my_user): ...
        async def test_async(page): ...
        @pytest.mark.skipif("True", reason="later")
        def test_skipped(page): ...
        @pytest.mark.xfail
        def test_known_bug(page): ...
        @pytest.mark.only_browser("webkit")
        def test_safari(page): ...
        @pytest.mark.destructive
        def test_delete(page): ...
        @pytest.mark.no_journey
        def test_order(page): ...
    """,
}


@pytest.mark.known_harm
@pytest.mark.slow
def test_each_test_is_a_journey_or_is_named_with_the_reason(tmp_path, monkeypatch):
    monkeypatch.setenv("SHOP_PASSWORD", "planted")
    catalog = load_catalog(write_files(tmp_path, FILES) / "suite")
    added = ["log-in-e04147", "orders", "cart-page-add-mug", "cart-page-add-redacted"]
    assert set(catalog.checks) == {"log-in", "pay", *added}
    assert catalog.checks["log-in"].file.name == "queue.py"  # it had this name before subdirectories were searched
    pay = catalog.checks["pay"]
    assert (pay.every_s, pay.locations, pay.summary, pay.target) == (
        600,
        ("eu",),
        "A customer pays.",
        "http://shop.test",
    )
    expected = {
        "SYN001": ["SystemExit", "No module named 'nothere'", "'evry'", "fixture `my_user` not found", "is async"],
        "SYN005": [
            "`test_optional.py`: Skipped",
            "'TestBuilt'",
            "`test_sum`: no use of Playwright",
            "`test_skipped[chromium]`: skipped (later)",
            "`test_known_bug[chromium]`: expected to fail",
            "`test_safari[chromium]`: journeys run only in Chromium",
            "`test_delete[chromium]`: deselected",
            "`test_order[chromium]`: marked `no_journey`",
        ],
        "SYN006": [f"4 journeys: {', '.join(added)}"],
    }
    for code, parts in expected.items():
        messages = [finding.message for finding in catalog.findings if finding.code == code]
        assert [part for part in parts if part not in "\n".join(messages)] == []
        assert len(messages) == len(parts), messages

    watcher = Watcher(tmp_path / "suite")
    assert [watcher.has_changed(catalog.imported) for _ in range(2)] == [False, False]
    (tmp_path / "page_objects.py").write_text("X = 2")
    assert [watcher.has_changed() for _ in range(3)] == [False, True, False]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("conftest.py", "import nothere", "conftest.py: ModuleNotFoundError"),
        ("conftest.py", "import os\nos._exit(3)", "pytest crashed"),
        ("conftest.py", "def pytest_configure(): 1 / 0", "ZeroDivisionError"),
        ("conftest.py", "import pytest\ndef pytest_sessionstart(): pytest.exit('no VPN')", "no VPN"),
        ("conftest.py", "def pytest_collection_modifyitems(): 1 / 0", "ZeroDivisionError"),
        ("pytest.ini", "[pytest]\naddopts = --nope", "unrecognized arguments: --nope"),
        ("pytest.ini", "nonsense", "pytest.ini"),
    ],
)
def test_a_suite_that_cannot_start_is_an_error_and_stops_no_function(tmp_path, name, text, message):
    good = 'from sightline_synthetics.journeys import journey\n@journey("good")\ndef good(page): ...'
    catalog = load_catalog(write_files(tmp_path, {name: text, "test_a.py": "def test_a(page): ...", "good.py": good}))
    assert list(catalog.checks) == ["good"]
    (finding,) = catalog.findings
    assert finding.is_error
    assert message in finding.message


@given(st.text(), st.lists(st.text(), max_size=2), st.text())
def test_every_test_gets_a_valid_name(function, classes, parameters):
    assert NAME.fullmatch(name_test(function, classes, parameters, "id"))


@given(st.from_regex(r"test__?[a-zA-Z][a-zA-Z0-9_]{0,60}", fullmatch=True))
def test_a_plain_test_keeps_its_released_name(function):
    assert name_test(function, [], "", "id") == function[5:].replace("_", "-").lower()[:40].strip("-")


@pytest.mark.parametrize(("parameter", "name"), [(r"Gr\xf6\xdfe", "find-grosse"), (r"\u8336", "find-u8336")])
def test_a_parameter_loses_its_accents(parameter, name):
    assert name_test("test_find", [], parameter, "id") == name
