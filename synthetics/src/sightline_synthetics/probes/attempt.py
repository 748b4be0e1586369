"""The state of one try of a probe: its time, its steps and its secrets."""

import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.http_client import without_credentials
from sightline_synthetics.probes.failures import ProbeError, blame_probe, blame_target, classify_error, is_own_error
from sightline_synthetics.results import Reason, StepResult
from sightline_synthetics.secret_values import MissingSecretError, Redactor, read_secret

if TYPE_CHECKING:
    from sightline_synthetics.probes.deadline import Deadline
    from sightline_synthetics.telemetry import Recorder

_MAX_QUOTE_LENGTH = 120


@dataclass(slots=True)
class Attempt:
    """A try. `url` and `status` are those of its latest request."""

    deadline: Deadline
    recorder: Recorder
    environ: Mapping[str, str] = field(repr=False)
    on_step: Callable[[StepResult], None]
    secrets: list[str] = field(default_factory=list, repr=False)
    steps: list[StepResult] = field(default_factory=list)
    url: str | None = None
    status: int | None = None
    requests: int = 0

    def read_secret(self, name: str) -> str:
        """Return a secret, which is redacted from now on."""
        try:
            value = read_secret(name, self.environ)
        except MissingSecretError as error:
            raise blame_probe(f"{error.message}: {error.why or error.help}") from None
        self.secrets.append(value)
        return value

    def redact(self, text: str) -> str:
        """Return a text without the secrets of this try."""
        return Redactor(self.secrets).text(text)

    def visit(self, url: str) -> str:
        """Note that a URL is asked; return it as it may be shown."""
        self.url, self.status = without_credentials(self.redact(url)), None
        return self.url

    def quote(self, text: str) -> str:
        """Return the start of a text from the target, for a message."""
        # Redacted first: the half of a secret would not be recognised.
        shown = " ".join(self.redact(text)[: 10 * _MAX_QUOTE_LENGTH].split())
        shown = "".join(char if char.isprintable() else "\ufffd" for char in shown)
        return shown if len(shown) <= _MAX_QUOTE_LENGTH else shown[:_MAX_QUOTE_LENGTH] + "…"

    @contextmanager
    def step(self, name: str, action: str) -> Iterator[None]:
        """Run the block as a timed and traced step. An OSError becomes a `ProbeError` that starts with `action`."""
        start_s, began = self.deadline.elapsed_s, time.monotonic()
        failure = None
        with self.recorder.span(f"step {name}", {"journey.step": name}) as span:
            try:
                yield
            except ProbeError as error:
                failure = error
            except OSError as error:
                failure = classify_error(error, action)
                if self.deadline.expired and not is_own_error(error):
                    failure = blame_target(Reason.SLOWNESS, f"{action}: timeout after {self.deadline.budget_s:g} s")
            if failure is not None:
                failure = ProbeError(self.redact(str(failure)), failure.cause, failure.reason)
                span.record_error(failure)
            span_id = span.ids.span_id if span.ids else None
        duration_ms = round((time.monotonic() - began) * 1000, 1)
        result = StepResult(name, duration_ms, str(failure) if failure else None, round(start_s * 1000, 1), span_id)
        self.steps.append(result)
        self.on_step(result)
        if failure is not None:
            raise failure
