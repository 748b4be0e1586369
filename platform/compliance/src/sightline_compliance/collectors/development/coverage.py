"""Reads which lines tests ran: Cobertura, JaCoCo, LCOV and Go's profiles. Stated totals are not used."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING

from sightline_compliance.collectors.development.input_files import decode, parse_epoch, parse_xml, read_content
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

    from sightline_compliance.project.model import Project

_GO = re.compile(r"(.+):([0-9.,]+) ([0-9]+) ([0-9]+)")
_Entry = tuple[str, str, int, bool]
"""A file, a line or a block in it, its weight, and whether it ran."""


@dataclass(frozen=True, slots=True)
class Coverage:
    """A report. Go counts statements, the others lines."""

    time: datetime | None
    covered: int
    total: int
    files: frozenset[str] = frozenset()


def read_coverage(project: Project, name: str) -> Coverage:
    """Return a report. A line that it lists several times counts once.

    Raises:
        SightlineError: It cannot be read, or has no lines.
    """
    content, time = read_content(project, name), None
    text = decode(content).strip()
    lines: dict[tuple[str, str], tuple[int, bool]] = {}
    try:
        if text.startswith("<"):
            root = parse_xml(content, name)
            time, entries = _read_time(root), _read_xml(root)
        else:
            entries = _read_go(text) if text.startswith("mode:") else _read_lcov(text)
        for file, line, weight, ran in entries:
            lines[file, line] = weight, ran or lines.get((file, line), (0, False))[1]
    except (ValueError, OverflowError, OSError) as error:
        raise SightlineError("invalid coverage report", where=name, why="a line or a number is wrong") from error
    total = sum(weight for weight, _ in lines.values())
    if not total:
        raise SightlineError("no lines in the coverage report", where=name, help="use Cobertura, JaCoCo, LCOV or Go's")
    return Coverage(
        time, sum(weight for weight, ran in lines.values() if ran), total, frozenset(file for file, _ in lines)
    )


def _read_time(root: Element) -> datetime | None:
    stated = [root.get("timestamp"), *(session.get("start") for session in root.iterfind("sessioninfo"))]
    return parse_epoch(min((float(text) for text in stated if text), default=0))


def _read_xml(root: Element) -> Iterator[_Entry]:
    for package in root.iter("package"):
        prefix = package.get("name", "")
        for file in package.iterfind("classes/class"):
            for line in file.iterfind("lines/line"):
                yield file.get("filename", ""), f"{prefix}:{line.get('number')}", 1, float(line.get("hits", "")) > 0
        for file in package.iterfind("sourcefile"):
            for line in file.iterfind("line"):
                yield f"{prefix}/{file.get('name')}", line.get("nr", ""), 1, int(line.get("ci", "0")) > 0


def _read_go(text: str) -> Iterator[_Entry]:
    for line in map(str.strip, text.split("\n")):
        if match := _GO.fullmatch(line):
            yield match[1], match[2], int(match[3]), int(match[4]) > 0
        elif line and not line.startswith("mode:"):
            raise ValueError(line)


def _read_lcov(text: str) -> Iterator[_Entry]:
    file = ""
    for line in map(str.strip, text.split("\n")):
        if line.startswith("SF:"):
            file = line[3:]
        elif line.startswith("DA:"):
            number, hits, *_ = line[3:].split(",")
            yield file, number, 1, float(hits) > 0
    if file and not text.endswith("end_of_record"):
        raise ValueError("cut off")
