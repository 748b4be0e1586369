"""Runs probes, and gives each run its cause."""

import threading
import time
import uuid
from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.http_client import without_credentials
from sightline_synthetics.probes.attempt import Attempt
from sightline_synthetics.probes.deadline import Deadline
from sightline_synthetics.probes.dns_probe import check_dns
from sightline_synthetics.probes.failures import ProbeError, blame_probe, blame_runner, blame_target
from sightline_synthetics.probes.http_probe import check_http
from sightline_synthetics.probes.model import DnsProbe, HeartbeatProbe, Heartbeats, HttpProbe, Probe, TcpProbe, TlsProbe
from sightline_synthetics.probes.tcp_probe import check_tcp
from sightline_synthetics.probes.tls_probe import check_tls
from sightline_synthetics.results import STOPPED, Cause, Reason, RunResult, StepResult

if TYPE_CHECKING:
    from sightline_synthetics.settings import RunSettings
    from sightline_synthetics.telemetry import Recorder


class ProbeRunner:
    """Runs probes, from any number of threads. `clock` returns Unix seconds."""

    def __init__(
        self,
        settings: RunSettings,
        recorder: Recorder,
        heartbeats: Heartbeats | None = None,
        *,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self.settings = settings
        self.recorder = recorder
        self.heartbeats = heartbeats
        self._clock = clock
        self._lock = threading.Lock()
        self._running: set[Deadline] = set()
        self._closed = threading.Event()

    def close(self) -> None:
        """Cut the connections. Runs in progress end as `runner_fault`."""
        with self._lock:
            self._closed.set()
            for deadline in self._running:
                deadline.cut()

    def run(self, probe: Probe, target: str, *, on_step: Callable[[StepResult], None] = lambda _: None) -> RunResult:
        """Run a probe; after a timeout or a slow answer, once more. What goes wrong is in the result."""
        started_at, run_id, tries = self._clock(), uuid.uuid4().hex, 1
        attributes = {"journey.name": probe.name, "location": self.settings.location, "journey.run_id": run_id}
        with self.recorder.span(f"probe {probe.name}", attributes) as span:
            attempt, failure = self._try(probe, target, on_step)
            failed, cause = attempt, failure.cause if failure else Cause.PASSED
            # A second look at a silent heartbeat would see the same.
            if failure and failure.reason is Reason.SLOWNESS and not isinstance(probe, HeartbeatProbe):
                tries = 2
                second, again = self._try(probe, target, on_step)
                if again is None:
                    attempt, cause = second, Cause.FLAKY
                # Trouble of the runner in the second try does not take back what the first one saw.
                elif again.cause is Cause.FAILED or self._closed.is_set():
                    attempt, failed, failure, cause = second, second, again, again.cause
            span.set_attribute("journey.cause", cause.value)
            if failure and cause is not Cause.FLAKY:
                span.record_error(failure)
            trace_id = span.ids.trace_id if span.ids else None
        answered = failure is not None and failure.reason in {Reason.STATUS, Reason.CONTENT}
        return RunResult(
            journey=probe.name,
            kind=probe.kind,
            target=without_credentials(target),
            location=self.settings.location,
            run_id=run_id,
            started_at=started_at,
            cause=cause,
            duration_ms=round(attempt.deadline.elapsed_s * 1000, 1),
            stalled_ms=round(attempt.deadline.stalled_s * 1000, 1),
            steps=tuple(attempt.steps),
            tries=tries,
            error=str(failure) if failure else None,
            reason=failure.reason if failure and cause is Cause.FAILED else None,
            status=failed.status if answered else None,
            url=failed.url if failure else None,
            place=f"{probe.span.file}:{probe.span.line}" if failure and probe.span else None,
            trace_id=trace_id,
            requests=attempt.requests,
        )

    def _try(
        self, probe: Probe, target: str, on_step: Callable[[StepResult], None]
    ) -> tuple[Attempt, ProbeError | None]:
        deadline = Deadline(probe.budget_s)
        attempt = Attempt(deadline, self.recorder, self.settings.environ, on_step)
        with self._lock:
            if self._closed.is_set():
                return attempt, blame_runner(STOPPED)
            self._running.add(deadline)
        try:
            self._check(probe, target, attempt)
            failure = _check_latency(probe, deadline)
        except ProbeError as error:
            failure = error
            if error.reason is Reason.SLOWNESS and self._closed.is_set():
                failure = blame_runner(STOPPED)
            elif error.reason is Reason.SLOWNESS and deadline.expired and deadline.was_paused():
                failure = _blame_pause(deadline)
        except (OSError, RuntimeError, MemoryError) as error:  # RuntimeError: no thread can be started
            failure = blame_runner(f"the runner cannot work: {type(error).__name__}: {error}")
        finally:
            with self._lock:
                self._running.discard(deadline)
        return attempt, failure and ProbeError(attempt.redact(str(failure)), failure.cause, failure.reason)

    def _check(self, probe: Probe, target: str, attempt: Attempt) -> None:
        match probe:
            case HttpProbe():
                check_http(probe, target, attempt)
            case TlsProbe():
                check_tls(probe, target, attempt, self._clock())
            case DnsProbe():
                check_dns(probe, target, attempt)
            case TcpProbe():
                check_tcp(probe, target, attempt)
            case HeartbeatProbe():
                self._check_heartbeat(probe, attempt)
            case _:
                raise TypeError(f"unknown kind of probe: {probe.kind}")

    def _check_heartbeat(self, probe: HeartbeatProbe, attempt: Attempt) -> None:
        if self.heartbeats is None:
            raise blame_probe("nothing receives the beats; use `sightline journeys serve --listen`")
        if probe.token_secret:
            # Without it every beat is refused, which is not the fault of the job.
            attempt.read_secret(probe.token_secret)
        try:
            last, since = self.heartbeats.last_beat(probe.name), self.heartbeats.watched_since(probe.name)
        except Exception as error:  # noqa: BLE001 - each database has errors of its own
            raise blame_runner(f"cannot read the beats: {type(error).__name__}") from None
        now = self._clock()
        if now - max(last or since, since) > probe.period_s + probe.grace_s:
            silence, period, grace = (
                format_duration(int(seconds), several=True)
                for seconds in (now - (last or since), probe.period_s, probe.grace_s)
            )
            message = f"the last beat was {silence} ago" if last else f"no beat has arrived in {silence}"
            raise blame_target(Reason.SLOWNESS, f"{message}; expected one every {period}, at most {grace} late")


def _check_latency(probe: Probe, deadline: Deadline) -> ProbeError | None:
    limit_s = probe.max_latency_s
    if limit_s is None or deadline.elapsed_s <= limit_s:
        return None
    if deadline.elapsed_s - deadline.stalled_s <= limit_s or deadline.was_paused():
        return _blame_pause(deadline)
    message = f"the answer took {deadline.elapsed_s * 1000:.0f} ms; expected at most {limit_s * 1000:g} ms"
    return blame_target(Reason.SLOWNESS, message)


def _blame_pause(deadline: Deadline) -> ProbeError:
    return blame_runner(f"the runner was paused for {deadline.stalled_s:.1f} s of {deadline.elapsed_s:.1f} s")
