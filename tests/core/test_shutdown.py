"""Temporary signal handlers."""

import signal

import pytest

from sightline_core.shutdown import handle_signals


def test_the_previous_handler_is_restored_after_an_exception():
    outer, inner = [], []

    def fail():
        with handle_signals([signal.SIGUSR1], inner.append):
            signal.raise_signal(signal.SIGUSR1)
            raise RuntimeError

    with handle_signals([signal.SIGUSR1], outer.append):
        with pytest.raises(RuntimeError):
            fail()
        signal.raise_signal(signal.SIGUSR1)
    assert outer == inner == [signal.SIGUSR1]
