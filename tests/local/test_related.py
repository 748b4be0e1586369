"""Which dashboards and KPIs belong to a service."""

from sightline_dashboards.boards import shop
from sightline_local.web.dashboard_subjects import read_subjects
from sightline_local.web.related import find_related

SLO = {"id": "ab12", "tags": ["service:pay", "sightline_kpi:shop.orders.placed/outcome:accepted", "sightline_kpi:{"]}


def board(*definitions, **fields):
    group = {"type": "group", "widgets": [{"definition": definition} for definition in definitions]}
    return {"widgets": [{"definition": group}], **fields}


def chart(query):
    return {"type": "timeseries", "requests": [{"queries": [{"data_source": "metrics", "query": query}]}]}


def variable(**fields):
    return board(template_variables=[{"name": "app", "prefix": "service", **fields}])


FOUND = {
    "filter": board(chart("sum:a{service:pay,env:prod}")),
    "list": board({"type": "timeseries", "requests": [{"q": "sum:a{service IN (cart, pay)}, sum:b{*}"}]}),
    "tag": board(tags=["service:pay"]),
    "logs": board({"type": "list_stream", "requests": [{"query": {"query_string": "$env service:(cart OR pay)"}}]}),
    "summary": board({"type": "trace_service", "service": "pay", "env": "prod"}),
    "choice": variable(defaults=["cart"], available_values=["cart", "pay"]),
    "slo": board({"type": "slo", "slo_id": "ab12"}),
    "kpi": board(chart("sum:shop.orders.placed{$env}")),
    "wildcard": board(chart("sum:a{service:p*}")),
    "any": variable(),
}
LEFT_OUT = {
    "prefix": board(chart("sum:a{service:payroll}")),
    "excluded": board(chart("sum:a{!service:pay}")),
    "callee": board(chart("sum:a{peer.service:pay}")),
    "staging": board(chart("sum:a{service:pay,env:staging}")),
    "another": variable(default="cart"),
    "others": variable(available_values=["cart"]),
    "words": board({"type": "note", "content": "service:pay"}, chart("sum:{")),
}


def test_dashboards_are_found_by_what_they_show_the_most_specific_first():
    # The least specific come first, so that their order must change.
    names = ["wildcard", "any", "slo", "kpi", *LEFT_OUT, *FOUND]
    boards = read_subjects({"id": name, "title": name, **(FOUND | LEFT_OUT)[name]} for name in dict.fromkeys(names))
    found = {row["id"]: row["variables"] for row in find_related(boards, [SLO], ["pay"], "prod")["dashboards"]}
    assert list(found) == list(FOUND)
    assert (found["choice"], found["filter"]) == ({"app": "pay"}, {})


def test_the_shops_dashboard_is_narrowed_and_a_kpi_has_the_query_of_its_loss():
    found = find_related(read_subjects([{"id": "shop", **shop.build()}]), [SLO], ["payments", "orders"], "demo")
    assert [row["variables"] for row in found["dashboards"]] == [{"env": "demo", "service": "payments"}]
    query = "sum:shop.orders.placed{outcome:accepted,env:demo,!traffic:synthetic,!traffic:load}.as_count()"
    assert found["kpis"] == [{"name": "shop.orders.placed (outcome:accepted)", "query": f"default_zero({query})"}]
