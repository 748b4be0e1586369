"""Cuts a file into JSON values: lines, pretty-printed or concatenated values, and the elements of large lists.

What is read in one step depends only on the bytes from the position on, so a restart continues exactly.
"""

import re
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from sightline_core import fast_json
from sightline_secops.events.formats.cluster_names import find_cluster
from sightline_secops.events.formats.envelopes import BESIDE_LISTS, LISTS, OWN_LISTS, VAULT_PREFIX
from sightline_secops.events.formats.exports import PARTIAL_REPLY, READABLE_EXPORTS, is_partial
from sightline_secops.events.formats.json_text import (
    MAX_RECORD_BYTES,
    NESTED,
    STRING,
    TOO_LONG,
    TRUNCATED,
    find_end,
    load,
)
from sightline_secops.events.parser import AMBIGUOUS, find_source, has_audit_record

if TYPE_CHECKING:
    from sightline_secops.events.formats.read_buffer import ReadBuffer

_AHEAD = 1 << 16
_SIZES = (_AHEAD, 1 << 20, 1 << 22, MAX_RECORD_BYTES)
_LINE = rb"\n"
_NEXT_VALUE = rb"\n[{\[]"
"""Like every pattern to skip to, it ends with the byte at which reading goes on."""


def _members(names: bytes) -> bytes:
    return rb"(?:%b)\s*+:\s*+(?:%b|%b|[\w.+-]++)\s*+" % (names, STRING, NESTED)


def _header(beside: bytes, lists: tuple[str, ...]) -> bytes:
    names = "|".join(lists).encode()
    return rb'\{\s*+(?:(?!"(?:%b)")%b,\s*+)*+"(?:%b)"\s*+:\s*+\[' % (names, _members(beside), names)


_BESIDE = b'"(?:%b)"' % "|".join(sorted(BESIDE_LISTS)).encode()
_ROW = rb'\[\s*+\{\s*+"field"'
"""A row of Logs Insights is one record."""
_HEADERS = (
    rb"(?!%b)\[(?=\s*+[{\]])" % _ROW,
    _header(STRING, OWN_LISTS),
    _header(_BESIDE, LISTS),
    _header(b'"queryLanguage"', ("results",)) + rb"(?=\s*+%b)" % _ROW,
    _header(b'"requestId"|"timestamp"', ("records",)) + rb'(?=\s*+\{\s*+"data")',
)
_HEADER = re.compile(b"|".join(_HEADERS))
_SUBSCRIPTION_FIELDS = re.compile(r'"(owner|logGroup)"\s*:\s*"([^"]*)"')
_TRAILER = re.compile(rb"\]\s*+(?:,\s*+%b)*+\}" % _members(STRING))
_BLANK = re.compile(rb"(?:[\s\0\x1a\x1e]++|\xef\xbb\xbf)++")
_BLANK_IN_LIST = re.compile(rb"[\s,]++")
_BLANK_ASTRAY = re.compile(rb"(?:[\s\0,\]}]++|\xef\xbb\xbf)++")
_BEGINNING = re.compile(rb'\{(?:\r?\n[ \t]{1,64}"| ?"[\w@.-]{1,64}")')
"""What the elements of a list probably all begin with: their indentation, or their first key."""
_SCALAR = re.compile(STRING + rb"|[^,\]\n]++")
_TIME = re.compile(rb"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\S*+ |\w{3} [ \d]\d [\d:]{8} |<\d++>1 ")
_PREFIX = re.compile(
    rb"(?:[\w.-]++ ++\| |\[pod/\S++ )?"
    rb"(?:<\d++>1 (?:\S++ ){5}(?:-|(?:\[[^\]]*+\])++) ++|"  # RFC 5424
    rb"(?:\d{4}-\d\d-\d\dT\S++|\w{3} [ \d]\d [\d:]{8})(?:[ \t]\S++){0,2}?[ \t])?(%b)?(?=\{)" % VAULT_PREFIX.encode()
)
"""What Compose, kubectl, container runtimes, syslog and exports of CloudWatch Logs put before a line."""
_FLUENT_BIT = re.compile(rb"\S++ \[\d++\.\d++, \{")


class Broken(NamedTuple):
    """Stands for a value that cannot be read.

    `is_text` means that it does not even begin like JSON, and `is_logged` that it begins with a time.
    """

    reason: str
    is_text: bool = False
    is_logged: bool = False


