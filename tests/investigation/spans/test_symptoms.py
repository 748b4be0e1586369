"""When the failures or the time of the requests in question have risen, and which parts share the rise."""

import pytest

from sightline_investigation.model import Question
from sightline_investigation.spans import symptoms
from tests.investigation.spans.builders import part
from tests.support.tables import table


class Spans:
    """Has failures of 1,000 requests in each period, and the times of 100. Calls to `db` have a `share` of both."""

    def __init__(self, failed=(0, 0), ms=None, share=0.75):
        self.failed, self.ms, self.share = failed, ms, share

    def run(self, _sql, **_):
        pass

    def rows(self, sql, slow_ms=0, **_):
        before, after = self.failed
        if sql == symptoms._FAILURE_TOTALS:
            return [(before, after, 1000, 1000, after)]
        if sql == symptoms._FAILED:
            return [("web", "db", (after - before) * self.share), ("web", "bank", -1)]
        if sql == symptoms._DURATIONS:
            ones, usual = [1] * 100, [100] * 100
            return [("web", usual, usual, self.ms, usual, ones, ones)] if self.ms else []
        if sql == symptoms._SPENT:
            return [("web", "db", sum(ms - 100 for ms in self.ms if ms >= slow_ms) * self.share, 0)]
        return [("web", [], after - before, 0, before / 1000, after / 1000, False)]


def find(spans, strong=(), *, changed=True, **question):
    return symptoms.find_rises(spans, Question(("web",), **question), [part(text) for text in strong], changed=changed)


STRONG = {"strong": ["failure web>db"]}


@table(
    "spans, question, rose",
    {
        "half as many again": (Spans((200, 300)), {}, True),
        "fewer": (Spans((200, 299)), {}, False),
        "half of the successes": (Spans((800, 900)), {}, True),
        "fewer of them": (Spans((800, 899)), {}, False),
        "a tenth under an alert": (Spans((200, 220)), STRONG | {"symptom": "errors"}, True),
        "less under an alert": (Spans((200, 219)), STRONG | {"symptom": "errors"}, False),
        "chance explains them": (Spans((0, 11)), {}, False),
        "it does not": (Spans((0, 12)), {}, True),
        "a strong change has three": (Spans((0, 3), share=1), STRONG, True),
        "it has fewer": (Spans((0, 3)), STRONG, False),
        "it has a tenth": (Spans((40, 70), share=0.1), STRONG, True),
        "it has less": (Spans((40, 80), share=0.09), STRONG, False),
        "any, if changes are not asked for": (Spans((9, 1)), {"changed": False}, True),
        "but not none": (Spans((9, 0)), {"changed": False}, False),
        "half as slow again": (Spans(ms=[150] * 100), {}, True),
        "less slow": (Spans(ms=[149] * 100), {}, False),
        "a tenth slower under an alert": (Spans(ms=[111] * 100), {"symptom": "latency"}, True),
        "under another alert": (Spans(ms=[111] * 100), {"symptom": "errors"}, False),
        "a strong change adds a tenth": (Spans(ms=[120] * 100, share=0.5), {"strong": ["time web>db"]}, True),
        "it adds less": (Spans(ms=[119] * 100, share=0.5), {"strong": ["time web>db"]}, False),
        "a tail, slow from twice the usual time on top": (Spans(ms=[500] * 12 + [100] * 88), {}, True),
        "a shorter tail": (Spans(ms=[499] * 12 + [100] * 88), {}, False),
        "one slow request": (Spans(ms=[100] * 99 + [90_000]), {}, False),
        "time without a baseline": (Spans(ms=[900] * 100), {"changed": False}, False),
        "under an alert on it": (Spans(ms=[900] * 100), {"changed": False, "symptom": "latency"}, True),
    },
)
def test_which_rise_is_a_symptom(spans, question, rose):
    assert len(find(spans, **question)) == rose


@table("symptom, order", {"failures first": ("", 1), "or that of the alert": ("latency", -1)})
def test_the_parts_that_grew_share_each_symptom(symptom, order):
    errors, latency = find(Spans((100, 500), [200] * 100), symptom=symptom)[::order]
    assert (errors.fractions, latency.fractions) == ({part("failure web>db"): 0.75}, {part("time web>db"): 0.75})
    assert [(row.symptom.text, row.symptom.before, row.symptom.after) for row in (errors, latency)] == [
        ("failed requests of web", 0.1, 0.5),
        ("mean latency of web", 100, 200),
    ]


def test_a_percentile_is_named_with_its_own_figures():
    (rise,) = find(Spans(ms=list(range(201, 301))), percentile=0.75)
    assert (rise.symptom.text, rise.symptom.before, rise.symptom.after) == ("p75 latency of web", 100, 275)
    assert rise.fractions == pytest.approx({part("time web>db"): 0.75})
