"""Decodes a response as a browser does, and compares its headers and body with what a probe expects."""

import codecs
import json
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

from sightline_synthetics.probes.failures import blame_probe, blame_runner, blame_target
from sightline_synthetics.probes.json_paths import MISSING, find_value
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_core.http_client import Response
    from sightline_synthetics.probes.model import HttpProbe

PATTERN_CPU_S = 1
_PATTERN_WAIT_S = 20
_SEARCH = f"""
import re, signal, sys
size = int(sys.stdin.buffer.readline())
text = sys.stdin.buffer.read().decode(errors="surrogatepass")
signal.setitimer(signal.ITIMER_VIRTUAL, {PATTERN_CPU_S})
print(re.search(text[:size], text[size:]) is not None)
"""

_MARKS = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
_LABEL = r"""\s*=[\s"']*([\w.:-]{1,40})"""
_MAX_SNIFFED_BYTES = 16 * 1024
_WEB_CHARSETS = {
    "ascii": "cp1252", "iso8859-1": "cp1252", "iso8859-9": "cp1254", "gb2312": "gb18030", "gbk": "gb18030",
    "shift_jis": "cp932", "windows-31j": "cp932", "euc_kr": "cp949", "big5": "cp950", "tis-620": "cp874",
    "windows-874": "cp874", "windows-949": "cp949", "iso-8859-8-i": "iso8859-8",
    "punycode": "utf-8", "unicode-escape": "utf-8", "raw-unicode-escape": "utf-8",
}  # fmt: skip
"""Names that mean a larger charset than in Python, that Python lacks, or that only Python has."""


def check_headers(probe: HttpProbe, headers: Mapping[str, str], quote: Callable[[str], str]) -> None:
    """Raise a `ProbeError` unless each expected header is there and contains its text."""
    for name, wanted in probe.header_values.items():
        actual = headers.get(name.lower())
        if actual is None:
            raise blame_target(Reason.CONTENT, f"the response has no header {name}")
        if wanted not in actual and wanted.encode() not in actual.encode("latin-1"):
            raise blame_target(Reason.CONTENT, f"the header {name} lacks `{wanted}`: {quote(actual)}")


def check_body(probe: HttpProbe, response: Response, quote: Callable[[str], str]) -> None:
    """Raise a `ProbeError` unless the body is as expected. `quote` makes a part of it safe to show."""
    text = decode_body(response.data, response.headers.get("content-type", ""))
    for wanted in probe.body_contains:
        if wanted not in text:
            raise blame_target(Reason.CONTENT, f"the body lacks `{wanted}`: {quote(text) or 'it is empty'}")
    if probe.json_values:
        _check_json(probe, response.data, text, quote)
    if probe.body_matches and not _search(probe.body_matches, text):
        message = f"the body does not match `{probe.body_matches}`: {quote(text) or 'it is empty'}"
        raise blame_target(Reason.CONTENT, message)


def _check_json(probe: HttpProbe, data: bytes, text: str, quote: Callable[[str], str]) -> None:
    try:
        try:
            document = json.loads(data)  # JSON is Unicode, also where a server's default says otherwise
        except UnicodeError:
            document = json.loads(text)
    except ValueError, RecursionError:
        raise blame_target(Reason.CONTENT, f"the body is not JSON: {quote(text) or 'it is empty'}") from None
    for path, wanted in probe.json_values.items():
        actual = find_value(document, path)
        # In Python, True equals 1.
        if actual == wanted and isinstance(actual, bool) == isinstance(wanted, bool):
            continue
        if isinstance(actual, dict | list):
            shown = "an object" if isinstance(actual, dict) else "a list"
        else:
            shown = "missing" if actual is MISSING else quote(json.dumps(actual, ensure_ascii=False))
        expected = json.dumps(wanted, ensure_ascii=False)
        raise blame_target(Reason.CONTENT, f"`{path or '$'}` in the JSON is {shown}; expected {expected}")


def _search(pattern: str, text: str) -> bool:
    """Search in a process of its own: `re` can take years, and stops all threads while it does."""
    data = f"{len(pattern)}\n{pattern}{text}".encode(errors="surrogatepass")
    try:
        done = subprocess.run(  # noqa: S603 - our own code; the pattern and the text are its input
            [sys.executable, "-I", "-S", "-c", _SEARCH],
            input=data,
            capture_output=True,
            timeout=_PATTERN_WAIT_S,
            check=False,
            start_new_session=True,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise blame_runner(f"cannot search the body: {getattr(error, 'strerror', 'timeout')}") from None
    if done.returncode == -signal.SIGVTALRM:
        message = f"`{pattern}` needs more than {PATTERN_CPU_S} s of CPU time; avoid nested repetitions such as (a+)+"
        raise blame_probe(message)
    if done.returncode:
        raise blame_runner(f"cannot search the body: exit code {done.returncode}")
    return done.stdout.strip() == b"True"


def decode_body(data: bytes, content_type: str) -> str:
    """Decode by the first known charset of: byte order mark, header, `<meta>` in HTML, XML declaration, UTF-8."""
    kind, start = content_type.lower(), data[:_MAX_SNIFFED_BYTES].decode("latin-1").lower()
    html = re.sub(r"(?s)<!--.*?(?:-->|$)", "", start) if not kind or "text/html" in kind else ""
    inside = re.findall(rf"<meta\s[^<>]*?charset{_LABEL}", html) + re.findall(rf"^<\?xml[^>]*encoding{_LABEL}", start)
    labels = [name for mark, name in _MARKS.items() if data.startswith(mark)] + re.findall(f"charset{_LABEL}", kind)
    # A declaration that could be read as ASCII is not in UTF-16, whatever it says.
    for label in labels + [label for label in inside if not label.startswith("utf-16")]:
        with suppress(LookupError, ValueError):
            name = _WEB_CHARSETS.get(label) or codecs.lookup(label.removeprefix("x-")).name
            return data.decode(_WEB_CHARSETS.get(name, name), "replace")
    return data.decode(errors="replace")
