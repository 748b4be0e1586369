"""The step with the fault holds only when page, chain and recovery were seen."""

import time
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_demo import memory_usage, root_cause, summary, traffic
from sightline_demo.alerts import BurnRateMonitor, list_burn_rate_monitors
from sightline_demo.interrupt import DemoInterruptedError
from sightline_demo.steps import s5_fault, s6_summary
from tests.demo.stage import TRACE, Backend, Clock, stage


@pytest.mark.slow
def test_alert_cause_and_recovery(tmp_path: Path) -> None:
    """The whole step and its output: windows, burn rate, page, chain, recovery."""
    backend = Backend(Clock())
    with stage(backend, tmp_path) as (context, output):
        result = s5_fault.run(context)
    assert result.held, result.why_not
    assert 40 <= result.facts["paged_after_s"] <= 50
    assert 290 <= result.facts["recovered_after_s"] <= 310
    assert backend.fixed_at is not None
    assert backend.failing_since is not None
    text = output.getvalue()
    story = [
        "payments fail",
        "│ [Triggered] Checkout burns\n    │ Checkouts fail.",
        "│ Errors in payments",
        "│ Recovered",
    ]
    assert sorted(story, key=text.index) == story
    assert "Ticket" not in text
    assert {str(query) for _, path, query in backend.asked if path.endswith("/monitors/7")} == {"{'cause': ['false']}"}
    assert "Fast part" not in text
    assert [page["monitor_id"] for page in result.facts["pages"]] == ["7"]
    assert [message["kind"] for message in result.facts["messages"][1:]] == ["opened", "recovered"]
    assert "the page, after 40 s" in text
    assert len(text.splitlines()) <= 12
    log = context.log_file.read_text()
    assert all(line in log for line in text.splitlines())
    for detail in (
        "burn rate of 14.4 over 1 h and over 5 min",
        "│ Runbook",
        "Checkout works: burn rate 1.5 (1h), 4.5 (5m), threshold 14.4  OK",
        f"trace  {TRACE}  (storefront, orders, payments)  fault: failing_payment",
        "payments   error   payments failed",
    ):
        assert (detail in log, detail in text) == (True, False)
    assert result.facts["links"]["trace"].endswith(f"/#/traces/{TRACE}")
    assert "$ sightline investigate --monitor 7\nLikely cause: Errors in payments\n" in summary.list_details(
        [result], {}
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("result", "found"),
    [
        ((0, "Likely cause: Errors in orders\n2. Errors in payments", ""), "Likely cause: Errors in orders"),
        ((0, "Errors in cart, after a change of payments", ""), "Errors in cart, after a change of payments"),
        ((2, "", "error: no service payments"), "error: no service payments"),
    ],
)
def test_another_answer_of_the_investigation_fails_the_step(result, found, tmp_path):
    with stage(Backend(Clock(), recovers_after_s=0, investigation=result), tmp_path) as (context, _):
        assert s5_fault.run(context).why_not == f"the investigation names payments: {found}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "failure"),
    [
        ({"causes": (None, "payments")}, ""),
        (
            {"causes": ("payments", "orders")},
            "the watcher's message names payments: message 2 of the incident: Errors in orders",
        ),
        ({"causes": (None,)}, "the watcher's message names payments: message 1"),
        ({"causes": ()}, "the watcher's message names payments: no message"),
        ({"reports_recovery": False}, "the watcher reports the recovery: message 1"),
        ({"pages": 2}, "each burning SLO pages once: 2 pages for 1 SLO"),
        ({"pages": 0}, "the alert fires within 3 min"),
    ],
)
def test_the_pages_and_the_last_message_of_their_incident_are_judged(changes, failure, tmp_path):
    with stage(Backend(Clock(), pages_after_s=0, recovers_after_s=0, **changes), tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert result.why_not.startswith(failure)
    assert result.held == (not failure)


@pytest.mark.parametrize("orders_return", [True, False])
def test_quick_ends_with_the_next_order_and_claims_no_recovery(orders_return, tmp_path, monkeypatch):
    """Orders from before the fault do not count."""
    backend = Backend(Clock())

    def count_orders(_):
        return {"orders": 21 if orders_return and backend.clock() >= backend.fixed_at + 4 else 20}

    monkeypatch.setattr(traffic, "totals", count_orders)
    with stage(backend, tmp_path) as (context, _):
        context.options = replace(context.options, quick=True)
        result = s5_fault.run(context)
    assert result.why_not == ("" if orders_return else "requests succeed again: no order after 250 s")
    assert backend.state == "ALERT"
    assert backend.fixed_at - backend.failing_since < 50
    text = summary.as_text([result], {})
    assert "recover" not in text
    expected = time.strftime("will resolve by about %H:%M", time.localtime(backend.fixed_at + 31 * 60))
    assert (expected in text) == orders_return


def test_memory_above_the_target_is_reported_and_passes(tmp_path):
    with stage(Backend(Clock()), tmp_path) as (context, _):
        result = s6_summary.run(context, [], [memory_usage.Row("backend", 1, 5000.0)])
    assert result.held
    assert "5000.0" in summary.list_details([result], {})


@pytest.mark.slow
def test_a_slower_alert_is_not_the_page(tmp_path: Path) -> None:
    """A hard outage may fire the 24 h monitor first, and the demo keeps waiting for the page."""
    backend = Backend(Clock())
    with stage(backend, tmp_path) as (context, output):
        result = s5_fault.run(context)
    assert result.facts["chain"]["monitor"]["id"] == "7"
    assert "Ticket" not in output.getvalue()


def test_the_evidence_of_the_monitor_selects_the_traces(tmp_path: Path) -> None:
    """Traces are requested with the filters that the backend returned for the monitor."""
    backend = Backend(Clock())
    with stage(backend, tmp_path) as (context, _):
        root_cause.follow(context, "7")
    query = next(query for _, path, query in backend.asked if path.endswith("/traces"))
    assert query == {"service": ["orders"], "error": ["true"], "from": ["1"], "to": ["2"], "limit": ["20"]}


@pytest.mark.slow
def test_a_missing_page_fails_the_step_and_ends_the_fault(tmp_path: Path) -> None:
    """The failed check names the highest burn rate; the fault is ended."""
    backend = Backend(Clock(), pages_after_s=None)
    with stage(backend, tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert not result.held
    assert "the alert fires within 3 min: highest: Checkout works" in result.why_not
    assert backend.fixed_at is not None


@pytest.mark.slow
def test_a_late_page_is_reported_as_late(tmp_path: Path) -> None:
    """A page after more than three minutes fails the check."""
    with stage(Backend(Clock(), pages_after_s=200), tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert "the alert fires within 3 min: after 20" in result.why_not


@pytest.mark.slow
def test_a_service_without_log_lines_fails_the_check(tmp_path: Path) -> None:
    """The service of the trace that has no log lines is named."""
    with stage(Backend(Clock(), silent=("payments",)), tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert "every service of the trace has logs in it: none of payments" in result.why_not


@pytest.mark.costly
@pytest.mark.slow
def test_a_monitor_that_does_not_recover_is_named(tmp_path: Path) -> None:
    """It still alerts after the timeout."""
    with stage(Backend(Clock(), recovers_after_s=None), tmp_path) as (context, _):
        result = s5_fault.run(context)
    assert result.why_not == "the alert recovers: still alerting: monitor 7"


def test_the_fault_ends_when_the_backend_fails(tmp_path: Path) -> None:
    """An error during the fault also ends the fault."""
    backend = Backend(Clock())
    with stage(backend, tmp_path) as (context, _):
        backend.pages_after_s = 0
        read = backend._read
        backend._read = lambda path: None if path == "/traces" else read(path)  # type: ignore[method-assign]
        with pytest.raises(SightlineError, match="status 404"):
            s5_fault.run(context)
    assert backend.fixed_at is not None


def test_an_error_while_ending_the_fault_does_not_hide_the_first_one(tmp_path: Path) -> None:
    """Ctrl-C is reported as such, even if the payments service does not respond."""
    backend = Backend(Clock())
    with stage(backend, tmp_path) as (context, _):
        answer = backend.answer

        def mute(method: str, path: str, query: dict[str, list[str]], body: object) -> object:
            if body == {"on": True}:
                context.interrupt.set()
            return None if body == {"on": False} else answer(method, path, query, body)

        backend.answer = mute  # type: ignore[method-assign]
        with pytest.raises(DemoInterruptedError):
            s5_fault.run(context)


class TestBurnRateMonitor:
    def test_the_lower_burn_rate_decides(self, tmp_path: Path) -> None:
        """Both windows must pass the threshold, so the lower burn rate is compared."""
        backend = Backend(Clock())
        with stage(backend, tmp_path) as (context, _):
            found = next(item for item in list_burn_rate_monitors(context) if item.is_fast)
        assert found.threshold_ratio == pytest.approx(1.5 / 14.4)

    def test_a_window_without_data(self) -> None:
        """It prints "no data", not a burn rate of 0."""
        burn = BurnRateMonitor("s", "SLO", "m", "M", "NO DATA", 14.4, "1h", None, "5m", 3.0)
        assert burn.threshold_ratio == 0
        assert "burn rate no data (1h), 3.0 (5m)" in burn.describe()
