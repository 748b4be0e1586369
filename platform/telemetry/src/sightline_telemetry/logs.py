"""JSON logs with the service, the trace ID and the span ID.

One structlog processor chain formats our own events and those of libraries that use the standard `logging`. Each line
is written by one `write` call, so that several processes can append to one file.
"""

import json
import logging
import math
import os
import sys
import time
from collections.abc import Callable
from datetime import UTC, datetime
from functools import lru_cache
from typing import Any, cast

import structlog
from structlog.types import EventDict, Processor

from sightline_core.log_status import protect_level
from sightline_telemetry import log_records, request_scope, scrub
from sightline_telemetry.ids import SpanIds
from sightline_telemetry.log_records import Origin
from sightline_telemetry.settings import Settings

FindIds = Callable[[], SpanIds | None]
Clock = Callable[[], float]

_SERVER_LOGGERS = ("uvicorn", "gunicorn.error", "django.server", "rq.")
_handler: JsonLogHandler | None = None
_plain: tuple[dict[str, Any], EventFormatter, LineWriter] | None = None

_encoder = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False, default=str, allow_nan=False)


class LineWriter:
    """Appends lines to a file, or to standard output if the path is empty. Reopens a file that was rotated.

    Never raises: lines that cannot be written (disk full) are counted in `lost`, and `on_recovery` gets their number
    once writing works again.
    """

    def __init__(self, path: str, on_recovery: Callable[[int], None] = lambda _: None) -> None:
        self._path = path
        self.is_console = not path
        self._on_recovery = on_recovery
        self._fd = self._open() if path else 1
        self._file = _file_identity(os.fstat(self._fd)) if path else None
        self._incomplete = False
        self.lost = 0

    def msg(self, line: str) -> None:
        """Write `line` and its newline."""
        # Start a new line after one that was written only in part.
        data = (f"\n{line}\n" if self._incomplete else f"{line}\n").encode("utf-8", "replace")
        begun = False
        try:
            self._reopen_if_rotated()
            while data:  # a pipe may accept only a part
                data = data[os.write(self._fd, data) :]
                begun = True
        except OSError:
            self._incomplete = self._incomplete or begun
            self.lost += 1
            return
        self._incomplete = False
        if self.lost:
            lost, self.lost = self.lost, 0
            self._on_recovery(lost)

    def _open(self) -> int:
        return os.open(self._path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)

    def _reopen_if_rotated(self) -> None:
        if self._file is None:
            return
        try:
            if _file_identity(os.stat(self._path)) == self._file:  # noqa: PTH116 - called for each line: faster than `Path.stat`
                return
        except FileNotFoundError:
            pass
        opened = self._open()
        try:
            self._file = _file_identity(os.fstat(opened))
            # Keep the file descriptor: another thread may be about to write to it.
            os.dup2(opened, self._fd, inheritable=False)
        finally:
            os.close(opened)


def _file_identity(status: os.stat_result) -> tuple[int, int]:
    return status.st_dev, status.st_ino


class NamedWriter:
    """The logger object that structlog expects: every level method writes the line."""

    def __init__(self, writer: LineWriter, name: str) -> None:
        self.name = name
        self.msg = self.info = writer.msg

    def __getattr__(self, level: str) -> Callable[[str], None]:
        """Return the same method for every level; levels are filtered earlier."""
        return self.msg


class EventFormatter:
    """The structlog processors that format an event as JSON."""

    def __init__(self, settings: Settings, find_ids: FindIds, clock: Clock = time.time) -> None:
        self.service_fields = {
            "service": settings.service,
            "env": settings.env,
            "version": settings.version,
            "dd.service": settings.service,
            "dd.env": settings.env,
            "dd.version": settings.version,
        }
        self.tags = dict(settings.tags)
        self.find_ids = find_ids
        self.clock = clock

    def processors(self) -> list[Processor]:
        """Return the processors in order, after those of the program; the last one returns the line."""
        return [
            structlog.contextvars.merge_contextvars,
            *_find_own_processors(),
            structlog.processors.StackInfoRenderer(),
            structlog.processors.format_exc_info,
            self._add_standard_fields,
            render,
        ]

    def _add_standard_fields(self, logger: Any, method: str, event: EventDict) -> EventDict:
        origin = event.pop(log_records.ORIGIN, None)
        if not isinstance(origin, Origin):
            level = "error" if method == "exception" else method
            origin = Origin(self.clock(), level, getattr(logger, "name", ""))
        line: dict[str, Any] = {
            "timestamp": rfc3339(origin.created),
            "level": origin.level,
            "logger": origin.logger,
            "message": scrub.text(scrub.as_text(event.pop("event", ""))),
            **self.service_fields,
        }
        ids = self.find_ids() or origin.ids
        if ids is not None:
            line["trace_id"] = line["dd.trace_id"] = ids.trace_id
            line["span_id"] = ids.span_id
            line["dd.span_id"] = ids.dd_span_id
        for key, value in event.items():
            name = key if type(key) is str else scrub.as_text(key)
            while name in line:  # a field cannot overwrite a standard one
                name += "_"
            line[name] = scrub.field(name, value)
        for key, value in self.tags.items():
            line.setdefault(key, value)
        protect_level(line)
        return line


def _find_own_processors() -> list[Processor]:
    """Return what the program has put into structlog's chain itself, such as a processor that removes names.

    Those that come with structlog are left out: they format the line, which is our part.
    """
    if not structlog.is_configured():
        return []
    processors = structlog.get_config()["processors"]
    return [
        processor
        for processor in processors
        if not getattr(processor, "__module__", type(processor).__module__).startswith(("structlog", __package__))
    ]


