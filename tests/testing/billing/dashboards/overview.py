from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import slo, timeseries, toplist

KEY = "billing"


def build():
    payments = {"payments": "sum:billing.payments{env:${env}} by {outcome}.as_count()"}
    failures = {
        "data_source": "logs",
        "search": {"query": "env:${env} service:billing status:error"},
        "compute": {"aggregation": "count"},
        "group_by": [{"facet": "@reason"}],
    }
    memory = {"memory": "max:kubernetes.memory.usage{env:${env},service:billing} by {pod_name}"}
    widgets = (
        slo("Availability", "billing-availability"),
        timeseries("Payments", payments, display="bars"),
        toplist("Failures", {"failures": failures}, "failures"),
        timeseries("Memory", memory, unit="B"),
    )
    return {
        "title": "Billing",
        "layout_type": "ordered",
        "reflow_type": "fixed",
        "widgets": place([Group("Health", "blue", widgets)]),
    }
