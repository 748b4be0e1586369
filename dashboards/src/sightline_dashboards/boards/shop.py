"""The shop's dashboard: SLOs, business metrics and services."""

from typing import Any

from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import deployments, log_stream, note, slo, table, timeseries, toplist, value

KEY = "shop"
TITLE = "Shop: SLOs, business, services"
DESCRIPTION = (
    "SLOs, business metrics and services of the shop. Business metrics count only customers; set `traffic` to see"
    " journeys or load tests. `env` and `service` filter the services."
)

_KPI = "$traffic,$env"
_HTTP = "$service,$env,$traffic"


def build() -> dict[str, Any]:
    """Return the dashboard as a body for Datadog's API."""
    return {
        "title": TITLE,
        "description": DESCRIPTION,
        "layout_type": "ordered",
        "reflow_type": "fixed",
        "tags": ["team:checkout"],
        "template_variables": [
            _variable("env", "*"),
            _variable("service", "*"),
            _variable("traffic", "customer", ("customer", "synthetic", "load")),
        ],
        "widgets": place([_slos(), _business(), _requests(), _journeys()], events=deployments("$service $env")),
    }


def _slos() -> Group:
    return Group(
        "SLOs",
        "vivid_green",
        (
            slo("Payment success", "payments-payment-success"),
            slo("Checkout availability", "orders-checkout-availability"),
            slo("Checkout latency", "orders-checkout-latency"),
            slo("Storefront availability", "storefront-availability"),
        ),
    )


def _business() -> Group:
    orders = {
        "accepted": _sum("shop.orders.placed", "outcome:accepted"),
        "rejected": _sum("shop.orders.placed", "outcome:rejected"),
    }
    funnel = {
        "carts": _sum("shop.carts.created"),
        "started": _sum("shop.checkout.started"),
        "completed": _sum("shop.checkout.completed"),
    }
    stages = (("carts", "carts created"), ("started", "checkouts started"), ("completed", "checkouts completed"))
    age = "max:shop.orders.queue.age{$env} by {queue}"
    failed = "sum:shop.payments.failed{" + _KPI + "} by {failure_reason}.as_count()"
    return Group(
        "Business",
        "vivid_blue",
        (
            value("Accepted orders", {"orders": _sum("shop.orders.placed", "outcome:accepted")}, "orders"),
            # The metric counts cents, and amounts in different currencies must not be added.
            value(
                "Order revenue",
                {"cents": _sum("shop.orders.revenue", "currency:eur")},
                "cents / 100",
                precision=2,
                unit="EUR",
            ),
            value("Carts ordered", funnel, "completed / carts * 100", precision=1, unit="%"),
            value("Abandoned carts", {"abandoned": _sum("shop.carts.abandoned")}, "abandoned"),
            value("Fulfilled orders", {"fulfilled": _sum("shop.orders.fulfilled")}, "fulfilled"),
            value(
                "Payment system failures", {"failed": _sum("shop.payments.failed", "failure_class:system")}, "failed"
            ),
            timeseries("Orders by outcome", orders, display="bars", unit="orders"),
            timeseries("Carts and checkouts", funnel, formulas=stages),
            toplist("Failed payments by reason", {"failed": failed}, "failed", unit="payments"),
            timeseries("Age of the oldest order in the queue", {"age": age}, width=12, unit="s"),
        ),
    )


def _requests() -> Group:
    by_service = "sum:http.server.requests{" + _HTTP + "} by {service}.as_count()"
    bad = "sum:http.server.requests{" + _HTTP + ",outcome:bad} by {service}.as_count()"
    by_route = "sum:http.server.requests{" + _HTTP + ",outcome:bad} by {http.route}.as_count()"
    duration = "http.server.request.duration{" + _HTTP + "} by {service}"
    routes = {
        "requests": "sum:http.server.requests{" + _HTTP + "} by {service,http.route}.as_count()",
        "p95": "p95:http.server.request.duration{" + _HTTP + "} by {service,http.route}",
    }
    return Group(
        "Services: rate, errors, duration",
        "vivid_purple",
        (
            timeseries("Requests by service", {"requests": by_service}, display="bars", unit="requests"),
            timeseries(
                "Share of failed requests by service",
                {"bad": bad, "requests": by_service},
                formulas=(("bad / requests * 100", "errors"),),
                unit="%",
            ),
            timeseries(
                "p95 request duration by service",
                {"p95": f"p95:{duration}"},
                markers=({"value": "y = 0.3", "display_type": "warning dashed", "label": "checkout objective"},),
                unit="s",
            ),
            toplist("Failed requests by route", {"bad": by_route}, "bad", width=6, unit="requests"),
            table("Busiest routes", routes, (("requests", "Requests", ""), ("p95", "p95", "s"))),
            log_stream("Error logs", "$service $env status:error"),
        ),
    )


def _journeys() -> Group:
    runs = "sum:sightline.journey.runs{$env} by {journey,outcome}.as_count()"
    duration = "p95:sightline.journey.duration{$env} by {journey}"
    return Group(
        "Journeys",
        "vivid_orange",
        (
            note("A browser regularly buys something in staging. If it fails, customers probably cannot buy either."),
            timeseries("Journey runs by outcome", {"runs": runs}, display="bars", width=6, unit="runs"),
            timeseries("p95 journey duration", {"p95": duration}, width=6, unit="s"),
        ),
    )


def _sum(metric: str, *more: str) -> str:
    return f"sum:{metric}{{{','.join((_KPI, *more))}}}.as_count()"


def _variable(name: str, default: str, values: tuple[str, ...] = ()) -> dict[str, Any]:
    return {"name": name, "prefix": name, "available_values": list(values), "defaults": [default]}
