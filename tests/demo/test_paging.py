"""Each fault that customers notice pages once with the shop's own specs, on the simulated clock.

The requests of a visit are written down here. `benchmarks/demo_pages.py` measures them in a real shop.
"""

import runpy

import pytest

from sightline_core.cli import run
from sightline_core.shop_files import shop_path
from sightline_local.simulation.sample import Sample
from sightline_local.store.bins import find_bin, summarise
from tests.local.kit import running
from tests.support.conformance import ROOT
from tests.support.tables import table

pytestmark = pytest.mark.slow
BENCHMARK = runpy.run_path(str(ROOT / "benchmarks/demo_pages.py"))
STEPS = {
    # The requests for each visit, their method, and the services that get them.
    "list": (2.5, "get", ("storefront", "catalog")),
    "view": (2.0, "get", ("storefront", "catalog")),
    "open": (0.7, "post", ("storefront", "cart")),
    "add": (1.1, "post", ("storefront", "cart")),
    "pay": (0.6, "post", ("storefront", "orders", "payments")),
}


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running(tmp_path_factory.mktemp("backend")) as made, pytest.MonkeyPatch.context() as patch:
        patch.setenv("DD_HOST", made.addresses["api"])
        assert run(["slo", "push", str(shop_path("slo/specs/shop")), "--project", "shop"]) == 0
        yield made.backend


def build_sample(store, failing=(), missing=(), slow=(), slow_s=0.4):
    counts, samples, bins = [], [], []
    for step, (per_visit, method, services) in STEPS.items():
        count = per_visit * BENCHMARK["VISITS"]
        seconds = slow_s if step in slow else 0.02
        outcome = "bad" if step in failing else "good"
        for service in () if step in missing else services:
            tags = ("env:demo", f"http.request.method:{method}", f"service:{service}", "traffic:customer")
            tags += (f"step:{step}",)
            requests = store.index.intern("http.server.requests", "count", tuple(sorted((*tags, f"outcome:{outcome}"))))
            durations = store.index.intern("http.server.request.duration", "distribution", tuple(sorted(tags)))
            counts.append((requests, count))
            samples.append((durations, *summarise({find_bin(seconds): count}, count * seconds)))
            bins.append((durations, *find_bin(seconds), count))
            if service == "payments":
                for name in ("attempted", "failed") if step in failing else ("attempted",):
                    own = ("env:demo", "failure_class:system", "service:payments", "traffic:customer")
                    counts.append((store.index.intern(f"shop.payments.{name}", "count", own), count))
    store.flush()
    return Sample(counts=counts, samples=samples, bins=bins)


@table(
    ("fault", "alert", "minutes"),
    {
        "failing payments": ({"failing": ["pay"]}, "BuyingErrors", 5),
        "renamed field": ({"failing": ["add"], "missing": ["pay"]}, "BuyingErrors", 3),
        "empty results": ({"missing": ["view", "open", "add", "pay"]}, "PurchasesNoTraffic", 2),
        "checkouts stop without an error": ({"missing": ["pay"]}, "PurchasesNoTraffic", 2),
        "failing product pages": ({"failing": ["view"]}, "BrowsingErrors", 10),
        "slow payments": ({"slow": ["pay"], "slow_s": 1.5}, "CheckoutSlow", 45),
        "slow query": ({"slow": ["list", "view", "add"]}, "BrowsingSlow", 20),
        "slow lists": ({"slow": ["list"], "slow_s": 1.2}, "BrowsingSlow", 35),
        "slow changes of a cart": ({"slow": ["open", "add"], "slow_s": 1.5}, "CartChangesSlow", 45),
    },
)
def test_a_fault_pages_once(backend, fault, alert, minutes):
    pages = BENCHMARK["simulate_pages"](backend, build_sample(backend.store), build_sample(backend.store, **fault))
    assert list(pages) == [alert]
    assert 0 < pages[alert] <= minutes * 60
