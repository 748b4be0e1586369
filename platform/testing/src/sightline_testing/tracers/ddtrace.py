"""Datadog's tracer. It has no public way to change its address, so this uses the internals of version 4."""

# ruff: noqa: SLF001 - the library has no public way to do this
from __future__ import annotations

import os
import sys
import threading
from collections.abc import Callable
from contextlib import closing
from typing import Any

from sightline_testing.addresses import PROBE
from sightline_testing.connection import RUN_SOCKET
from sightline_testing.errors import USE_RUN, FixtureError
from sightline_testing.patches import Hooks, find_instances, wrap
from sightline_testing.tracers.library import Library, Sender

# Products with connections of their own, by the module and class that exist once they have started.
_PRODUCTS = {
    "Test Optimization (`--ddtrace`)": ("ddtrace.testing.internal.session_manager", "SessionManager"),
    "Test Optimization": ("ddtrace.internal.ci_visibility.recorder", "CIVisibility"),
    "the profiler": ("ddtrace.profiling.profiler", "Profiler"),
}
_NETWORK_WRITERS = frozenset({"HTTPWriter", "NativeWriter"})


class Ddtrace(Library):
    """The process's one tracer."""

    _tracer: Any = None
    _earlier_spans: frozenset[int] = frozenset()
    _products: tuple[str, ...] = ()

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        hooks = {"ddtrace": self._adopt, "ddtrace.llmobs._writer": self._silence_llm_writers}
        if RUN_SOCKET in os.environ:
            hooks["werkzeug.test"] = lambda module: wrap(module.Client, "run_wsgi_app", self._close_response)
        return hooks

    def check(self) -> None:
        """Raise a `FixtureError` if it could send elsewhere."""
        if self._products:
            raise FixtureError(
                f"ddtrace has started {self._products[0]}, which cannot be redirected to the tests' backend",
                why="it started before the plugin was loaded",
                help=USE_RUN,
            )
        if self._has_other_writer():
            self.failures.add(f"ddtrace sends no spans, because its writer is a {type(self._writer).__name__}")
        elif self._tracer is not None and self._tracer.agent_trace_url != self.addresses.agent:
            raise FixtureError(
                "ddtrace cannot be redirected to the tests' backend",
                where=self._tracer.agent_trace_url or "a writer without an Agent",
                help=f"let the tracer read DD_TRACE_AGENT_URL, and {USE_RUN}; with xdist, do not use `ddtrace-run`",
            )

    def flush(self) -> bool:
        """Send the finished traces. Its own pytest plugin imports it, so only a span shows that it is in use."""
        if self._tracer is None or self._has_other_writer():
            return self._tracer is not None
        self._tracer.flush()
        return self._writer is None or self._writer.status.value == "running" or bool(self._list_open())

    def probe_spans(self, *, has_data: bool) -> list[Sender]:
        """Send a span, if the application uses the tracer."""
        if has_data or self._tracer is None or not (self.flush() or _has_patched()):
            return []
        span = self._tracer.start_span(PROBE)
        span.finish()
        self.flush()
        return [Sender("ddtrace's tracer", [f"span:{span.span_id}"])]

    def list_unfinished(self) -> list[str]:
        """Describe the open spans that were started since `begin_test`."""
        spans = [span for span in self._list_open() if span.span_id not in self._earlier_spans]
        return [span.name if span.resource == span.name else f"{span.name} {span.resource}" for span in spans]

    def begin_test(self) -> None:
        """Forget the open spans, and leave the current one."""
        self._earlier_spans = frozenset(span.span_id for span in self._list_open())
        if self._tracer is not None:
            self._tracer.context_provider.activate(None)

    @property
    def _writer(self) -> Any:
        return getattr(getattr(self._tracer, "_span_aggregator", None), "writer", None)

    def _has_other_writer(self) -> bool:
        """Whether the writer is one that sends nothing, such as a test's mock."""
        kinds = {kind.__name__ for kind in type(self._writer).__mro__ if kind.__module__.startswith("ddtrace.")}
        return self._writer is not None and not kinds & _NETWORK_WRITERS

    def _list_open(self) -> list[Any]:
        traces = getattr(getattr(self._tracer, "_span_aggregator", None), "_traces", {})
        return [span for trace in list(traces.values()) for span in trace.spans if span.duration_ns is None]

    def _adopt(self, ddtrace: Any) -> None:
        self._tracer = getattr(ddtrace, "tracer", None)
        writer = self._writer
        if not hasattr(writer, "_create_exporter"):
            return  # another version, which `check` accepts if it has read our variables
        wrap(type(writer), "_create_exporter", self._create_exporter)
        wrap(type(writer), "_send_payload", self.send_unless_closed)
        wrap(type(writer), "flush_queue", _flush_in_turn)
        if self._tracer.agent_trace_url != self.addresses.agent:
            self._take_over(ddtrace, writer)

    def _take_over(self, ddtrace: Any, writer: Any) -> None:
        """Redirect a tracer that has not read our variables."""
        for product, (module, name) in _PRODUCTS.items():
            if module in sys.modules and find_instances(getattr(sys.modules[module], name)):
                self._products += (product,)
        agent = sys.modules["ddtrace.internal.settings._agent"].config
        agent.trace_agent_url = self.addresses.agent
        agent.dogstatsd_url = f"udp://{self.addresses.dogstatsd}"
        ddtrace.config._telemetry_enabled = False
        ddtrace.config._remote_config_enabled = False
        ddtrace.internal.telemetry.telemetry_writer.disable()
        if remote_config := sys.modules.get("ddtrace.internal.remoteconfig.worker"):
            remote_config.remoteconfig_poller.disable()
        self._tracer.enabled = True
        self._tracer._sampler.rules = []
        self._tracer._span_aggregator.sampling_processor._compute_stats_enabled = False
        writer.set_test_session_token(None)  # it creates a new exporter, and keeps the buffered traces

    def _create_exporter(self, original: Callable[[Any], Any], writer: Any) -> Any:
        writer.intake_url = self.addresses.agent
        writer._api_key = None
        writer._agentless_stats_endpoint = None
        writer._otlp_metrics_endpoint = None
        writer._compute_stats_enabled = False
        if getattr(writer, "_otlp_endpoint", None):
            writer._otlp_endpoint = f"{self.addresses.otlp}/v1/traces"
        return original(writer)

    def _close_response(self, original: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        """A request's trace is sent when its response is closed, which a test that reads no body never does."""
        body, status, headers = original(*arguments, **options)
        # A stream, which has no length, may be endless.
        if not (_has_patched() and "Content-Length" in headers and hasattr(body, "close")):
            return body, status, headers
        with closing(body):
            return iter(list(body)), status, headers

    def _silence_llm_writers(self, module: Any) -> None:
        """The application can start LLM Observability with a key and a site of its own."""
        wrap(module.BaseLLMObsWriter, "_send_payload", lambda *_arguments, **_options: None)


def _has_patched() -> bool:
    return bool(getattr(sys.modules.get("ddtrace._monkey"), "_PATCHED_MODULES", ()))


def _flush_in_turn(original: Callable[..., None], writer: Any, /, *arguments: Any, **options: Any) -> None:
    """Wait for the writer's own thread, which may have taken traces from the buffer and not sent them yet."""
    with vars(writer).setdefault("_exporter_lock", threading.RLock()):
        original(writer, *arguments, **options)