def render(_logger: Any, _method: str, event: EventDict) -> str:
    """Return the event as a line of JSON."""
    return dumps(event)


def rfc3339(seconds: float) -> str:
    """Format Unix seconds as `2026-01-31T12:00:00.000000Z`."""
    whole, microseconds = divmod(round(seconds * 1e6), 1_000_000)
    return f"{_format_second(whole)}.{microseconds:06d}Z"


@lru_cache(maxsize=1)
def _format_second(second: int) -> str:
    return datetime.fromtimestamp(second, UTC).strftime("%Y-%m-%dT%H:%M:%S")


class JsonLogHandler(logging.Handler):
    """Formats records of the standard `logging` by the same processors."""

    def __init__(self, chain: list[Processor], writer: LineWriter) -> None:
        super().__init__()
        self._chain = chain
        self._writer = writer
        self.is_console = writer.is_console

    def emit(self, record: logging.LogRecord) -> None:
        """Write a record; errors are reported by `logging`'s `handleError`."""
        try:
            result: Any = log_records.to_event(record)
            for processor in self._chain:
                result = processor(None, record.levelname.lower(), result)
            self._writer.msg(cast("str", result))
        except structlog.DropEvent:
            return
        except Exception:  # noqa: BLE001 - a `logging` handler must not raise
            self.handleError(record)


def configure(settings: Settings, find_ids: FindIds) -> None:
    """Configure structlog and `logging` to write JSON to the log file or standard output."""
    global _handler, _plain  # noqa: PLW0603 - logging is set up for the whole process
    level = getattr(logging, settings.log_level.upper(), logging.INFO)
    writer = LineWriter(settings.log_file, lambda lost: get_logger(__name__).warning("log lines lost", lines=lost))
    formatter = EventFormatter(settings, find_ids)
    chain = formatter.processors()
    structlog.configure(
        processors=chain,
        wrapper_class=structlog.make_filtering_bound_logger(level),
        # Our loggers bypass `logging`, so their info lines survive a Celery worker's default root level, WARNING.
        logger_factory=lambda name="": NamedWriter(writer, name),
        cache_logger_on_first_use=True,
    )
    is_plain = level <= logging.INFO and not _find_own_processors()
    _plain = ({**structlog.get_config(), "processors": [*chain]}, formatter, writer) if is_plain else None
    root = logging.getLogger()
    before, _handler = _handler, JsonLogHandler(chain, writer)
    for logger in _list_loggers():
        if logger is root or before in logger.handlers:
            logger.handlers = [*(kept for kept in logger.handlers if not isinstance(kept, JsonLogHandler)), _handler]
    root.setLevel(max(level, logging.INFO))
    # These log every request, which our own access log does already.
    for name in ("werkzeug", "urllib3", "ddtrace", "opentelemetry"):
        logging.getLogger(name).setLevel(logging.WARNING)


def find_plain_output() -> tuple[EventFormatter, LineWriter] | None:
    """Return what formats and writes info lines; None if the program's level, processors or context affect them."""
    if _plain is None or structlog.get_config() != _plain[0] or structlog.contextvars.get_contextvars():
        return None
    return _plain[1:]


def restore() -> None:
    """Write JSON again after a framework has set up `logging`, also for loggers that only write to the console.

    The program's levels and handlers stay. A server's console handler goes if it would print each line a second time.
    """
    if _handler is None:
        return
    streams = (sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__)
    for logger in _list_loggers():
        consoles = [handler for handler in logger.handlers if getattr(handler, "stream", False) in streams]
        if logger.parent is not None and (logger.propagate or logger.name == "gunicorn.access"):
            logger.removeHandler(_handler)
        elif consoles or logger.name in {"root", "celery.task"}:
            logger.addHandler(_handler)
            for handler in consoles if _handler.is_console else ():
                if logger.name.startswith(_SERVER_LOGGERS) or type(handler.formatter).__module__.startswith("celery."):
                    logger.removeHandler(handler)
        if logger.name == "uvicorn.access" and set(logger.handlers) <= {_handler, *consoles}:
            logger.addFilter(_is_outside_request)  # our access log has the others


def restore_after(setup: Callable[..., Any], *args: Any, **kwargs: Any) -> Any:
    """Call a framework's setup of `logging`, then `restore`."""
    result = setup(*args, **kwargs)
    restore()
    return result


def _is_outside_request(_record: logging.LogRecord) -> bool:
    return request_scope.current() is None


def _list_loggers() -> list[logging.Logger]:
    loggers = [logging.root, *logging.root.manager.loggerDict.values()]
    return [logger for logger in loggers if isinstance(logger, logging.Logger)]


def get_logger(name: str) -> structlog.stdlib.BoundLogger:
    """Return a logger; it uses the latest configuration."""
    return cast("structlog.stdlib.BoundLogger", structlog.get_logger(name))


def dumps(value: Any) -> str:
    """Return `value` as one line of JSON; values that JSON does not support become strings, so it never raises."""
    try:
        return _encoder.encode(value)
    except ValueError, TypeError, RecursionError:  # NaN, a key that is not a string, a cycle
        return _encoder.encode(_make_encodable(value, 8))


def _make_encodable(value: Any, depth: int) -> Any:
    if depth == 0:
        return "..."
    if isinstance(value, dict):
        return {str(key): _make_encodable(item, depth - 1) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_make_encodable(item, depth - 1) for item in value]
    if isinstance(value, float) and not math.isfinite(value):
        return str(value)
    return value
