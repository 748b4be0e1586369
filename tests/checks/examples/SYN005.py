import pytest


@pytest.mark.skip(reason="too slow")
def test_home(page):
    page.goto("/")
