"""What the standard library's `logging` carries with a message is part of the line."""

import json
import logging
import logging.handlers
import pickle
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import structlog

from sightline_telemetry import get_logger, logs
from sightline_telemetry.settings import Settings
from tests.telemetry.scripts import run_script, write_examples

STANDARD = {"timestamp", "level", "logger", "message", "service", "env", "version"} | {
    f"dd.{name}" for name in ("service", "env", "version")
}
Lines = Callable[[], list[dict[str, Any]]]


class Unprintable:
    def __str__(self):
        raise RuntimeError("not loaded")


@pytest.fixture
def lines(tmp_path: Path) -> Iterator[Lines]:
    """Logging to a file of one's own; a call reads its lines without the fields that each has."""
    root = logging.getLogger()
    handlers, level = list(root.handlers), root.level
    path = tmp_path / "service.jsonl"
    logs.configure(Settings("shop", log_file=str(path)), lambda: None)
    yield lambda: [json.loads(line) for line in path.read_text().splitlines()]
    root.handlers[:] = handlers
    root.setLevel(level)
    structlog.reset_defaults()


def _fields(line: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in line.items() if key not in STANDARD}


def test_extra_fields_are_in_the_line(lines: Lines) -> None:
    """Also those of a LoggerAdapter, and nothing of the record itself."""
    logging.getLogger("pay").info("paid", extra={"order_id": "A-17", "items": [1, 2]})
    logging.LoggerAdapter(logging.getLogger("pay"), {"tenant": "t1"}).info("adapted")
    assert [_fields(line) for line in lines()] == [{"order_id": "A-17", "items": [1, 2]}, {"tenant": "t1"}]


def test_a_taken_name_gets_a_suffix(lines: Lines) -> None:
    """The line's own fields keep their meaning, and no value is lost, from either interface."""
    taken = {"level": "gold", "logger": "l", "service": "s", "timestamp": 1}
    logging.getLogger("pay").info("paid", extra={**taken, "event": "e", "stack": "s", "level_": "second"})
    get_logger("pay").info("paid", **taken)
    theirs, ours = lines()
    assert (theirs["level"], theirs["logger"], theirs["message"], theirs["service"]) == ("info", "pay", "paid", "shop")
    assert (theirs["event_"], theirs["stack_"]) == ("e", "s")
    assert {theirs["level_"], theirs["level__"]} == {"gold", "second"}
    assert (ours["level"], ours["logger"], ours["level_"], ours["logger_"]) == ("info", "pay", "gold", "l")


def test_values_without_json_are_text(lines: Lines) -> None:
    """A value that cannot be shown, a cycle or a strange key costs neither the line nor an exception."""
    cycle: dict[Any, Any] = {("a", 1): b"\xffx"}
    cycle["self"] = cycle
    extra = {"at": datetime(2026, 1, 2, tzinfo=UTC), "raw": b"A-17", "broken": Unprintable(), "cycle": cycle}
    logging.getLogger("pay").info("paid", extra=extra)
    get_logger("pay").info("paid", **extra)
    for line in lines():
        assert (line["at"], line["raw"]) == ("2026-01-02 00:00:00+00:00", "A-17")
        assert line["broken"] == "<Unprintable: RuntimeError in __str__>"
        assert line["cycle"]["('a', 1)"] == "\\xffx"


def test_exceptions_and_stacks_are_in_the_line(lines: Lines) -> None:
    """`exc_info` and `stack_info`, directly, by structlog, and after a SocketHandler, which keeps only their text."""
    log = logging.getLogger("pay")
    try:
        int("declined")
    except ValueError as error:
        log.exception("failed")
        log.info("given", exc_info=error)
        record = log.makeRecord("pay", 40, "f", 1, "sent", (), (ValueError, error, None))
    sent = logging.handlers.SocketHandler("localhost", 0).makePickle(record)
    log.handle(logging.makeLogRecord(pickle.loads(sent[4:])))  # noqa: S301 - our own
    log.info("where", stack_info=True)
    get_logger("pay").info("where", stack_info=True)
    log.info("none", exc_info=True)  # noqa: LOG014 - the mistake is what is tried
    found = lines()
    assert all("ValueError: invalid literal" in line["exception"] for line in found[:3])
    assert all("test_log_records.py" in line["stack"] and "stack_info" not in line for line in found[3:5])
    assert _fields(found[5]) == {}


def test_a_dictionary_as_message_is_fields(lines: Lines) -> None:
    """`logging.info({...})`, and structlog chains that end in `wrap_for_formatter`."""
    logging.getLogger("pay").info({"event": "paid", "order_id": 17})
    logging.getLogger("pay").info({"order_id": 18})
    assert [(line["message"], line["order_id"]) for line in lines()] == [("paid", 17), ("", 18)]


