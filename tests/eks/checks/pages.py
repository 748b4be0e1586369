"""Compares the findings of a change with the page of its code."""

from dataclasses import replace

from sightline_core.diagnostic_printer import render
from tests.support.check_pages import hold_answer


def hold_page(change, findings):
    """Compare the first finding, without its place, which moves whenever the samples change."""
    hold_answer(change.code, render([replace(findings[0], span=None)], {}))
