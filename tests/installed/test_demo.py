"""The demo runs from a wheel, outside the checkout, with what its extra brings."""

import pytest

from tests.installed.test_extras import EXTRA


@pytest.mark.isolated
@pytest.mark.timeout(600)
@pytest.mark.skipif(EXTRA != "demo", reason="optional: only for the extra `demo`")
def test_the_demo_runs_from_a_wheel(tmp_path):
    """The shop, its SLOs, its customers and a browser are part of the wheel."""
    from tests.support.demo import check_demo

    check_demo(tmp_path)
