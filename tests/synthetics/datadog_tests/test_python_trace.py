"""Which calls of a journey's Python are reported as left out of the compiled test."""

import random
import warnings

import pytest

from sightline_synthetics.datadog_tests.python_trace import PythonTrace
from sightline_synthetics.journeys.model import read_parameters


def annotated(page: PythonTrace, names: list[str]) -> None: ...


def read_annotations():
    read_parameters(annotated)


def silence_warnings():
    warnings.catch_warnings()


def choose():
    random.choice("ab")


@pytest.mark.parametrize(("code", "expected"), [(read_annotations, []), (silence_warnings, []), (choose, ["random"])])
def test_only_a_library_with_an_effect_is_reported(code, expected):
    reported = []
    trace = PythonTrace(lambda _frame, what, _why: reported.append(what), lambda _frame, _condition: None)
    trace.start()
    try:
        code()
    finally:
        trace.stop()
    assert reported == expected
