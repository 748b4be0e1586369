"""Collects the log lines of pytest's own process, as the application writes them."""

from __future__ import annotations

import logging
import os
import re
import sys
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from json import dumps  # by name, since a test may mock `json.dumps`
from logging.handlers import QueueHandler
from typing import Any
from weakref import WeakKeyDictionary

from sightline_testing.patches import ImportWatcher, wrap

_TRACER_LOGGERS = frozenset({"ddtrace", "datadog", "opentelemetry"})
_OTLP_EXPORTERS = [
    f"opentelemetry.exporter.otlp.proto.{protocol}.{module}"
    for protocol in ("http", "grpc")
    for module in ("log_exporter", "_log_exporter")
]
_STRUCTLOG_METHODS = re.compile("msg|log|debug|info|warn(ing)?|fatal|err(or)?|critical|exception")
DEFAULT_SERVICE = "python"


class LogCapture:
    """The lines of `logging`, structlog and `sightline_telemetry`. It adds no handler, so pytest's logging is kept."""

    def __init__(self) -> None:
        self._entries: deque[list[str]] = deque()
        # A record's entry, while a second handler can improve it.
        self._seen: WeakKeyDictionary[logging.LogRecord, list[str] | None] = WeakKeyDictionary()
        # What a `basicConfig` would have set, had pytest's handlers not been there. These handlers write nothing.
        self._basic_handlers: list[logging.Handler] | None = None
        self._basic_level: int | None = None
        self._enabled = False
        self._lowers_level = False
        self._with_errors: set[str] = set()
        self._watcher: ImportWatcher | None = None

    def install(self) -> None:
        """Watch the loggers; further calls do nothing."""
        if self._watcher is None:
            wrap(logging.Logger, "callHandlers", self._call_handlers)
            wrap(logging.Logger, "getEffectiveLevel", self._lower_level)
            wrap(logging.Logger, "isEnabledFor", self._note_error)
            wrap(logging.Handler, "format", self._format)
            wrap(logging, "basicConfig", self._configure)
            self._watcher = ImportWatcher(
                {
                    "structlog._output": self._watch_structlog,
                    "sightline_telemetry.logs": lambda module: wrap(module.LineWriter, "msg", self._write),
                }
            )

    def switch(self, *, enabled: bool, lowers_level: bool = False) -> None:
        """Start or stop to collect. Unless it `lowers_level` for a `basicConfig`, logging behaves as without it."""
        self._lowers_level = lowers_level
        self._with_errors.clear()
        self._enabled = enabled
        logging.root.setLevel(logging.root.level)  # it empties the loggers' caches of levels

    def take(self) -> list[tuple[str, str]]:
        """Return the default service and the text of each line since the last call."""
        entries = [self._entries.popleft() for _ in range(len(self._entries))]
        return [(service, line) for service, text in entries for line in text.split("\n") if line.strip()]

    def explain_loss(self, *, has_data: bool) -> str:
        """Say why the test's logs would be lost; empty if there is no sign of that."""
        if logging.root.manager.disable >= (logging.ERROR if has_data else logging.INFO):
            return "`logging.disable` has switched logging off"
        if self._with_errors and not has_data:
            return f"the logger `{min(self._with_errors)}` has discarded an error"
        if "loguru" in sys.modules and not has_data:
            return "loguru's own sinks are not collected"
        if structlog := sys.modules.get("structlog"):
            config = structlog.get_config()
            parts = [config["logger_factory"], *config["processors"]]
            if any(type(part).__module__ == "structlog.testing" for part in parts):
                return "structlog is configured for testing, and writes nothing"
        return ""

    def close(self) -> None:
        """Stop collecting."""
        self.switch(enabled=False)
        if self._watcher is not None:
            self._watcher.close()

    def _add(self, text: str) -> list[str]:
        entry = [_find_trace()[0], text.encode(errors="replace").decode()]
        self._entries.append(entry)
        return entry

    def _call_handlers(self, original: Callable[..., None], logger: logging.Logger, record: logging.LogRecord) -> None:
        if not self._enabled:
            original(logger, record)
            return
        loggers = _list_receivers(logger)
        handlers = [handler for receiver in loggers for handler in receiver.handlers]
        exporting = [handler for handler in handlers if _package_of(type(handler)) == "opentelemetry"]
        is_exported = any(name in sys.modules for name in _OTLP_EXPORTERS) and any(
            record.levelno >= handler.level for handler in exporting
        )
        if is_exported or str(record.name).partition(".")[0] in _TRACER_LOGGERS:
            self._seen[record] = None
        original(logger, record)
        reaches_root = loggers[-1] is logging.root
        is_discarded = not reaches_root and any(isinstance(handler, logging.NullHandler) for handler in handlers)
        has_handler = any(_is_own(handler) and handler not in exporting for handler in handlers)
        with suppress(Exception):  # as in production, a record that cannot be formatted is lost
            if reaches_root and self._basic_handlers is not None:
                level = _find_own_level(logger) or self._basic_level or logging.NOTSET
                for handler in self._basic_handlers:
                    if record.levelno >= max(level, handler.level) and handler.filter(record):
                        handler.format(record)
            elif not (has_handler or is_discarded or record in self._seen):
                self._add(_to_json(record))

    def _note_error(self, original: Callable[..., bool], logger: logging.Logger, level: int) -> bool:
        if level >= logging.ERROR and logger.name.partition(".")[0] not in _TRACER_LOGGERS:
            self._with_errors.add(logger.name)
        return original(logger, level)

    def _lower_level(self, original: Callable[..., int], logger: logging.Logger) -> int:
        if self._lowers_level and self._basic_level is not None and not _find_own_level(logger):
            return min(original(logger), self._basic_level)
        return original(logger)

    def _format(self, original: Callable[..., str], handler: logging.Handler, record: logging.LogRecord) -> str:
        text = original(handler, record)
        if self._enabled and isinstance(text, str) and _is_own(handler) and not isinstance(handler, QueueHandler):
            if record not in self._seen:
                is_default = getattr(handler.formatter, "_fmt", None) == logging.BASIC_FORMAT
                self._seen[record] = self._add(_to_json(record) if is_default else text)
            if text.startswith("{") and (entry := self._seen[record]):
                entry[1] = text  # of a line for people and one in JSON, the Agent is given the second
                self._seen[record] = None
        return text

    def _configure(self, original: Callable[..., None], /, **options: Any) -> None:
        """Note the level and the formatters of a `basicConfig` that does nothing because of pytest's handlers."""
        if options.get("force"):
            self._basic_handlers = None
            self._basic_level = None
        elif self._basic_handlers is None and {_package_of(type(one)) for one in logging.root.handlers} == {"_pytest"}:
            with suppress(Exception):  # without the plugin, invalid arguments are ignored too
                style = options.get("style", "%")
                layout = options.get("format", logging._STYLES[style][1])  # noqa: SLF001 - the default of each style
                formatter = logging.Formatter(layout, options.get("datefmt"), style)
                given = filter(_is_own, options.get("handlers") or [logging.Handler()])
                self._basic_handlers = [_imitate(handler, formatter) for handler in given]
                self._basic_level = logging.Handler(options["level"]).level if "level" in options else None
        self.switch(enabled=self._enabled, lowers_level=self._lowers_level)
        original(**options)

    def _watch_structlog(self, module: Any) -> None:
        for kind in (module.PrintLogger, module.WriteLogger, module.BytesLogger):
            for name in filter(_STRUCTLOG_METHODS.fullmatch, dir(kind)):
                wrap(kind, name, self._write)

    def _write(self, original: Callable[..., None], writer: Any, message: str | bytes) -> None:
        if self._enabled:
            self._add(message.decode(errors="replace") if isinstance(message, bytes) else str(message))
        original(writer, message)


