"""Writes each log record as a line of JSON, with the fields of `extra` and those that ddtrace adds."""

import json
import logging

_STANDARD = vars(logging.makeLogRecord({})).keys()


class JsonFormatter(logging.Formatter):
    def format(self, record):
        fields = {name: value for name, value in vars(record).items() if name not in _STANDARD}
        return json.dumps({**fields, "level": record.levelname, "message": record.getMessage()}, default=str)


def get_logger(name):
    handler = logging.StreamHandler()
    handler.setFormatter(JsonFormatter())
    logger = logging.getLogger(name)
    logger.addHandler(handler)
    logger.setLevel(logging.INFO)
    return logger
