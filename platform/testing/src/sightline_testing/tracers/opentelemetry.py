"""OpenTelemetry's SDK: all of its providers, and its exporters for OTLP."""

# ruff: noqa: SLF001 - the library has no public way to do this
from __future__ import annotations

import socket
import sys
import threading
from collections import defaultdict, deque
from collections.abc import Callable
from functools import partial
from http import HTTPStatus
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlsplit
from weakref import WeakSet

from sightline_testing import sockets
from sightline_testing.addresses import PROBE, Addresses
from sightline_testing.patches import Hooks, find_instances, watch_instances, wrap
from sightline_testing.tracers.library import Library, Sender

_EXPORTERS = "opentelemetry.exporter.otlp.proto"
_MAX_MARKS = 1000
_MAX_FAILED_MARKS = 50


class OpenTelemetry(Library):
    """The providers and the open spans."""

    def __init__(self, addresses: Addresses) -> None:
        super().__init__(addresses)
        self._providers: WeakSet[Any] = WeakSet()
        self._open: dict[int, Any] = {}
        # The marks of the test's last spans, by the processor of their provider.
        self._ended: defaultdict[int, deque[str]] = defaultdict(lambda: deque(maxlen=_MAX_MARKS))
        self._failed: deque[str] = deque(maxlen=_MAX_FAILED_MARKS)
        self._export = threading.local()

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {
            f"{_EXPORTERS}.http.trace_exporter": partial(self._redirect_http, "OTLPSpanExporter", "traces"),
            f"{_EXPORTERS}.http.metric_exporter": partial(self._redirect_http, "OTLPMetricExporter", "metrics"),
            f"{_EXPORTERS}.http.log_exporter": partial(self._redirect_http, "OTLPLogExporter", "logs"),
            f"{_EXPORTERS}.grpc.exporter": lambda module: wrap(module.OTLPExporterMixin, "_export", self._export_grpc),
            "opentelemetry.sdk.trace": self._watch_spans,
            "opentelemetry.sdk.metrics": lambda module: self._watch_providers(module.MeterProvider),
            "opentelemetry.sdk.logs": lambda module: self._watch_providers(module.LoggerProvider),
            # Their names before version 1.46.
            f"{_EXPORTERS}.http._log_exporter": partial(self._redirect_http, "OTLPLogExporter", "logs"),
            "opentelemetry.sdk._logs": lambda module: self._watch_providers(module.LoggerProvider),
        }

    def flush(self) -> bool:
        """Export what each provider has, and return whether there is one."""
        providers = list(self._providers)
        for provider in providers:
            provider.force_flush()
        return bool(providers)

    def probe_spans(self, *, has_data: bool) -> list[Sender]:
        """Return the providers of the test's spans. If there are none, probe the global provider, or else any."""
        name = "OpenTelemetry's TracerProvider"
        providers = [provider for provider in self._providers if hasattr(provider, "get_tracer")]
        if self._ended or has_data or not providers:
            # A filter may drop the spans of health checks, but a lost error would make the test look healthy.
            failed = [Sender("a failed span's TracerProvider", [mark]) for mark in list(self._failed)]
            return [*(Sender(name, list(marks)) for marks in list(self._ended.values())), *failed]
        current = sys.modules["opentelemetry.trace"].get_tracer_provider()
        if current in providers:
            providers = [current]
        spans = [provider.get_tracer(PROBE).start_span(PROBE) for provider in providers]
        for span in spans:
            span.end()
        self.flush()
        return [Sender(name, list(map(_format_mark, spans)))]

    def probe_metrics(self, metric: str, *, has_data: bool) -> list[Sender]:  # noqa: ARG002 - the name decides
        """Probe the providers that have an instrument of this name. Any other counts only if it is connected."""
        providers = [provider for provider in self._providers if hasattr(provider, "get_meter")]
        owners = [provider for provider in providers if _has_instrument(provider, metric)]
        is_connected = any(map(self._exports_metrics, owners or providers))
        if is_connected or owners or _has_proxy_instrument(metric):
            return [Sender("OpenTelemetry's MeterProvider", is_connected=is_connected)]
        return []

    def list_unfinished(self) -> list[str]:
        """Describe the open spans that were started since `begin_test`."""
        return [span.name for span in list(self._open.values())]

    def begin_test(self) -> None:
        """Forget the open spans, and leave the current one."""
        self._open.clear()
        self._ended.clear()
        self._failed.clear()
        trace = sys.modules.get("opentelemetry.trace")
        if trace is not None and trace.get_current_span().get_span_context().is_valid:
            sys.modules["opentelemetry.context"].attach(trace.set_span_in_context(trace.INVALID_SPAN))

    def _exports_metrics(self, provider: Any) -> bool:
        """Whether an empty export is sent. A probe with a value would stay in the provider for ever."""
        self._export.is_sent = False
        readers: Any = getattr(provider._sdk_config, "metric_readers", ())  # of older versions
        for reader in getattr(provider, "_metric_readers", readers):
            if exporter := getattr(reader, "_exporter", None):
                exporter.export(sys.modules["opentelemetry.sdk.metrics.export"].MetricsData([]))
        return bool(self._export.is_sent)

    def _watch_spans(self, module: Any) -> None:
        def start(original: Callable[..., None], span: Any, /, *arguments: Any, **options: Any) -> None:
            self._open[id(span)] = span
            original(span, *arguments, **options)

        def end(original: Callable[..., None], span: Any, /, *arguments: Any, **options: Any) -> None:
            original(span, *arguments, **options)
            if self._open.pop(id(span), None) is not None and span.name != PROBE:
                self._ended[id(span._span_processor)].append(_format_mark(span))
                if not span.status.is_ok:
                    self._failed.append(_format_mark(span))

        wrap(module.Span, "start", start)
        wrap(module.Span, "end", end)
        for earlier in [*self._watch_providers(module.TracerProvider), *find_instances(module.Tracer)]:
            earlier.sampler = module.sampling.DEFAULT_ON

    def _watch_providers(self, kind: type) -> list[Any]:
        """Return the providers that exist already, and so have not read our variables."""

        def shut_down(original: Callable[..., Any], provider: Any, /, *arguments: Any, **options: Any) -> Any:
            self._providers.discard(provider)
            return original(provider, *arguments, **options)

        wrap(kind, "shutdown", shut_down)
        watch_instances(kind, self._providers.add)
        earlier = find_instances(kind)
        self._providers.update(earlier)
        return earlier

    def _redirect_http(self, name: str, signal: str, module: Any) -> None:
        def export(original: Callable[..., Any], exporter: Any, /, *arguments: Any, **options: Any) -> Any:
            client = getattr(exporter, "_client", exporter)  # older versions have none
            if self._is_own_mock(client._endpoint):
                return original(exporter, *arguments, **options)
            client._endpoint = f"{self.addresses.otlp}/v1/{signal}"
            setattr(client, "_export" if client is exporter else "export", partial(self._post, f"/v1/{signal}"))
            return self._send(original, exporter, *arguments, **options)

        wrap(getattr(module, name), "export", export)

    def _post(self, path: str, data: bytes, *_timeout: float) -> SimpleNamespace:
        """Send without `requests`, which tests often mock. The result has the fields that any version reads."""
        status = sockets.post_protobuf(self.addresses.otlp, path, data)
        is_ok = status == HTTPStatus.OK
        return SimpleNamespace(ok=is_ok, success=is_ok, status_code=status, reason="", text="", error=None)

    def _export_grpc(self, original: Callable[..., Any], exporter: Any, /, *arguments: Any, **options: Any) -> Any:
        target = urlsplit(self.addresses.otlp_grpc).netloc
        if exporter._endpoint != target:
            exporter._endpoint = target
            exporter._insecure = True
            exporter._channel = sys.modules["grpc"].insecure_channel(target)
            exporter._client = exporter._stub(exporter._channel)
        return self._send(original, exporter, *arguments, **options)

    def _send(self, original: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        self._export.is_sent = True
        return self.send_unless_closed(original, *arguments, **options)

    def _is_own_mock(self, url: str) -> bool:
        if url.startswith(f"{self.addresses.otlp}/") or not sockets.is_loopback(url):
            return False
        return sockets.is_own_port(urlsplit(url).port, socket.SOCK_STREAM)


def _format_mark(span: Any) -> str:
    return f"span:{span.get_span_context().span_id}"


def _has_instrument(provider: Any, metric: str) -> bool:
    meters = list(provider._meters.values())
    return any(one.name == metric.lower() for meter in meters for one in meter._instrument_id_instrument.values())


def _has_proxy_instrument(metric: str) -> bool:
    """Whether the application has asked the global provider for an instrument before one was set."""
    proxy = getattr(sys.modules.get("opentelemetry.metrics._internal"), "_PROXY_METER_PROVIDER", None)
    return any(one._name == metric for meter in getattr(proxy, "_meters", ()) for one in meter._instruments)
