"""Text lines with a tracer's IDs are joined to their trace."""

import logging
from datetime import UTC, datetime
from typing import Any

import pytest

from sightline_local.intake import log_records
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.schema import LOG_COLUMNS

HIGH, LOW, SPAN = 0x6B2AAC6900000000, 0xE8B45C7BD8D4A80A, 7917244291947032155
DDTRACE = (
    "%(asctime)s %(levelname)s [%(name)s] [%(filename)s:%(lineno)d] "
    "[dd.service=%(dd.service)s dd.env=%(dd.env)s dd.version=%(dd.version)s "
    "dd.trace_id=%(dd.trace_id)s dd.span_id=%(dd.span_id)s] - %(message)s"
)
OTEL = (
    "%(asctime)s %(levelname)s [%(name)s] [%(filename)s:%(lineno)d] [trace_id=%(otelTraceID)s span_id=%(otelSpanID)s "
    "resource.service.name=%(otelServiceName)s trace_sampled=%(otelTraceSampled)s] - %(message)s"
)


def read(**record: Any) -> dict[str, Any]:
    """Return the stored columns of a record."""
    columns = LogColumns()
    log_records.append(columns, record, service="file", now_ns=1)
    return {name: getattr(columns, name)[0] for name in LOG_COLUMNS}


def write(form: str, **fields: str) -> str:
    """Return a line as the standard library's `logging` writes it."""
    record = logging.makeLogRecord(
        {"name": "shop.pay", "levelname": "ERROR", "filename": "pay.py", "lineno": 7, "msg": "declined - [a]", **fields}
    )
    return logging.Formatter(form).format(record)


@pytest.mark.parametrize(
    ("trace_id", "high"), [(f"{HIGH:016x}{LOW:016x}", HIGH), (str(LOW), None)], ids=["128 bits", "64 bits"]
)
def test_ddtraces_format_is_joined(trace_id: str, high: int | None) -> None:
    """The documented format, with both kinds of trace IDs; the message is what the code logged."""
    ids = {"dd.trace_id": trace_id, "dd.span_id": str(SPAN)}
    line = write(DDTRACE, **ids, **{"dd.service": "pay", "dd.env": "", "dd.version": ""})
    found = read(message=line)
    assert (found["trace_lo"], found["trace_hi"], found["span_id"]) == (LOW, high, SPAN)
    assert (found["service"], found["level"], found["message"]) == ("pay", "error", "declined - [a]")
    assert abs(found["at_ns"] / 1e9 - datetime.now(UTC).timestamp()) < 60


def test_opentelemetrys_format_is_joined() -> None:
    """The default format of its instrumentation of `logging`."""
    ids = {"otelTraceID": f"{HIGH:016x}{LOW:016x}", "otelSpanID": f"{SPAN:016x}", "otelTraceSampled": "True"}
    found = read(message=write(OTEL, otelServiceName="pay", **ids))
    assert (found["trace_lo"], found["trace_hi"], found["span_id"]) == (LOW, HIGH, SPAN)
    assert (found["service"], found["level"], found["message"]) == ("pay", "error", "declined - [a]")


@pytest.mark.parametrize(
    "text",
    [
        f"2026-02-30 10:00:00 ERROR pay dd.trace_id={LOW} dd.span_id={SPAN} declined",
        f"declined (dd.service=pay, dd.trace_id={LOW}, dd.span_id={SPAN})",
    ],
)
def test_ids_elsewhere_in_the_text_are_joined(text: str) -> None:
    """Formats of other languages; the message stays whole."""
    found = read(message=text)
    assert (found["trace_lo"], found["span_id"], found["message"]) == (LOW, SPAN, text)


def test_fields_of_the_record_come_first() -> None:
    """A JSON line of a container runtime around the text; a line outside of a trace has zeros."""
    line = "2026-02-30 10:00:00 WARNING [a] [a.py:1] [dd.service=pay dd.trace_id=0 dd.span_id=0] - slow"
    found = read(log=line, service="mine", timestamp=1_800_000_000)
    assert (found["service"], found["level"], found["message"]) == ("mine", "warning", "slow")
    assert (found["trace_lo"], found["at_ns"]) == (None, 1_800_000_000 * 10**9)


@pytest.mark.parametrize("text", ["trace_id=", "[dd.trace_id=x dd.span_id=] - a", "[trace_id=1", "where trace_id=5 is"])
def test_other_text_is_a_message(text: str) -> None:
    """Nothing is joined by accident."""
    assert read(message=text)["trace_lo"] is None


@pytest.mark.parametrize(
    "record",
    [
        {"time": "2027-01-15T08:00:00Z", "log": "2027-01-14 03:00:00 ERROR Orders:41 - no stock"},
        {"time": "2027-01-15T08:00:00Z", "msg": "booking failed", "date": "2026-12-24"},
        {"message": 'time=2027-01-15T08:00:00Z level=ERROR msg="slow" time=12ms date=2026-12-24T10:00:00Z'},
    ],
)
def test_other_times_do_not_move_a_record(record: dict[str, Any]) -> None:
    assert read(**record)["at_ns"] == 1_800_000_000 * 10**9


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ('level=ERROR msg="refused" message="card expired" level=2', ["refused", "card expired"]),
        ('level=ERROR msg="panic"\ngoroutine 1 [running]:', ["goroutine 1"]),
        ("level=error msg=could not connect", ["could not connect"]),
    ],
)
def test_pairs_lose_no_text(text: str, kept: list[str]) -> None:
    found = read(message=text)
    assert found["level"] == "error"
    assert kept[0] in found["message"]
    assert all(part in str(found["attributes"]) for part in kept[1:])


def test_quoted_json_does_not_name_the_service() -> None:
    assert read(message='got {"dd.service": "other", "dd.trace_id": "5"}')["service"] != "other"
