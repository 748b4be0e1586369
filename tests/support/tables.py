"""Tables of cases with named rows."""

import pytest


def table(names, rows):
    """Run a test with each value of `rows`, under the name of its key."""
    return pytest.mark.parametrize(names, rows.values(), ids=list(rows))
