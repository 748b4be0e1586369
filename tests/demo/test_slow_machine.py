"""A machine that is too slow for the shop's latency SLOs does not fail the demo; a false alert does."""

from dataclasses import dataclass, field

import pytest

from sightline_demo import traffic
from sightline_demo.steps import s3_shop, s5_fault
from tests.demo.stage import Backend, Clock, stage

PAGE = ["severity:page"]
BOUGHT = {"visits": 9, "orders": 1, "left": 1, "emptied": 0, "declined": {"expired_card": 1}, "system_failures": {}}


@dataclass
class Alerting(Backend):
    """A backend with a second fast monitor, which alerts from the start."""

    evidence: dict | None = field(default_factory=lambda: {"service": "orders", "min_ms": 300})
    has_slow_traces: bool = True

    def answer(self, method, path, query, body=None):
        page = super().answer(method, path, query, body)
        if path.endswith("/monitors"):
            page["monitors"].append({"id": 9, "name": "Second", "state": "ALERT", "slo_id": "s2", "tags": PAGE})
        elif path.endswith("/events"):
            page["events"] += [{"monitor_id": "9", "state": "ALERT", "title": "Second", "text": ""}] * 2
        elif path.endswith("/monitors/9"):
            return {"monitor": {"name": "Second"}, "evidence": self.evidence}
        elif path.endswith("/slos/s1"):
            page["burn"].append(
                {**page["burn"][0], "part_of": {"monitor_id": 9, "monitor_name": "Second", "state": "ALERT"}}
            )
        elif query.get("min_ms") == ["300"] and not self.has_slow_traces:
            return {"traces": []}
        return page


@pytest.fixture(autouse=True)
def _traffic(monkeypatch):
    monkeypatch.setattr(traffic, "start", lambda _context: None)
    monkeypatch.setattr(traffic, "add_rare_visits", lambda _context: None)
    monkeypatch.setattr(traffic, "totals", lambda _context: BOUGHT)


def test_a_latency_alert_with_slow_traces_is_reported(tmp_path):
    with stage(Alerting(Clock()), tmp_path) as (context, output):
        result = s3_shop.run(context)
    assert result.why_not == ""
    assert result.facts["latency_alerts"] == ["Second"]
    assert "Second" in output.getvalue()
    assert "--rate" in output.getvalue()
    assert "no monitor alerts before the fault" not in [check.claim for check in result.checks]


@pytest.mark.parametrize("monitor", [{"has_slow_traces": False}, {"evidence": {"error": True}}, {"evidence": None}])
def test_any_other_alert_fails_the_step(monitor, tmp_path):
    with stage(Alerting(Clock(), **monitor), tmp_path) as (context, _):
        assert s3_shop.run(context).why_not == "no monitor alerts before the fault: Second"


@pytest.mark.slow
def test_a_latency_alert_is_not_the_alert_of_the_fault(tmp_path):
    with stage(Alerting(Clock()), tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert result.why_not == ""
    assert result.facts["chain"]["monitor"]["name"] == "Checkout burns"
    assert result.facts["paged_after_s"] >= 40
