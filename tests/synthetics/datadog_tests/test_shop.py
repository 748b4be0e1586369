"""The shop's journeys against the real shop: their verdicts under faults, and their compiled tests."""

import json
import shutil
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import recording
from tests.storefront.processes import NAMES, Shop, open_shop
from tests.support.service import TOKEN
from tests.synthetics.datadog_tests.kit import make_environ, read_tests, sightline
from tests.synthetics.datadog_tests.replay import replay

if TYPE_CHECKING:
    from tests.support.intakes import LocalBackend

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.browser, pytest.mark.timeout(600)]

JOURNEYS = Path(__file__).resolve().parents[3] / "synthetics/journeys"
ALL = ("account", "browse", "buy", "checkout", "declined-card", "search")
PAYING = ("checkout", "declined-card")


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with open_shop(tmp_path_factory.mktemp("shop"), SIGHTLINE_TELEMETRY="none") as opened, opened.start(*NAMES):
        yield opened


@pytest.fixture(scope="module")
def run(shop: Shop) -> Iterator[Callable[..., dict[str, str]]]:
    """Runs journeys, and returns the cause, the reason and the status of each."""
    checks, environ = load_catalog(JOURNEYS).checks, make_environ(shop.folder)
    target = shop.running["storefront"].url
    settings = RunSettings(environ=environ, target=target, evidence=shop.folder / "evidence", browsers=2)

    def describe(name: str) -> str:
        result = runner.run(checks[name])
        return " ".join(str(part) for part in (result.cause, result.reason, result.status) if part)

    with recording(environ) as recorder, Runner(settings, recorder) as runner, ThreadPoolExecutor(2) as threads:
        yield lambda *names: dict(zip(names, threads.map(describe, names), strict=True))


@pytest.fixture
def fault(shop: Shop) -> Iterator[Callable[..., None]]:
    """Switches a fault on until the end of the test."""
    switched = []

    def switch(service: str, name: str, **settings: float) -> None:
        shop.fault(service, name, **settings)
        switched.append(f"{service}/admin/faults/{name}")

    yield switch
    for url in switched:
        shop.call("DELETE", url, Authorization=f"Bearer {TOKEN}")


def compile_shop(shop: Shop, out: str, *names: str) -> Any:
    target = shop.running["storefront"].url
    words = (*names, "--dir", JOURNEYS, "--target", target, "--out", out, "--json")
    done = sightline(shop.folder, "journeys", "compile", *words)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)["data"]


@pytest.fixture(scope="module")
def report(shop: Shop) -> Any:
    """That of the first compilation, which is in `first`. It is made only of journeys that pass."""
    return compile_shop(shop, "first")


@pytest.mark.costly
def test_all_pass_and_at_least_nine_steps_in_ten_compile(report: Any) -> None:
    assert {test["status"] for test in report["tests"]} == {"live"}
    journeys = [test for test in report["tests"] if test["type"] == "browser"]
    assert tuple(test["name"] for test in journeys) == ALL
    # The figures of docs/development/synthetics.md.
    steps = Counter(step["fidelity"] for test in journeys for step in test["steps"])
    assert steps == {"exact": 15, "approximated": 7}


@pytest.mark.costly
@pytest.mark.usefixtures("report")
def test_a_second_plan_is_empty_also_after_compiling_again(shop: Shop, local_backend: LocalBackend) -> None:
    environ = {"DD_HOST": local_backend.api, "DD_API_KEY": "local", "DD_APP_KEY": "local", "SIGHTLINE_PROJECT": "shop"}

    def datadog(*words: str) -> int:
        done = sightline(shop.folder, "datadog", *words, **environ)
        assert "warning" not in done.stdout + done.stderr
        return done.returncode

    assert datadog("plan", "first", "--out", "plan.json") == 1
    assert datadog("apply", "plan.json", "--yes") == 0
    shutil.copytree(shop.folder / "first", shop.folder / "second")
    compile_shop(shop, "second", "account", "checkout", "health")  # with new carts and orders
    assert read_tests(shop.folder / "second") == read_tests(shop.folder / "first")
    assert datadog("plan", "second", "--no-cache") == 0


@pytest.mark.costly
@pytest.mark.usefixtures("report")
def test_the_compiled_steps_do_what_the_journeys_do(shop: Shop, chromium: Any, fault: Callable[..., None]) -> None:
    """They place orders, and fail where the journeys do."""
    tests, count = read_tests(shop.folder / "first"), "select count(*) from shop_order where state = 'accepted'"
    before = shop.ask("orders", count)
    for test in tests.values():
        replay(test, chromium)
    assert shop.ask("orders", count) == before + 3
    fault("payments", "failing_payment")
    with pytest.raises(AssertionError, match="pay: to have text"):
        replay(tests["checkout"], chromium, impatient_at="pay: to have text")


@pytest.mark.costly
@pytest.mark.parametrize(
    ("service", "name", "settings", "expected"),
    [
        ("payments", "failing_payment", {}, dict.fromkeys(PAYING, "failed status 503") | {"search": "passed"}),
        ("payments", "slow_payment", {"delay_ms": 5000}, {"checkout": "failed status 504", "browse": "passed"}),
        ("catalog", "slow_query", {"delay_ms": 6000}, {"search": "failed status 504"}),
        ("fulfilment", "dropped_message", {}, {"account": "passed"}),
    ],
)
def test_a_fault_fails_the_journeys_that_it_concerns(
    run: Any, fault: Any, *, service: str, name: str, settings: dict[str, float], expected: dict[str, str]
) -> None:
    fault(service, name, **settings)
    assert run(*expected) == expected
