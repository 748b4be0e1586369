"""Fields that `sightline/v1` and `datadog/v1` share: labels and tests."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from sightline_slo.model import Severity, TestCase
from sightline_slo.specs import codes

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.spec import Spec
    from sightline_slo.specs.native.spec import TestSpec


def locate_labels(spec: Spec[Any], head: Any, slo: Any) -> dict[str, Span]:
    """Return the location of each label of the file, the SLO and its alerts."""
    parts = (head, slo, slo.alerting, slo.alerting.page_alert, slo.alerting.ticket_alert)
    return {name: spec.key_span(part, "labels", name) for part in parts for name in part.labels}


def read_tests(spec: Spec[Any], written: tuple[TestSpec, ...], variables: Mapping[str, str]) -> tuple[TestCase, ...]:
    """Return the valid tests of an SLO that hold in this environment, and report errors in all."""
    if not written:
        return ()
    # Loading numpy, which tests need, takes longer than reading most specs.
    from sightline_slo.testing.reader import TestError, parse_test

    env = {**spec.value.vars, **variables}.get("env")
    cases = []
    for test in written:
        expect = {str(severity): text for severity in Severity if (text := getattr(test.expect, severity)) is not None}
        try:
            case = parse_test(test.name, test.traffic, test.errors, expect, spec.span(test), on=test.on)
        except TestError as error:
            part = test.expect if error.key in expect else test
            spec.report(codes.BAD_TEST, error.message, spec.span(part, error.key), help=error.help_text)
            continue
        if not test.env or env is None or env in test.env:
            cases.append(case)
    return tuple(cases)
