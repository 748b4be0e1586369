"""The rules by which widgets are proposed."""

import pytest

from sightline_dashboards import widgets
from sightline_dashboards._discovery.coverage import is_shown, list_uses
from sightline_dashboards._discovery.known_metrics import is_own
from sightline_dashboards.service import Service
from tests.support.tables import table

CMS = Service("cms", "prod")
PAGES = CMS.count("pages")
ENDPOINTS = CMS.endpoints("web")


def chart(query):
    return widgets.timeseries("t", {"a": query})


@table(
    ("wanted", "existing", "expected"),
    {
        "the same": (PAGES, PAGES, True),
        "in a formula": (PAGES, chart("sum:other{*} / avg:pages{service:cms}"), True),
        "all services": (PAGES, chart("sum:pages{*} by {service}"), True),
        "variables": (PAGES, chart("sum:pages{$env,service:$service.value}"), True),
        "in a list": (PAGES, chart("sum:pages{service IN (web,cms)}"), True),
        "not in a list": (PAGES, chart("sum:pages{service IN (web,api)}"), False),
        "another service": (PAGES, chart("sum:pages{service:cms-api}"), False),
        "all but it": (PAGES, chart("sum:pages{!service:cms}"), False),
        "another environment": (PAGES, chart("sum:pages{service:cms,env:qa}"), False),
        "a longer name": (PAGES, chart("sum:pages.deleted{service:cms}"), False),
        "only in a note": (PAGES, widgets.note("sum:pages{*}"), False),
        "no endpoints": (ENDPOINTS, CMS.requests("web"), False),
        "endpoints": (ENDPOINTS, chart("sum:trace.web.hits{*} by {resource_name}"), True),
        "logs": (CMS.error_logs(), widgets.log_stream("t", 'service:"cms"'), True),
        "logs of another": (CMS.error_logs(), CMS.other("web").error_logs(), False),
    },
)
def test_what_counts_as_shown(wanted, existing, expected):
    assert is_shown(next(list_uses(wanted.definition)), CMS, list(list_uses(existing.definition))) == expected


@pytest.mark.parametrize(
    ("metric", "expected"),
    [
        ("goals.scored", True),
        ("go.goroutine.count", False),
        ("kubernetes_state.pod.age", False),
        ("render.95percentile", True),
        ("render.max", False),
        ("queue.max", True),
    ],
)
def test_which_metrics_are_a_services_own(metric, expected):
    assert is_own(metric, ["render.95percentile"]) == expected
