"""The specs that an import writes are read as what was imported."""

from sightline_slo.compiler import compile_specs
from sightline_slo.importer.spec_writer import Imported, documents


def test_a_dollar_in_any_text_stays():
    """`${name}` would be a variable, for which a spec needs a value."""
    query = 'sum(rate(a_total{path=~"/${tenant}/.*$"}[{{.window}}]))'
    slo = {
        "name": "paid",
        "description": "Pay ${amount} within $5 or $$ or ${a:b}",
        "objective": 99,
        "sli": {"events": {"prometheus": {"error_query": query, "total_query": "sum(rate(b_total[{{.window}}]))"}}},
        "alerting": {"annotations": {"summary": "{{ $labels.job }} and ${amount}"}},
    }
    result = compile_specs(documents([Imported("shop", slo)]))
    assert result.findings == ()
    (made,) = result.slos
    assert made.description == slo["description"]
    assert made.alerts["page"].annotations == slo["alerting"]["annotations"]
    assert next(iter(made.sli.values())).queries[0].text == query


def test_there_are_no_variables_without_need():
    """A text without them has no `vars:`."""
    assert "vars" not in documents([Imported("shop", {"description": "$5"})])["shop"]
