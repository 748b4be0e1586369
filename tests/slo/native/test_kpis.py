"""`kpis:` becomes a tag of an SLO's objects, and an import reads it again."""

import pytest

from sightline_core.cli import run
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.kpi_tags import parse_kpi
from tests.slo.native.texts import compiled, slo
from tests.support.tables import table

KPIS = "    kpis: [{metric: shop.orders.revenue, where: {currency: EUR}}, {metric: bookings.confirmed}]\n"
TAGS = {"sightline_kpi:shop.orders.revenue/currency:eur", "sightline_kpi:bookings.confirmed"}
TRAFFIC = "    expect_traffic: {within: 5m}\n"


def test_the_slo_and_every_monitor_get_the_tags_and_nothing_else():
    """The monitor on missing traffic does not refer to its SLO, so it needs tags of its own."""
    named, plain = compiled(slo(more=TRAFFIC + KPIS)), compiled(slo(more=TRAFFIC))
    assert named.findings == ()
    assert [document.body for document in named.documents] == [
        {**document.body, "tags": sorted({*document.body["tags"], *TAGS})} for document in plain.documents
    ]


@table(
    "kpi, message",
    {
        "upper case": ("metric: Bookings", "cannot hold the KPI `Bookings`"),
        "a query": ("metric: 'sum:a{*}'", "cannot hold"),
        "a filter in the name": ("metric: a/b:c", "cannot hold"),
        "a slash in a value": ("metric: a, where: {route: a/b:c}", "cannot hold"),
        "an empty value": ("metric: a, where: {kind: '*'}", "cannot hold"),
        "one character too many": (f"metric: {'a' * 187}", "cannot hold"),
        "no count": ("metric: shop.orders.fulfilment.duration", "is a distribution, not a count"),
        "an unknown attribute": ("metric: shop.orders.placed, where: {outcom: a}", "unknown attribute `outcom`"),
    },
)
def test_a_kpi_that_could_not_be_read_is_an_error(kpi, message):
    result = compiled(slo(more=f"    kpis: [{{{kpi}}}]\n"))
    assert result.broken
    assert message in result.findings[0].message


@pytest.mark.parametrize("value", ["", "a b", "a{*}", "a/b", "a/b:", "a/b:c,d:e", "a/b:*", "a/b:c}", "../a", "a\n"])
def test_a_tag_written_by_hand_cannot_change_a_query_or_a_path(value):
    assert parse_kpi(value) is None


@pytest.mark.parametrize("output", ["openslo", "prometheus"])
def test_other_outputs_say_that_they_leave_them_out(output):
    findings = compile_specs({"a.yaml": slo(more=KPIS)}, Options(output=output)).findings
    assert any("does not support `kpis`" in finding.message for finding in findings)


@pytest.mark.slow
def test_an_import_has_the_kpis_and_its_plan_is_empty(caller, tmp_path):
    file, imported = tmp_path / "a.yaml", tmp_path / "imported"
    file.write_text(slo(more=KPIS).replace("service: pay", f"service: {caller.project}"))
    assert caller("push", file) == 0
    caller.monkeypatch.setenv("DD_HOST", caller.address)
    run(["slo", "import", "datadog", "-o", str(imported)])
    file = imported / f"{caller.project}.yaml"
    (found,) = compiled(file.read_text()).slos
    assert (found.kpis, found.labels) == (("bookings.confirmed", "shop.orders.revenue/currency:eur"), {})
    assert caller("plan", file) == 0
