"""A pytest plugin that tests a service's telemetry and alerts. Load it with `pytest -p sightline_testing`."""

from sightline_testing.alerts import Alerts
from sightline_testing.errors import FixtureError
from sightline_testing.fixture import Processes, Sightline
from sightline_testing.results import Log, MonitorResult, Span

__all__ = ["Alerts", "FixtureError", "Log", "MonitorResult", "Processes", "Sightline", "Span"]

# The backend's process imports this package too, and should not wait for pytest.
pytest_plugins = ["sightline_testing.plugin"]
