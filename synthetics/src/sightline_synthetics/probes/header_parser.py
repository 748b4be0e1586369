"""Reads the head of a response as curl does.

`http.client` takes a 103 for the final answer, refuses over 100 headers, and drops those after a malformed one.
"""

import re
from http.client import HTTPException, HTTPMessage, HTTPResponse

from sightline_core.quantities import format_size

MAX_HEAD_BYTES = 300 * 1024
_STATUS = re.compile(r"HTTP/1\.[01] +([1-9][0-9][0-9])(?!\S)")


class FinalResponse(HTTPResponse):
    """The response that follows all informational ones."""

    _method: str
    _left = MAX_HEAD_BYTES

    def begin(self) -> None:
        """Read up to the body, and find out where that ends."""
        self.status = 100
        while self.status < 200 and self.status != 101:  # after 101, the server no longer speaks HTTP
            self._read_head()
        has_body = self._method != "HEAD" and self.status not in {101, 204, 304}
        self.chunked = has_body and "chunked" in self._split("transfer-encoding")
        self.chunk_left, self.length, self.will_close = None, None if has_body else 0, True
        if has_body and not self.chunked and (lengths := self._split("content-length")):
            if len(set(lengths)) > 1 or not re.fullmatch("[0-9]{1,19}", lengths[0]):
                raise ConnectionError("invalid Content-Length")
            self.length = int(lengths[0])

    def list_codings(self) -> list[str]:
        """Return how the body is compressed, in the order in which that was done."""
        names = self._split("content-encoding") + self._split("transfer-encoding")
        return [name for name in names if name not in {"", "identity", "none", "chunked"}]

    def _split(self, name: str) -> list[str]:
        return [word.strip().lower() for value in self.headers.get_all(name, ()) for word in value.split(",")]

    def _read_head(self) -> None:
        if not (match := _STATUS.match(self._read_line())):
            raise HTTPException
        self.status, self.headers = int(match[1]), HTTPMessage()
        unfolded = re.sub(r"\n[ \t]+", " ", "\n".join(iter(self._read_line, "")))
        for name, value in re.findall(r"(?m)^([!-9;-~]+):(.*)", unfolded):
            self.headers[name] = value.strip(" \t")

    def _read_line(self) -> str:
        line = self.fp.readline(self._left)
        self._left -= len(line)
        if not line.endswith(b"\n"):
            raise ConnectionError(
                "incomplete response" if self._left else f"over {format_size(MAX_HEAD_BYTES)} of headers"
            )
        if b"\0" in line:
            raise HTTPException
        return line.decode("latin-1").rstrip("\r\n").replace("\r", " ")
