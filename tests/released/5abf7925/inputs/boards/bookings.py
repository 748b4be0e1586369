from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import timeseries, value

KEY = "bookings"


def build():
    widgets = (
        value("Bookings", {"confirmed": "sum:bookings.confirmed{env:dev}.as_count()"}, "confirmed"),
        timeseries(
            "Bookings by kind", {"confirmed": "sum:bookings.confirmed{env:dev} by {kind}.as_count()"}, display="bars"
        ),
    )
    return {
        "title": "Bookings",
        "layout_type": "ordered",
        "reflow_type": "fixed",
        "widgets": place([Group("Business", "vivid_blue", widgets)]),
    }