def test_wrong_arguments_keep_the_line(lines: Lines, capsys: pytest.CaptureFixture[str]) -> None:
    """A wrong placeholder shows the template and its arguments instead of nothing."""
    root = logging.getLogger()
    # pytest's own handlers raise an error for it.
    root.handlers[:] = [handler for handler in root.handlers if isinstance(handler, logs.JsonLogHandler)]
    logging.getLogger("pay").info("paid %d", "much")
    (line,) = lines()
    assert (line["message"], line["args"]) == ("paid %d", ["much"])
    assert capsys.readouterr().err == ""


def test_ids_that_ddtrace_adds_to_records_are_not_repeated(lines: Lines) -> None:
    """With `DD_LOGS_INJECTION` each record has the fields that each of our lines has."""
    logging.getLogger("pay").info("paid", extra={"dd.service": "other", "dd.trace_id": "0", "order_id": 1})
    assert _fields(lines()[0]) == {"order_id": 1}


def test_processors_of_the_program_are_kept(tmp_path: Path) -> None:
    """A chain that was configured before still changes and drops events, also after a second start."""

    def remove_name(_logger: Any, _method: str, event: dict[str, Any]) -> dict[str, Any]:
        if event.pop("customer", None) == "test":
            raise structlog.DropEvent
        return {**event, "region": "eu"}

    path = tmp_path / "log"
    own = [
        structlog.stdlib.filter_by_level,
        structlog.stdlib.add_log_level,
        remove_name,
        structlog.processors.JSONRenderer(),
    ]
    structlog.configure(processors=own, logger_factory=structlog.stdlib.LoggerFactory())
    root = logging.getLogger()
    handlers = list(root.handlers)
    try:
        for _ in range(2):
            logs.configure(Settings("shop", log_file=str(path)), lambda: None)
        get_logger("pay").info("paid", customer="Ann", order_id=1)
        for customer in ("test", "Ann"):
            logging.getLogger("pay").info("paid", extra={"customer": customer, "order_id": 1})
    finally:
        root.handlers[:] = handlers
        structlog.reset_defaults()
    found = [json.loads(line) for line in path.read_text().splitlines()]
    assert [_fields(line) for line in found] == [{"order_id": 1, "region": "eu"}] * 2


@pytest.mark.parametrize(
    ("level", "given", "written"),
    [
        ("error", {"status": 503}, {"status_": 503}),
        ("error", {"status": "error"}, {"status": "error"}),
        ("error", {"status": 503, "status_": 1}, {"status__": 503, "status_": 1}),
        ("warning", {"status": 404, "severity": "high"}, {"status_": 404, "severity_": "high"}),
        ("info", {"status": "authorised"}, {"status_": "authorised"}),
        ("info", {"status": 0}, {"status_": 0}),
        ("info", {"status": 503, "severity": "critical"}, {"status": 503, "severity": "critical"}),
        ("info", {"status": None, "severity": "critical"}, {"status": None, "severity_": "critical"}),
    ],
)
def test_a_field_is_renamed_only_if_it_would_change_the_status(lines, level, given, written):
    getattr(get_logger("pay"), level)("argument", **given)
    getattr(get_logger("pay").bind(**given), level)("bound")
    getattr(logging.getLogger("pay"), level)("extra", extra=given)
    getattr(logging.getLogger("pay"), level)(given)
    with structlog.contextvars.bound_contextvars(**given):
        getattr(get_logger("pay"), level)("context")
    assert [(line["level"], _fields(line)) for line in lines()] == [(level, written)] * 5


def test_a_tag_does_not_hide_an_exception(lines, tmp_path):
    logs.configure(Settings("shop", log_file=str(tmp_path / "service.jsonl"), tags=(("status", "beta"),)), lambda: None)
    get_logger("pay").info("paid")
    get_logger("pay").exception("failed", exc_info=False)
    assert [(line["level"], line.get("status"), line.get("status_")) for line in lines()] == [
        ("info", "beta", None),
        ("error", None, "beta"),
    ]


@pytest.mark.parametrize(
    ("number", "name", "written"),
    [
        (40, "EXCEPTION", ("error", "EXCEPTION")),
        (45, "Level 45", ("error", "Level 45")),
        (25, "AUDIT", ("info", "AUDIT")),
        (15, "FINE", ("debug", "FINE")),
        (25, "NOTICE", ("notice", None)),
        (5, "TRACE", ("trace", None)),
    ],
)
def test_a_programs_own_level_gets_a_name_that_datadog_reads_rightly(lines, number, name, written):
    logging.getLogger().handle(logging.makeLogRecord({"name": "pay", "levelno": number, "levelname": name}))
    assert [(line["level"], line.get("level_name")) for line in lines()] == [written]


@pytest.mark.slow
def test_the_example_of_the_manual_prints_its_line(tmp_path):
    page = (Path(__file__).parents[2] / "docs/telemetry/logs.md").read_text()
    output = run_script(write_examples(page, tmp_path)["pay.py"], tmp_path, {"SIGHTLINE_ENV": "demo"})
    assert output[output.index('"level"') :] in page
