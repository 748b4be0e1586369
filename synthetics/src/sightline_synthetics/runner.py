"""Runs journeys and probes."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Self

from sightline_core.errors import SightlineError
from sightline_core.http_client import is_http_url, without_credentials
from sightline_synthetics.check_model import Check
from sightline_synthetics.journeys.model import Journey
from sightline_synthetics.journeys.runner import JourneyRunner
from sightline_synthetics.probes.model import HeartbeatProbe, Heartbeats, Probe
from sightline_synthetics.probes.runner import ProbeRunner
from sightline_synthetics.results import RunResult, StepResult

if TYPE_CHECKING:
    from sightline_synthetics.settings import RunSettings
    from sightline_synthetics.telemetry import Recorder


class Runner:
    """Runs checks, from any number of threads. The end of its `with` block stops the browsers.

    It records the spans of a run, but no metrics: `Recorder.record_run` or the spool sends them.
    `heartbeats` is the store that heartbeat probes read.
    """

    def __init__(self, settings: RunSettings, recorder: Recorder, *, heartbeats: Heartbeats | None = None) -> None:
        self.settings = settings
        self.recorder = recorder
        self.journeys = JourneyRunner(settings, recorder)
        self.probes = ProbeRunner(settings, recorder, heartbeats)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Kill the browsers and cut the probes off, from any thread. Runs in progress end as `runner_fault`."""
        self.probes.close()
        self.journeys.close()

    def can_run(self, check: Check) -> bool:
        """Whether it has what the check needs: a heartbeat needs a store."""
        return not isinstance(check, HeartbeatProbe) or self.probes.heartbeats is not None

    def find_target(self, check: Check) -> str:
        """Return the address that a check runs against: the command's, its own, or SIGHTLINE_TARGET.

        For a probe with an absolute URL or a host, it is always that, such as `tcp://db:5432`.

        Raises:
            SightlineError: there is none, or it is invalid.
        """
        if isinstance(check, Probe) and check.address:
            return check.address
        target = self.settings.target or check.target or self.settings.environ.get("SIGHTLINE_TARGET", "")
        if not target:
            fix = "use --target URL, set SIGHTLINE_TARGET, or give the journey a `target`"
            raise SightlineError(f"no target for `{check.name}`", help=fix)
        if not is_http_url(target):
            raise SightlineError(
                "invalid URL of the target", where=without_credentials(target), help="use http://HOST:PORT"
            )
        return target

    def run(self, check: Check, *, on_step: Callable[[StepResult], None] = lambda _: None) -> RunResult:
        """Run a check. Errors of the target, the browser and the journey's code are in the result.

        Raises:
            SightlineError: the check has no target, or no browser is installed.
        """
        if isinstance(check, Probe):
            return self.probes.run(check, self.find_target(check), on_step=on_step)
        if not isinstance(check, Journey):
            raise TypeError(f"unknown kind of check: {check.kind}")
        return self.journeys.run(check, self.find_target(check), on_step=on_step)