def _package_of(definition: object) -> str:
    return str(getattr(definition, "__module__", "")).partition(".")[0]


def _is_own(handler: logging.Handler) -> bool:
    is_silent = isinstance(handler, logging.NullHandler) or handler is logging.lastResort
    return not is_silent and _package_of(type(handler)) != "_pytest"


def _imitate(handler: logging.Handler, formatter: logging.Formatter) -> logging.Handler:
    imitation = logging.Handler(handler.level)
    imitation.filters = handler.filters
    imitation.formatter = handler.formatter or formatter
    return imitation


def _list_receivers(logger: logging.Logger) -> list[logging.Logger]:
    return [logger, *(_list_receivers(logger.parent) if logger.propagate and logger.parent else ())]


def _find_own_level(logger: logging.Logger) -> int:
    """Return the level of a logger, unless it comes from the root logger."""
    return (logger.level or _find_own_level(logger.parent)) if logger.parent else logging.NOTSET


def _to_json(record: logging.LogRecord) -> str:
    """Return a record without its fields, since only a formatter of the application would write them."""
    return dumps({"level": record.levelname, "message": record.getMessage(), **_find_trace()[1]})


def _find_trace() -> tuple[str, dict[str, str]]:
    """Return the service of the process, and the IDs of the current span if there is one. It calls no test's mock."""
    service = os.environ.get("DD_SERVICE") or os.environ.get("OTEL_SERVICE_NAME")
    ddtrace: Any = sys.modules.get("ddtrace")
    trace: Any = sys.modules.get("opentelemetry.trace")
    with suppress(Exception):  # either may be missing, half imported, or partly a mock
        if _package_of(ddtrace.tracer.current_span) == "ddtrace" and (span := ddtrace.tracer.current_span()):
            return service or span._local_root.service or DEFAULT_SERVICE, _format_ids(span)  # noqa: SLF001
    with suppress(Exception):
        if _package_of(trace.get_current_span) == _package_of(trace.get_tracer_provider) == "opentelemetry":
            span = trace.get_current_span()
            resource = getattr(span, "resource", None) or trace.get_tracer_provider().resource
            ids = _format_ids(span.get_span_context()) if span.get_span_context().is_valid else {}
            return str(resource.attributes.get("service.name", DEFAULT_SERVICE)), ids
    return str(service or getattr(getattr(ddtrace, "config", None), "service", None) or DEFAULT_SERVICE), {}


def _format_ids(span: Any) -> dict[str, str]:
    return {"trace_id": f"{span.trace_id:032x}", "span_id": f"{span.span_id:016x}"}
