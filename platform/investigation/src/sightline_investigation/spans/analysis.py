"""Answers a question from the tables of `tables.py`."""

from __future__ import annotations

from typing import Any

from sightline_investigation.model import Question, Report, Window


def investigate(connection: Any, question: Question) -> Report:
    """Return the report, without links."""
    del connection
    return Report("unknown", question.env, Window(question.start or 0, question.end or 0), None)
