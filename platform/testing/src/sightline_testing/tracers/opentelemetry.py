"""OpenTelemetry's SDK: all of its providers, and its exporters for OTLP."""

# ruff: noqa: SLF001 - the library has no public way to do this
from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import closing
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlsplit
from weakref import WeakSet

from sightline_testing.addresses import Addresses
from sightline_testing.tracers.library import Library
from sightline_testing.tracers.patches import Hooks, find_instances, watch_instances, wrap

_EXPORTERS = "opentelemetry.exporter.otlp.proto"
_ENV_ATTRIBUTES = ("deployment.environment.name", "deployment.environment")
_EXPORT_TIMEOUT_S = 10


class OpenTelemetry(Library):
    """The providers and the open spans."""

    def __init__(self, addresses: Addresses, env: str) -> None:
        super().__init__(addresses, env)
        self._providers: WeakSet[Any] = WeakSet()
        self._open: dict[int, Any] = {}

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        return {
            f"{_EXPORTERS}.http.trace_exporter": partial(self._redirect_http, "OTLPSpanExporter", "traces"),
            f"{_EXPORTERS}.http.metric_exporter": partial(self._redirect_http, "OTLPMetricExporter", "metrics"),
            f"{_EXPORTERS}.http._log_exporter": partial(self._redirect_http, "OTLPLogExporter", "logs"),
            f"{_EXPORTERS}.grpc.exporter": lambda module: wrap(module.OTLPExporterMixin, "_export", self._export_grpc),
            "opentelemetry.sdk.trace": self._watch_spans,
            "opentelemetry.sdk.metrics": lambda module: self._watch_providers(module.MeterProvider),
            "opentelemetry.sdk._logs": lambda module: self._watch_providers(module.LoggerProvider),
        }

    def flush(self) -> bool:
        """Export what each provider has, and return whether there is one."""
        providers = list(self._providers)
        for provider in providers:
            provider.force_flush()
        return bool(providers)

    def list_unfinished(self) -> list[str]:
        """Describe the open spans that were started since `begin_test`."""
        return [span.name for span in list(self._open.values())]

    def begin_test(self) -> None:
        """Forget the open spans, and leave the current one."""
        self._open.clear()
        trace = sys.modules.get("opentelemetry.trace")
        if trace is not None and trace.get_current_span().get_span_context().is_valid:
            sys.modules["opentelemetry.context"].attach(trace.set_span_in_context(trace.INVALID_SPAN))

    def _watch_spans(self, module: Any) -> None:
        def start(original: Callable[..., None], span: Any, /, *arguments: Any, **options: Any) -> None:
            self._open[id(span)] = span
            original(span, *arguments, **options)

        def end(original: Callable[..., None], span: Any, /, *arguments: Any, **options: Any) -> None:
            original(span, *arguments, **options)
            self._open.pop(id(span), None)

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
        watch_instances(kind, self._add_provider)
        earlier = find_instances(kind)
        for provider in earlier:
            self._add_provider(provider, replace_env=True)
        return earlier

    def _add_provider(self, provider: Any, *, replace_env: bool = False) -> None:
        self._providers.add(provider)
        resource = getattr(provider, "_sdk_config", provider).resource
        # `Resource(...)` reads no variables; in production, such telemetry gets the env of the Agent.
        if self.env and (replace_env or not any(name in resource.attributes for name in _ENV_ATTRIBUTES)):
            kept = {name: value for name, value in resource.attributes.items() if name not in _ENV_ATTRIBUTES}
            changed = type(resource)({**kept, _ENV_ATTRIBUTES[0]: self.env}, resource.schema_url)
            if replace_env and resource.attributes:
                resource._attributes = changed.attributes  # its tracers have the same object
            elif hasattr(provider, "_sdk_config"):
                provider._sdk_config.resource = changed
            else:
                provider._resource = changed

    def _redirect_http(self, name: str, signal: str, module: Any) -> None:
        def export(original: Callable[..., Any], exporter: Any, /, *arguments: Any, **options: Any) -> Any:
            client = getattr(exporter, "_client", exporter)  # older versions have none
            client._endpoint = f"{self.addresses.otlp}/v1/{signal}"
            setattr(client, "_export" if client is exporter else "export", partial(self._post, f"/v1/{signal}"))
            return self.send_unless_closed(original, exporter, *arguments, **options)

        wrap(getattr(module, name), "export", export)

    def _post(self, path: str, data: bytes, *_timeout: float) -> SimpleNamespace:
        """Send without `requests`, which tests often mock. The result has the fields that any version reads."""
        with closing(HTTPConnection(urlsplit(self.addresses.otlp).netloc, timeout=_EXPORT_TIMEOUT_S)) as connection:
            connection.request("POST", path, data, {"Content-Type": "application/x-protobuf"})
            status = connection.getresponse().status
        is_ok = status == HTTPStatus.OK
        return SimpleNamespace(ok=is_ok, success=is_ok, status_code=status, reason="", text="", error=None)

    def _export_grpc(self, original: Callable[..., Any], exporter: Any, /, *arguments: Any, **options: Any) -> Any:
        target = urlsplit(self.addresses.otlp_grpc).netloc
        if exporter._endpoint != target:
            exporter._endpoint = target
            exporter._insecure = True
            exporter._channel = sys.modules["grpc"].insecure_channel(target)
            exporter._client = exporter._stub(exporter._channel)
        return self.send_unless_closed(original, exporter, *arguments, **options)
