"""Reads CSV files as programs and spreadsheets write them."""

import csv
import datetime as dt
import itertools
import json
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import check_size, stream_lines

_SEPARATORS = ",;\t|"
_MAX_HEADER_LINE = 20
"""Titles and notes may stand in the lines above the header."""


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose rows are read once, in order.

    Attributes:
        names: the columns, in lower case.
        rows: the line of each row in the file, and its cells. Blank rows are left out.
        separator: the character between the cells. Files with others than the comma may have decimal commas.
    """

    names: list[str]
    rows: Iterator[tuple[int, list[str]]]
    separator: str


def read_table(path: Path, required: Collection[str], *, stream: bool = False) -> Table:
    """Read a CSV file in UTF-8 or UTF-16, separated by commas, semicolons, tabs or `|`.

    The header is the first line that names the `required` columns. If there is none, it is the first line with text.
    With `stream`, the limit of size is that of a line, not of the file.

    Raises:
        SightlineError: the file cannot be read; also while its rows are read.
    """
    lines = _lines(path, stream=stream)
    top = list(itertools.islice(lines, _MAX_HEADER_LINE))
    choices = [
        (number, delimiter, _split(line, delimiter)) for number, line in enumerate(top, 1) for delimiter in _SEPARATORS
    ]
    with_text = [choice for choice in choices if any(choice[2])]
    header = next((choice for choice in with_text if set(required) <= set(choice[2])), None)
    number, separator, names = header or next(iter(with_text), (len(top), ",", []))
    return Table(names, _rows(path, number, itertools.chain(top[number:], lines), separator), separator)


def parse_number(text: str, separator: str = ",") -> float:
    """Parse a number, also with the thousands separators and the decimal comma of spreadsheets.

    Raises:
        ValueError: it is not a number, or can be read in two ways.
    """
    if separator != "," and re.fullmatch(r"\s*-?[1-9]\d{0,2}[.,]\d{3}\s*", text):
        plain = re.sub(r"\D", "", text)
        raise ValueError(f"ambiguous number `{text.strip()}`: write {plain}, or more decimal places")
    try:
        return float(text)
    except ValueError:
        pass
    compact = re.sub(r"(?<=\d)[\s'\u2019](?=\d{3})", "", text).strip()
    if re.fullmatch(r"-?\d{1,3}(,\d{3})+(\.\d+)?", compact):
        return float(compact.replace(",", ""))
    if re.fullmatch(r"-?\d{1,3}(\.\d{3})+(,\d+)?|-?\d+,\d+", compact):
        return float(compact.replace(".", "").replace(",", "."))
    try:
        return float(compact)
    except ValueError:
        raise ValueError(f"invalid number `{text.strip()}`") from None


_UNIX = re.compile(r"\d+(\.\d+)?([eE]\+?\d+)?")
_ROUNDED = re.compile(r"\d([.,]\d{1,5})?[eE]\+?12")
"""Milliseconds as spreadsheets show and save them."""
_MAX_UNIX_SECONDS = 10_000_000_000
"""The year 2286; larger numbers are milliseconds."""
_MIN_UNIX_SECONDS = 946_684_800
"""The start of the year 2000."""
_DAY_NUMBER = re.compile(r"\d{5},\d+")
"""A spreadsheet's date with a decimal comma."""


def parse_time(text: str) -> float:
    """Parse Unix time, ISO 8601 or `31.01.2026 12:00`; return Unix seconds. Times without a time zone are in UTC.

    Raises:
        ValueError: the text is none of these, is before the year 2000, or was rounded by a spreadsheet.
    """
    text = text.strip()
    second = _parse_any_time(text.replace(",", ".") if _DAY_NUMBER.fullmatch(text) else text)
    check_year(second, text)
    return second


def check_year(second: float, text: str) -> None:
    """Raise a `ValueError` for a Unix time before the year 2000, which was written as `text`."""
    if second < _MIN_UNIX_SECONDS:
        raise ValueError(
            f"the time `{text}` is before the year 2000: it is probably a spreadsheet's day number; "
            "use Unix seconds or 2026-01-31T12:00:00Z"
        )


def _parse_any_time(text: str) -> float:
    if _ROUNDED.fullmatch(text):
        raise ValueError(f"rounded time `{text}`: format the column as a number without decimals, and save it again")
    if _UNIX.fullmatch(text):
        number = float(text)
        return number / 1000 if number > _MAX_UNIX_SECONDS else number
    for layout in (None, "%d.%m.%Y %H:%M", "%d.%m.%Y %H:%M:%S"):
        try:
            parsed = dt.datetime.strptime(text, layout) if layout else dt.datetime.fromisoformat(text)  # noqa: DTZ007 - see below
        except ValueError:
            continue
        return (parsed if parsed.tzinfo else parsed.replace(tzinfo=dt.UTC)).timestamp()
    raise ValueError(f"invalid time `{text}`: use Unix seconds or 2026-01-31T12:00:00Z")


def _lines(path: Path, *, stream: bool) -> Iterator[str]:
    try:
        if not stream:
            check_size(path.stat().st_size, str(path))
        with path.open("rb") as file:
            encoding = json.detect_encoding(file.read(4))
        with path.open(encoding=encoding, newline="") as file:
            yield from stream_lines(file)
    except UnicodeDecodeError as error:
        why = f"byte {error.object[error.start]:#04x} is not {error.encoding.upper()}"
        raise SightlineError("cannot read the file", where=str(path), why=why, help="save it as UTF-8") from error
    except OSError as error:
        raise SightlineError("cannot read the file", where=str(path), why=error.strerror or str(error)) from error


def _split(line: str, separator: str) -> list[str]:
    names = next(csv.reader([line[: csv.field_size_limit()]], delimiter=separator), [])
    return [name.strip().lower() for name in names]


def _rows(path: Path, before: int, lines: Iterator[str], separator: str) -> Iterator[tuple[int, list[str]]]:
    reader = csv.reader(lines, delimiter=separator)
    try:
        for row in reader:
            if any(map(str.strip, row)):
                yield before + reader.line_num, row
    except csv.Error as error:
        where = f"{path}:{before + reader.line_num}"
        raise SightlineError("invalid line", where=where, why=str(error)) from error
