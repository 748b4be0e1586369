"""A pytest plugin that tests a service's telemetry and alerts. Load it with `pytest -p sightline_testing`."""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_testing.alerts import Alerts
    from sightline_testing.errors import FixtureError
    from sightline_testing.fixture import Processes, Sightline
    from sightline_testing.results import Log, MonitorResult, Span

__all__ = ["Alerts", "FixtureError", "Log", "MonitorResult", "Processes", "Sightline", "Span"]

# The backend's process imports this package too, and should not wait for pytest.
pytest_plugins = ["sightline_testing.plugin"]
# pytest would compile each of our modules again to rewrite its assertions, which doubles the cost of loading them.
getattr(__spec__.loader, "_must_rewrite", set()).discard(__name__)


def __getattr__(name: str) -> Any:
    """Import the public names on their first use, so that a run without the fixture does not wait for them."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module("sightline_testing.fixture"), name)
