"""Collects the log lines of pytest's own process, as the application writes them."""

from __future__ import annotations

import json
import logging
import os
import sys
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from logging.handlers import QueueHandler
from typing import Any
from weakref import WeakKeyDictionary

from sightline_testing.tracers.patches import ImportWatcher, wrap

_TRACER_LOGGERS = frozenset({"ddtrace", "datadog", "opentelemetry"})
_OTLP_EXPORTERS = [f"opentelemetry.exporter.otlp.proto.{protocol}._log_exporter" for protocol in ("http", "grpc")]
_RECORD_FIELDS = frozenset({*vars(logging.makeLogRecord({})), "message", "asctime"})
_STRUCTLOG_METHODS = (
    "msg",
    "log",
    "debug",
    "info",
    "warn",
    "warning",
    "fatal",
    "err",
    "error",
    "critical",
    "exception",
)
DEFAULT_SERVICE = "python"


class LogCapture:
    """The lines of `logging`, structlog and `sightline_telemetry`. It adds no handler, so pytest's logging is kept."""

    def __init__(self) -> None:
        self._entries: deque[list[str]] = deque()
        # A record's entry, which a second handler can improve; None if the record goes out by OTLP.
        self._seen: WeakKeyDictionary[logging.LogRecord, list[str] | None] = WeakKeyDictionary()
        self._basic_handlers: list[logging.Handler] = []
        self._watcher: ImportWatcher | None = None

    def install(self) -> None:
        """Start to collect; further calls do nothing."""
        if self._watcher is None:
            wrap(logging.Logger, "callHandlers", self._call_handlers)
            wrap(logging.Handler, "format", self._format)
            wrap(logging, "basicConfig", self._configure)
            self._watcher = ImportWatcher(
                {
                    "structlog._output": self._watch_structlog,
                    "sightline_telemetry.logs": lambda module: wrap(module.LineWriter, "msg", self._write),
                }
            )

    def take(self) -> list[tuple[str, str]]:
        """Return the default service and the text of each line since the last call."""
        entries = [self._entries.popleft() for _ in range(len(self._entries))]
        return [(service, line) for service, text in entries for line in text.split("\n") if line.strip()]

    def close(self) -> None:
        """Stop collecting."""
        self._entries = deque(maxlen=0)
        if self._watcher is not None:
            self._watcher.close()

    def _add(self, text: str) -> list[str]:
        entry = [DEFAULT_SERVICE, text.encode(errors="replace").decode()]
        with suppress(Exception):  # a test may have replaced the tracer by a mock
            entry[0] = str(_find_trace()[0])
        self._entries.append(entry)
        return entry

    def _call_handlers(self, original: Callable[..., None], logger: logging.Logger, record: logging.LogRecord) -> None:
        handlers = _list_own_handlers(logger)
        exporting = [handler for handler in handlers if _package_of(handler) == "opentelemetry"]
        is_exported = any(name in sys.modules for name in _OTLP_EXPORTERS) and any(
            record.levelno >= handler.level for handler in exporting
        )
        if is_exported or str(record.name).partition(".")[0] in _TRACER_LOGGERS:
            self._seen[record] = None
        original(logger, record)
        if record in self._seen or len(handlers) > len(exporting):
            return
        try:
            if not self._basic_handlers:
                self._add(_to_json(record))
            for handler in self._basic_handlers:
                if record.levelno >= handler.level and handler.filter(record):
                    handler.format(record)
        except Exception:  # noqa: BLE001 - as in production, a record that cannot be formatted is lost
            logging.Handler().handleError(record)

    def _format(self, original: Callable[..., str], handler: logging.Handler, record: logging.LogRecord) -> str:
        text = original(handler, record)
        if isinstance(text, str) and _is_own(handler) and not isinstance(handler, QueueHandler):
            if record not in self._seen:
                self._seen[record] = self._add(text)
            elif (entry := self._seen[record]) and text.startswith("{") and not entry[1].startswith("{"):
                entry[1] = text  # of a line for people and one in JSON, the Agent is given the second
        return text

    def _configure(self, original: Callable[..., None], /, **options: Any) -> None:
        """Apply the level and the format of `basicConfig`, which does nothing while pytest's handlers are there."""
        root = logging.getLogger()
        if options.get("force") or not root.handlers or _list_own_handlers(root) or self._basic_handlers:
            original(**options)
            return
        of_pytest = root.handlers
        root.handlers = []
        try:
            original(**options)
            if "format" in options or "handlers" in options:
                self._basic_handlers = root.handlers
        finally:
            root.handlers = of_pytest

    def _watch_structlog(self, module: Any) -> None:
        for kind in (module.PrintLogger, module.WriteLogger, module.BytesLogger):
            for name in _STRUCTLOG_METHODS:
                wrap(kind, name, self._write)

    def _write(self, original: Callable[..., None], writer: Any, message: str | bytes) -> None:
        self._add(message.decode(errors="replace") if isinstance(message, bytes) else str(message))
        original(writer, message)


def _package_of(handler: logging.Handler) -> str:
    return type(handler).__module__.partition(".")[0]


def _is_own(handler: logging.Handler) -> bool:
    is_silent = isinstance(handler, logging.NullHandler) or handler is logging.lastResort
    return not is_silent and _package_of(handler) != "_pytest"


def _list_own_handlers(logger: logging.Logger) -> list[logging.Handler]:
    inherited = _list_own_handlers(logger.parent) if logger.propagate and logger.parent else []
    return [*filter(_is_own, logger.handlers), *inherited]


def _to_json(record: logging.LogRecord) -> str:
    """Return a record with Datadog's standard attributes."""
    line = {name: value for name, value in vars(record).items() if name not in _RECORD_FIELDS}
    line |= {"level": record.levelname, "message": record.getMessage(), "logger": {"name": record.name}}
    if record.exc_info and (error := record.exc_info[1]):
        stack = logging.Formatter().formatException(record.exc_info)
        line["error"] = {"kind": type(error).__name__, "message": str(error), "stack": stack}
    return json.dumps(line | _find_trace()[1], default=str, skipkeys=True)


def _find_trace() -> tuple[str, dict[str, str]]:
    """Return the service of the process, and the IDs of the current span if there is one."""
    service = os.environ.get("DD_SERVICE") or os.environ.get("OTEL_SERVICE_NAME")
    tracer = getattr(sys.modules.get("ddtrace"), "tracer", None)
    if tracer is not None and (span := tracer.current_span()):
        return service or tracer.current_root_span().service or DEFAULT_SERVICE, _format_ids(span)
    trace = sys.modules.get("opentelemetry.trace")
    if trace is not None and hasattr(trace, "get_tracer_provider"):  # it may log while it is imported
        span = trace.get_current_span()
        if resource := getattr(span, "resource", None) or getattr(trace.get_tracer_provider(), "resource", None):
            context = span.get_span_context()
            return resource.attributes.get("service.name", DEFAULT_SERVICE), _format_ids(
                context
            ) if context.is_valid else {}
    return service or (tracer and sys.modules["ddtrace"].config.service) or DEFAULT_SERVICE, {}


def _format_ids(span: Any) -> dict[str, str]:
    return {"trace_id": f"{span.trace_id:032x}", "span_id": f"{span.span_id:016x}"}
