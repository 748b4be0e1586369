"""An edit of the application that kills an alert fails a test or the coverage. A harmless edit fails neither."""

import pytest

from tests.testing.billing_project import copy_billing, replace_text, run_pytest

pytestmark = pytest.mark.slow
PAGE_TEST = "FAILED tests/test_billing.py::test_a_failing_provider_pages"

HARMFUL = {
    "metric": ("billing.payments", "billing.payments.count", "the nearest is `billing.payments.count`"),
    "tag": ('f"method:', 'f"payment_method:', "no tag `method` to group by; did you mean `payment_method`?"),
    "tag value": ('"declined"', '"denied"', "no tag `outcome:declined`; did you mean `outcome:denied`?"),
    "metric type": ("statsd.distribution", "statsd.histogram", "the nearest is `billing.payment.amount."),
    "route": ("/refunds", "/v2/refunds", "did you mean `resource_name:post_/v2/refunds`?"),
    "service": ('SERVICE = "billing"', 'SERVICE = "billing-api"', "did you mean `service:billing-api`?"),
    "log field": ('"reason":', '"error_reason":', "@error_reason"),
    "removed log handler": ("    logger.addHandler(handler)\n", "", "they have no `@reason`"),
    "log level": ("log.exception", "log.warning", "monitor provider-timeouts"),
    "span tag": ("payment.provider", "payment.provider_name", "@payment.provider_name"),
    "error answered with 200": ('later"}, 502', 'later"}, 200', "there were such requests, but none has failed"),
}
"""The old text, the new text, and what the report of the coverage says."""
HARMLESS = {
    "renamed view function": ("def refund()", "def request_refund()"),
    "further tag": ('f"method:{method}"', 'f"method:{method}", "currency:eur"'),
    "reworded log message": ("The provider did not answer", "No answer from the provider"),
    "other status of an error": ('later"}, 502', 'later"}, 503'),
    "further span, metric and log field": (
        '    log.info("A refund was requested")',
        (
            '    with tracer.trace("billing.refund"):\n'
            '        statsd.increment("billing.refunds")\n'
            '        log.info("A refund was requested", extra={"channel": "web"})'
        ),
    ),
}
IN_CI = {"metric", "error answered with 200", "further tag"}


def list_cases(edits):
    return [
        pytest.param(*edit, id=name, marks=() if name in IN_CI else pytest.mark.long) for name, edit in edits.items()
    ]


@pytest.mark.costly
@pytest.mark.parametrize(("old", "new", "said"), list_cases(HARMFUL))
def test_an_edit_that_kills_an_alert_fails(tmp_path, old, new, said):
    project = copy_billing(tmp_path)
    replace_text(project, old, new)
    done = run_pytest(project, "--sightline-coverage-fail")
    print(done.stdout)  # noqa: T201 - `-rP` shows what caught the edit
    assert done.returncode == pytest.ExitCode.TESTS_FAILED
    report = done.stdout.partition("= sightline coverage =")[2]
    assert said in report
    assert "FAILED --sightline-coverage-fail" in report
    if new.endswith("200"):
        assert PAGE_TEST in done.stdout


@pytest.mark.costly
@pytest.mark.parametrize(("old", "new"), list_cases(HARMLESS))
def test_a_harmless_edit_passes(tmp_path, old, new):
    project = copy_billing(tmp_path)
    replace_text(project, old, new)
    done = run_pytest(project, "--sightline-coverage-fail")
    assert done.returncode == pytest.ExitCode.OK, done.stdout
    assert "4 passed" in done.stdout
    assert "0 not covered, 0 not checked, 9 covered, 0 excluded" in done.stdout
