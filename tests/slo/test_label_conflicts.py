"""Labels of an SLI's series that the rules set, too."""

from sightline_slo.backends.prometheus.rules import groups
from sightline_slo.model import Backend
from tests.slo.native.texts import compiled, slo


def grouped(label):
    bad, total = (f"sum by ({label}) (rate({metric}[{{{{.window}}}}]))" for metric in ("bad", "total"))
    sli = f"events: {{prometheus: {{error_query: '{bad}', total_query: '{total}'}}}}"
    return compiled(slo(sli, more="    labels: {team: checkout}\n"), Backend.PROMETHEUS)


def test_they_are_kept_and_reported():
    """Prometheus' own name for such a label is used."""
    for label in ("service", "team"):
        made = grouped(label)
        (finding,) = made.findings
        assert (finding.code, finding.is_error) == ("SLO022", False)
        assert f"`exported_{label}`" in finding.note
        recorded = groups(made.slos[0])[0]["rules"][0]
        assert f'"exported_{label}", "$1", "{label}", "(.+)"' in recorded["expr"]


def test_labels_that_only_alerts_have_are_kept_there():
    """The recorded series keep their names."""
    made = grouped("severity")
    assert made.findings == ()
    measured, _, alerts = groups(made.slos[0])
    assert "label_replace" not in measured["rules"][0]["expr"]
    assert all('"exported_severity"' in rule["expr"] for rule in alerts["rules"])


def test_other_labels_change_nothing():
    """No expression is wrapped."""
    assert not any(
        "label_replace" in rule["expr"] for group in groups(grouped("job").slos[0]) for rule in group["rules"]
    )
