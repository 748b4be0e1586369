import json
import logging
import logging.handlers
import os
import queue
from unittest import mock

import pytest
import structlog


class JsonFormatter(logging.Formatter):
    def format(self, record):
        return json.dumps({"level": record.levelname, "message": record.getMessage(), "cause": record.reason})


def make_handler(formatter):
    handler = logging.StreamHandler()
    handler.setFormatter(formatter)
    return handler


@pytest.fixture
def logger(request):
    return logging.getLogger(request.node.name)


def test_without_a_handler_a_record_has_no_fields(sightline, logger, caplog):
    logger.error("%d failed", 2, extra={"reason": "timeout"}, exc_info=KeyError("card"))
    [log] = sightline.logs("env:prod service:billing status:error")
    assert log.message == "2 failed"
    assert not sightline.logs("@reason:* OR @error.kind:*", timeout=0)
    assert caplog.messages == ["2 failed"]


def test_a_silenced_logger_is_not_seen(sightline, logger):
    logger.addHandler(logging.NullHandler())
    logger.propagate = False
    logger.error("silenced")
    logging.getLogger("other").error("kept")
    assert [log.message for log in sightline.logs()] == ["kept"]


def test_the_default_format_of_basic_config_keeps_the_level(sightline, logger):
    logger.addHandler(make_handler(logging.Formatter(logging.BASIC_FORMAT)))
    logger.error("failed", extra={"reason": "timeout"})
    assert [(log.status, log.message) for log in sightline.logs("-@reason:*")] == [("error", "failed")]


def test_a_mock_of_the_tracer_is_not_called(sightline, logger, capsys):
    with mock.patch("opentelemetry.trace.get_current_span") as get_span:
        logger.error("failed")
    assert (get_span.called, capsys.readouterr().err, len(sightline.logs())) == (False, "", 1)


def test_a_field_has_the_name_that_the_formatter_gives_it(sightline, logger):
    logger.addHandler(make_handler(JsonFormatter()))
    logger.error("failed", extra={"reason": "timeout"})
    assert sightline.logs("@cause:timeout")
    assert not sightline.logs("@reason:timeout", timeout=0)


def test_a_text_line_has_no_fields(sightline, logger):
    logger.addHandler(make_handler(logging.Formatter("%(name).4s: %(message)s")))
    logger.error("failed", extra={"reason": "timeout"})
    assert [log.message for log in sightline.logs()] == ["test: failed"]
    assert not sightline.logs("@reason:timeout", timeout=0)


def test_of_two_handlers_the_one_with_json_counts(sightline, logger):
    logger.handlers = [make_handler(logging.Formatter()), make_handler(JsonFormatter())]
    logger.error("failed", extra={"reason": "timeout"})
    assert len(sightline.logs()) == len(sightline.logs("@cause:timeout")) == 1


def test_what_a_handler_drops_is_not_seen(sightline, logger):
    logger.addHandler(handler := logging.StreamHandler())
    handler.setLevel(logging.ERROR)
    handler.addFilter(lambda record: record.msg != "filtered")
    logger.warning("too low")
    logger.error("filtered")
    logger.error("kept")
    assert [log.message for log in sightline.logs()] == ["kept"]


def test_a_queued_record_counts_once(sightline, logger):
    records = queue.Queue()
    logger.addHandler(logging.handlers.QueueHandler(records))
    listener = logging.handlers.QueueListener(records, make_handler(JsonFormatter()))
    listener.start()
    logger.error("failed", extra={"reason": "timeout"})
    listener.stop()
    assert len(sightline.logs()) == len(sightline.logs("@cause:timeout")) == 1


def test_structlog_prints(sightline):
    structlog.get_logger().error("as text")
    structlog.configure([structlog.processors.add_log_level, structlog.processors.JSONRenderer()])
    structlog.get_logger().error("as JSON", reason="timeout")
    assert len(sightline.logs()) == 2
    assert [log.message for log in sightline.logs("status:error @reason:timeout")] == ["as JSON"]


def test_basic_config_does_nothing_without_the_fixture(logger, caplog, tmp_path):
    (file := tmp_path / "app.log").write_text("old")
    logging.basicConfig(level=logging.INFO, format="%(levelname)s! %(message)s", filename=file, filemode="w")
    logger.info("started")
    assert (file.read_text(), caplog.messages) == ("old", [])


def test_that_basic_config_applies_with_the_fixture(sightline, logger, caplog):
    logger.info("started")
    caplog.set_level(logging.DEBUG)
    logger.debug("only for caplog")
    assert [log.message for log in sightline.logs()] == ["INFO! started"]
    assert caplog.messages == ["started", "only for caplog"]


def test_its_level_ends_with_the_fixture(logger):
    assert not logger.isEnabledFor(logging.INFO)


def test_sightline_telemetry_writes_each_line_once(sightline, logger):
    import sightline_telemetry

    telemetry = sightline_telemetry.configure("orders", otlp_url=os.environ["REAL_URL"])
    assert telemetry.settings.otlp_url == sightline.variables["SIGHTLINE_OTLP_URL"]
    sightline_telemetry.get_logger("orders").info("by structlog", order=1)
    logger.error("by logging")
    assert sorted(log.message for log in sightline.logs("env:prod service:orders")) == ["by logging", "by structlog"]
