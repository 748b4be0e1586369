"""Writes JUnit XML. Characters that XML cannot have are replaced."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from xml.etree import ElementTree as ET

_INVALID_IN_XML = re.compile("[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
_TOTALS = {"tests": ".//testcase", "failures": ".//failure", "errors": ".//error"}


@dataclass(frozen=True, slots=True)
class JunitProblem:
    """Why a case did not pass. `element` is `failure`, `error`, `skipped` or `flakyFailure`."""

    element: str
    type: str
    message: str
    details: str = ""


@dataclass(frozen=True, slots=True)
class JunitCase:
    """A test case. It has at most one problem, because some tools show only the first."""

    classname: str
    name: str
    problem: JunitProblem | None = None
    output: str = ""
    seconds: float | None = None


def dump_junit(name: str, suites: Iterable[tuple[str, Iterable[JunitCase]]]) -> str:
    """Return the document of some named suites, with their totals."""
    root = ET.Element("testsuites", name=name)
    for suite, cases in suites:
        ET.SubElement(root, "testsuite", name=suite).extend([_build_case(case) for case in cases])
    for element in (root, *root):
        element.attrib |= {total: str(len(element.findall(path))) for total, path in _TOTALS.items()}
    ET.indent(root)
    # Parsers would convert a carriage return to a line feed.
    text = _INVALID_IN_XML.sub("\ufffd", ET.tostring(root, "unicode")).replace("\r", "&#13;")
    return f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'


def _build_case(case: JunitCase) -> ET.Element:
    element = ET.Element("testcase", classname=case.classname, name=case.name)
    if case.seconds is not None:
        element.set("time", f"{round(case.seconds, 3):.12g}")
    if problem := case.problem:
        ET.SubElement(element, problem.element, type=problem.type, message=problem.message).text = problem.details
    if case.output:
        ET.SubElement(element, "system-out").text = case.output
    return element
