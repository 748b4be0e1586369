"""A verdict names what has become worse in the SLO's own terms."""

import pytest

from sightline_slo.canary.prometheus import PrometheusSource
from sightline_slo.canary.text import format_markdown, format_text
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend
from tests.slo.canary.builders import indicator, look, new, stable
from tests.support.tables import table

SLOW = "requests slower than 300 ms"


def count_good(metric, bound):
    good = f"sum(rate({metric}_bucket{{{bound}}}[{{{{.window}}}}]))"
    total = f"sum(rate({metric}_count[{{{{.window}}}}]))"
    return f"events: {{prometheus: {{good_query: '{good}', total_query: '{total}'}}}}"


@table(
    ("sli", "counted"),
    {
        "availability": ("otel: {}", "failed requests"),
        "native availability": ("otel: {native: true}", "failed requests"),
        "a bucket": ("http: {measure: latency, within: 300ms}", SLOW),
        "whole seconds": ("http: {measure: latency, within: 1s}", "requests slower than 1 s"),
        "a native histogram": ("otel: {measure: latency, within: 300ms, native: true}", SLOW),
        "milliseconds": (count_good("wait_milliseconds", 'le="300"'), SLOW),
        "a pattern": (count_good("wait_seconds", 'le=~"0[.]30?"'), SLOW),
        "no unit of time": (count_good("size_bytes", 'le="2048"'), "requests beyond the limit of 2,048"),
    },
)
def test_the_limit_is_read_from_the_queries_for_prometheus(sli, counted):
    text = f"version: sightline/v1\nservice: a\nslos: [{{name: b, objective: 99, sli: {{{sli}}}}}]\n"
    (slo,) = compile_specs({"a.yaml": text}, Options(backends=(Backend.PROMETHEUS,))).slos
    assert PrometheusSource(None).make_indicator(slo).counted == counted


@pytest.mark.parametrize("traffic", [new(bad=30), new(10, 1, first=4), new()], ids=["worse", "undecided", "good"])
def test_no_answer_speaks_of_bad_events(traffic):
    report = look(indicator(stable(), traffic, counted=SLOW))
    for lines in (format_text(report), format_markdown(report)):
        assert SLOW in "\n".join(lines)
        assert "bad" not in "\n".join(lines)


def test_each_kind_of_increase_is_named_once():
    slow = [indicator(stable(), new(bad=30), key=key, counted=SLOW) for key in ("lists", "pages")]
    report = look(indicator(stable(), new(bad=30), key="up"), *slow)
    increases = f"more failed requests in up, and more {SLOW} in lists, pages"
    assert report.summary == f"Version 1.1 of billing is worse than 1.0: it has {increases}."