class JsonSplitter:
    """Reads values from a buffer. Each comes with its origin, and may be any JSON value, an envelope, or `Broken`."""

    def __init__(self, buffer: ReadBuffer, name: str) -> None:
        self._buffer = buffer
        self._name = name
        self._values: list[tuple[Any, str]] = []
        self._ahead = _AHEAD
        self.repaired = 0

    def take(self, size: int, *, final: bool) -> tuple[list[tuple[Any, str]], bool]:
        """Return the values in about the next `size` bytes, and whether there may be more now.

        An incomplete value at the end is left unread. Unless the file is `final`, so is text without a line break.
        """
        position, self._ahead = self._buffer.position, min(size, _AHEAD)
        self._buffer.is_dry = False
        stop, more = position.offset + size, True
        while more and position.offset < stop and len(self._values) < size >> 7:
            more = self._step(final=final)
        values, self._values = self._values, []
        return values, more

    def locate(self) -> str:
        """Return the origin of the value at the position."""
        position = self._buffer.position
        return f"{self._name_list()}#{position.index}" if position.lists else f"{self._name}:{position.line}"

    def _name_list(self) -> str:
        line = self._buffer.position.list_line
        return self._name if line == 1 else f"{self._name}:{line}"

    def _step(self, *, final: bool) -> bool:
        buffer, position = self._buffer, self._buffer.position
        limit = buffer.fill(self._ahead)
        text, at = buffer.text, buffer.at
        if at == limit:
            return False
        if position.skipping:
            return self._skip(limit, final=final)
        blanks = _BLANK_IN_LIST if position.lists else _BLANK_ASTRAY if position.astray else _BLANK
        if blank := blanks.match(text, at, limit):
            buffer.advance(blank.end())
            return True
        if position.lists:
            start, more = len(self._values), self._step_in_list(limit)
            for value, _ in self._values[start:] if position.cluster else ():
                if isinstance(value, dict):
                    value["cluster"] = position.cluster
            return more
        if self._take_lines(limit) or self._open_list(limit):
            return True
        return self._take_value() if text[at] == ord("{") else self._take_text(final=final)

    def _step_in_list(self, limit: int) -> bool:
        buffer, position = self._buffer, self._buffer.position
        text, at = buffer.text, buffer.at
        if text[at] == ord("]"):
            trailer = _TRAILER.match(text, at, limit) if position.lists[-1] == "}" else None
            if position.lists[-1] == "}" and not trailer:
                if limit - at < self._ahead and text.find(b"}", at, limit) < 0:
                    return False
                position.astray = True
            if trailer:
                self._check_reply(b'{"":[' + trailer[0])
            position.lists, position.cluster = position.lists[:-1], ""
            buffer.advance(trailer.end() if trailer else at + 1)
            return True
        if self._open_list(limit) or self._take_elements(limit):
            return True
        if text[at] in b"[{":
            return self._take_value()
        scalar = _SCALAR.match(text, at, limit)
        return self._add(Broken("the record is not a JSON object"), scalar.end() if scalar else at + 1)

    def _take_lines(self, limit: int) -> bool:
        """Read the whole lines of valid JSON that lie ahead, if any."""
        buffer, position = self._buffer, self._buffer.position
        text, at, line = buffer.text, buffer.at, position.line
        values, name = self._values, self._name
        while (end := text.find(b"\n", at, limit)) > 0:
            try:
                values.append((fast_json.loads(text[at:end]), f"{name}:{line}"))
            except ValueError:
                break
            at, line = end + 1, line + 1
        if at == buffer.at:
            return False
        position.offset += at - buffer.at
        buffer.at, position.line = at, line
        return True

    def _open_list(self, limit: int) -> bool:
        buffer, position = self._buffer, self._buffer.position
        header = _HEADER.match(buffer.text, buffer.at, limit)
        if header is None or len(position.lists) > 64:
            return False
        fields = dict(_SUBSCRIPTION_FIELDS.findall(header[0].decode(errors="replace").replace("\\/", "/")))
        if len(fields) < 2 and b'"logEvents"' in header[0]:
            return False  # they may follow the list, so it is read as a whole
        position.cluster = find_cluster(fields)
        position.lists += "]" if buffer.text[buffer.at] == ord("[") else "}"
        position.list_line, position.index = position.line, 0
        self._check_reply(header[0] + b"]}")
        buffer.advance(header.end())
        return True

    def _check_reply(self, members: bytes) -> None:
        """Report it if the members before or after a list, given as an object, say that the list is partial."""
        with suppress(ValueError):
            if is_partial(load(members)[0]):
                self._values.append((Broken(PARTIAL_REPLY), self._name_list()))

    def _take_elements(self, limit: int) -> bool:
        """Read many elements at once, up to a guessed beginning of one. If they are valid JSON, the guess was right."""
        buffer, position = self._buffer, self._buffer.position
        text, at = buffer.text, buffer.at
        beginning = _BEGINNING.match(text, at, limit) if position.offset >= position.careful_until else None
        if beginning is None:
            return False
        end = limit
        while (end := text.rfind(beginning[0], at + 1, end)) > 0:
            if text[max(at, end - 80) : end].rstrip().endswith(b","):
                break
        try:
            values = fast_json.loads(b"".join((b"[", text[at : text.rfind(b",", at, end)], b"]"))) if end > 0 else []
        except ValueError:
            values = []
        if not values:
            position.careful_until = position.offset + (end if end > 0 else limit) - at
            return False
        name = self._name_list()
        self._values += [(value, f"{name}#{index}") for index, value in enumerate(values, position.index)]
        position.index += len(values)
        buffer.advance(end)
        return True

    def _take_value(self) -> bool:
        buffer = self._buffer
        try:
            for size in _SIZES:
                limit = buffer.fill(size)
                if end := find_end(buffer.text, buffer.at, limit):
                    return self._add(self._load(buffer.at, end), end)
                if limit - buffer.at < size:
                    return False
        except ValueError as error:
            return self._give_up(str(error))
        return self._give_up(TOO_LONG)

    def _take_text(self, *, final: bool) -> bool:
        buffer = self._buffer
        for size in _SIZES:
            limit = buffer.fill(size)
            end = buffer.text.find(b"\n", buffer.at, limit)
            if end >= 0 or limit - buffer.at < size:
                break
        else:
            return self._give_up(TOO_LONG)
        if end < 0 and not final:
            return False
        stop = limit if end < 0 else end
        try:
            value = self._load_text(stop)
        except ValueError as error:
            value = Broken(str(error))
        if end < 0 and isinstance(value, Broken):
            return False
        return self._add(value, stop)

    def _load_text(self, end: int) -> Any:
        """Return the value after a line's prefix, or `Broken`."""
        start = self._buffer.at
        line = bytes(self._buffer.text[start:end])
        prefix, time = _PREFIX.match(line), _TIME.match(line)
        if prefix and time and line.rstrip().endswith(TRUNCATED):
            stamp, _, message = line.decode(errors="replace").partition(" ")
            return {"timestamp": stamp, "message": message}
        if prefix and (not prefix[1] or has_audit_record(line)):
            value = self._load(start + prefix.end(), end)
            if not prefix[1] or find_source(value) == "vault":
                return value
        if _FLUENT_BIT.match(line):
            return Broken("Fluent Bit's format `out_file` is not read; set `Format plain`")
        is_csv = line.count(b",") >= 3 and line.count(b'{"') == line.count(b'{""')
        reason = f"not JSON; instead of CSV, {READABLE_EXPORTS}" if is_csv else "not JSON"
        if has_audit_record(line):
            return Broken(reason if is_csv else AMBIGUOUS)
        return Broken(reason, is_text=True, is_logged=bool(time))

    def _load(self, start: int, end: int) -> Any:
        try:
            value, repaired = load(self._buffer.text[start:end])
        except ValueError as error:
            if not self._buffer.position.lists:
                raise  # the rest of the line is a part of what is broken
            return Broken(str(error))
        self.repaired += repaired
        return value

    def _add(self, value: object, end: int) -> bool:
        self._values.append((value, self.locate()))
        self._buffer.position.index += 1
        self._buffer.advance(end)
        return True

    def _give_up(self, reason: str) -> bool:
        """Report the value at the position, and choose what to look for to find the next one."""
        buffer, position = self._buffer, self._buffer.position
        beginning = _BEGINNING.match(buffer.text, buffer.at)
        if position.lists and beginning:
            rest = re.escape(bytes(beginning[0][1:]))
            position.skipping = rb"\{(?<!:\{)(?<!: \{)(?=%b)|%b" % (rest, _NEXT_VALUE)
        else:
            position.skipping = _NEXT_VALUE if position.lists or (beginning and b"\n" in beginning[0]) else _LINE
        return self._add(Broken(reason), buffer.at + 1)

    def _skip(self, limit: int, *, final: bool) -> bool:
        buffer, position = self._buffer, self._buffer.position
        match = re.compile(position.skipping).search(buffer.text, buffer.at, limit)
        if match is None:
            # The pattern may begin in the last bytes.
            end = limit if final and limit - buffer.at < self._ahead else max(buffer.at, limit - 256)
            moved = end > buffer.at
            buffer.advance(end)
            return moved
        if position.lists and match[0].startswith(b"\n"):
            position.lists, position.astray = "", True
        position.skipping = b""
        buffer.advance(match.end() - 1)
        return True
