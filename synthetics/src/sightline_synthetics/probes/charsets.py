"""Decodes a body as a browser does."""

from __future__ import annotations

import codecs
import re
from contextlib import suppress

_MARKS = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
_LABEL = r"""\s*=[\s"']*([\w.:-]{1,40})"""
_SEARCHED = 16 * 1024
_ON_THE_WEB = {
    "ascii": "cp1252", "iso8859-1": "cp1252", "iso8859-9": "cp1254", "gb2312": "gb18030", "gbk": "gb18030",
    "shift_jis": "cp932", "windows-31j": "cp932", "euc_kr": "cp949", "big5": "cp950", "tis-620": "cp874",
    "windows-874": "cp874", "windows-949": "cp949", "iso-8859-8-i": "iso8859-8",
    "punycode": "utf-8", "unicode-escape": "utf-8", "raw-unicode-escape": "utf-8",
}  # fmt: skip
"""Names that mean a larger charset than in Python, that Python lacks, or that only Python has."""


def decode_body(data: bytes, content_type: str) -> str:
    """Decode by the first known charset of: byte order mark, header, `<meta>` in HTML, XML declaration, UTF-8."""
    kind, start = content_type.lower(), data[:_SEARCHED].decode("latin-1").lower()
    html = re.sub(r"(?s)<!--.*?(?:-->|$)", "", start) if not kind or "text/html" in kind else ""
    inside = re.findall(rf"<meta\s[^<>]*?charset{_LABEL}", html) + re.findall(rf"^<\?xml[^>]*encoding{_LABEL}", start)
    labels = [name for mark, name in _MARKS.items() if data.startswith(mark)] + re.findall(f"charset{_LABEL}", kind)
    # A declaration that could be read as ASCII is not in UTF-16, whatever it says.
    for label in labels + [label for label in inside if not label.startswith("utf-16")]:
        with suppress(LookupError, ValueError):
            name = _ON_THE_WEB.get(label) or codecs.lookup(label.removeprefix("x-")).name
            return data.decode(_ON_THE_WEB.get(name, name), "replace")
    return data.decode(errors="replace")
