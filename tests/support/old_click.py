"""A plugin for `make test-lowest`: the `CliRunner` of click 8.1 keeps stderr apart, as later versions do."""

from functools import partialmethod

from click.testing import CliRunner, Result


def pytest_configure():
    CliRunner.__init__ = partialmethod(CliRunner.__init__, mix_stderr=False)
    Result.output = property(lambda result: result.stdout + result.stderr)
