"""The markers and the fixture `visit`. For runs with pytest alone, add `-p sightline_synthetics.pytest_plugin`."""

import os
from contextlib import nullcontext
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest

from sightline_synthetics.journeys.addresses import find_page_url
from sightline_synthetics.secret_values import read_secret

if TYPE_CHECKING:
    from playwright.sync_api import Page

__all__ = ["pytest_configure", "visit"]

VISIT = pytest.StashKey[Any]()


def pytest_configure(config: pytest.Config) -> None:
    """Declare the markers."""
    config.addinivalue_line("markers", "journey(name, every, locations, ...): how Sightline monitors with this test")
    config.addinivalue_line("markers", "no_journey: Sightline does not run this test")


@pytest.fixture
def visit(page: Page, base_url: str | None, pytestconfig: pytest.Config) -> Any:
    """Return the `Visit` of a test. With pytest alone, its steps and budgets do nothing."""
    current = pytestconfig.stash.get(VISIT, None) or SimpleNamespace(
        url=lambda path: find_page_url(base_url or "", path),
        step=lambda *_, **__: nullcontext(),
        secret=lambda name: read_secret(name, os.environ),
        allow_status=lambda *_: None,
    )
    current.page, current.context = page, page.context
    return current
