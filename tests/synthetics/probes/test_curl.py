"""A probe and the real curl ask the same server: it must get the same requests, and they the same verdict."""

import gzip
import json
import random
import re
import shutil
import socket
import subprocess
import zlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import brotli
import pytest

from sightline_synthetics.results import Cause
from tests.synthetics.probes.servers import serve_http

if TYPE_CHECKING:
    from tests.synthetics.probes.conftest import Run

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("curl"), reason="needs curl")]

TEXT = b"Orders"
ZIPPED = gzip.compress(TEXT, mtime=0)
CHUNKED = "Transfer-Encoding: chunked"


def reply(status: int, *headers: str, body: bytes = b"") -> bytes:
    return (
        "\r\n".join([f"HTTP/1.1 {status} X", "Connection: close", *headers, "", ""]).encode(errors="surrogateescape")
        + body
    )


def chunk(data: bytes) -> bytes:
    return b"2\r\n%b\r\n%X\r\n%b\r\n0\r\n\r\n" % (data[:2], len(data) - 2, data[2:])


def move(location: str, *cookies: str, status: int = 302) -> bytes:
    return reply(status, f"Location: {location}", *(f"Set-Cookie: {cookie}" for cookie in cookies))


OK = reply(200, "Content-Length: 6", body=TEXT)


@dataclass
class Case:
    """The server sends `replies` one after the other, and then `OK`."""

    replies: list[bytes]
    method: str = "GET"
    headers: dict[str, str] = field(default_factory=dict)
    host: str = "shop.site.test"
    path: str = "/a/b?c=d"


REPLIES = {
    **{f"after {status}": reply(status, "Link: </a>") + OK for status in (100, 102, 103)},
    "several 1xx": reply(100) + reply(103) * 3 + reply(102) + OK,
    "1xx, then an error": reply(103) + reply(503, body=TEXT),
    "1xx, then a redirect": reply(103, "Location: /no") + move("/yes"),
    "only 1xx": reply(103),
    "101": reply(101, "Upgrade: other") + OK,
    **{f"status {status}": reply(status, "Content-Length: 6", body=TEXT) for status in (204, 206, 299, 304, 404, 999)},
    "no reason": b"HTTP/1.1 200\r\n\r\nOrders",
    "HTTP/1.0": b"HTTP/1.0 200 OK\r\n\r\nOrders",
    "no head": b"Orders\n",
    "nothing": b"",
    "bare line feeds": OK.replace(b"\r", b""),
    "many headers": reply(200, *(f"X-{number}: 1" for number in range(300)), body=TEXT),
    "long header": reply(200, "X: " + "a" * 80_000, body=TEXT),
    "endless header": reply(200, "X: " + "a" * 400_000, body=TEXT),
    "folded header": reply(200, "X: a", " b", CHUNKED, body=chunk(TEXT)),
    "space in a name": reply(200, "X Y: a", CHUNKED, body=chunk(TEXT)),
    "NUL in a header": reply(200, "X: a\0b", body=TEXT),
    **{f"length {size}": reply(200, f"Content-Length: {size}", body=TEXT) for size in (3, 9, -1, "x", "006 ", "6, 6")},
    "length twice": reply(200, "Content-Length: 6", "Content-Length: 6", body=TEXT),
    "length and chunks": reply(200, "Content-Length: 99", CHUNKED, body=chunk(TEXT)),
    "chunks in capitals": reply(200, "TRANSFER-ENCODING:Chunked ", body=chunk(TEXT)),
    "extension and trailer": reply(200, CHUNKED, body=b"2;a=b\r\nOr\r\n4\r\nders\r\n0\r\nX: 1\r\n\r\n"),
    "no last chunk": reply(200, CHUNKED, body=b"6\r\nOrders\r\n"),
    "half a chunk": reply(200, CHUNKED, body=b"9\r\nOrders"),
    "negative chunk": reply(200, CHUNKED, body=b"-6\r\nOrders\r\n0\r\n\r\n"),
    "no chunks": reply(200, CHUNKED, body=TEXT),
    "zipped chunks": reply(200, CHUNKED, "Content-Encoding: gzip", body=chunk(ZIPPED)),
    "zipped transfer": reply(200, "Transfer-Encoding: gzip, chunked", body=chunk(ZIPPED)),
    **{
        f"encoding {name} {index}": reply(200, f"Content-Encoding: {name}", body=body)
        for index, (name, body) in enumerate([
            ("GZIP", ZIPPED), ("x-gzip", ZIPPED), ("gzip", TEXT), ("gzip", ZIPPED[:12]), ("identity", TEXT),
            ("gzip", ZIPPED[:-8] + bytes(8)), ("deflate", zlib.compress(TEXT)), ("deflate", zlib.compress(TEXT)[2:-4]),
            ("br", brotli.compress(TEXT)), ("gzip, br", brotli.compress(ZIPPED)), ("identity, gzip", ZIPPED),
        ])
    },
    "no location": reply(302),
    "two locations": reply(302, "Location: /one", "Location: /one"),
    "location of a 201": reply(201, "Location: /one", body=TEXT),
    **{
        f"location {location!a}": move(location)
        for location in (
            "", "next", "./x/../y", "../../../up", "?q=1", "/x#part", "/x//y/", "/x;p=1", "/ä?ö=ü", "/\udcff", "/à",
            "/a b", "/%2F%zz", '/x?a={"b"}|[c]^', "//other.test:PORT", "HTTP://SHOP.site.test:PORT/x/../y",
            "http://other.test:PORT//x", "http://bücher.test:PORT/",
            "http://other.test:99999/", "http://[/", "mailto:ann",
        )
    },
}  # fmt: skip
COOKIES = (
    "a=1", "a=1; Path=/", "a=1; path=/a/x", "a=1; Path=/; Domain=site.test", "a=1; Path=/; Domain=.shop.site.test",
    "a=1; Path=/; Domain=other.test", "a=1; Path=/; Domain=test", "a=1; Secure", "a=1; HttpOnly; SameSite=Strict",
    "a=1; Max-Age=0", "a=1; Expires=Thu, 01 Jan 1998 00:00:00 GMT", "a=1; Expires=never", 'a="b c"', "a=b=c,d",
    "a=ä", "a=", "a=b/c; Version=1", "a=1; Max-Age=60; Expires=Thu, 01 Jan 1998 00:00:00 GMT",
)  # fmt: skip
TOUR = [move(path) for path in ("/a/xy", "/ab")] + [
    move(f"http://{host}.test:PORT/a/x") for host in ("sub.shop.site", "www.site", "offsite", "other", "shop.site")
]
CASES = {
    **{name: Case([first]) for name, first in REPLIES.items()},
    **{f"cookie {cookie!a}": Case([move("/a/x", cookie), *TOUR]) for cookie in COOKIES},
    **{
        f"cookies at {host}": Case([move("x", "a=1; Secure", f"b=2; Domain={host}")], host=host)
        for host in ("localhost", "127.0.0.1")
    },
    "cookies change": Case([move("x", "a=1", "b=2"), move("x", "a=3"), move("x", "b=; Max-Age=0")]),
    "own cookie": Case([move("x", "a=1")], headers={"Cookie": "own=1"}),
    "own host": Case([move("x", "a=1; Domain=other.test")], headers={"Host": "www.other.test"}),
    "token": Case(TOUR, headers={"Authorization": "Bearer 1"}),
    "password": Case(TOUR[:4], host="ann:p%40ss@shop.site.test"),
    **{f"path {path}": Case([], path=path) for path in ("/a/../b/.", "//a", "/ä#b", "/a%2Fb?c=/../d")},
    **{f"{count} redirects": Case([move("x")] * count) for count in (10, 11)},
    **{
        f"{method} {status}": Case([move("x", status=status)], method)
        for method in ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE")
        for status in (301, 302, 303, 307, 308)
        if status != 303 or method not in {"PATCH", "DELETE"}  # `curl -X` forces its method on every request
    },
    "HEAD with chunks": Case([reply(200, CHUNKED, "Content-Encoding: gzip")], "HEAD"),
}


class Server:
    def __init__(self) -> None:
        self.site: Any = None
        self.port = ""
        self._replies: Iterator[bytes] = iter(())

    def answer(self) -> bytes:
        return next(self._replies, OK).replace(b"PORT", self.port.encode())

    def prepare(self, case: Case) -> str:
        self._replies = iter(case.replies)
        self.site.seen.clear()
        return f"http://{case.host}:{self.port}"

    def list_requests(self) -> list[object]:
        return [
            (
                method,
                re.sub("%[0-9a-f]{2}", lambda found: found[0].upper(), path),
                headers["host"].lower(),
                headers.get("authorization"),
                sorted(headers.get("cookie", "").split("; ")),
                body,
            )
            for method, path, headers, body in self.site.seen
        ]


@pytest.fixture(scope="module")
def server() -> Iterator[Server]:
    """Every name leads to this server."""
    made, look_up = Server(), socket.getaddrinfo
    with serve_http({"*": made.answer}) as made.site, pytest.MonkeyPatch.context() as patch:
        made.port = made.site.url.rpartition(":")[2]
        patch.setattr(socket, "getaddrinfo", lambda *_, **options: look_up("127.0.0.1", made.port, **options))
        yield made


def ask_curl(case: Case, server: Server, folder: Path) -> bool:
    (folder / "body").write_text("hello")
    words = ["-q", "-sgL", "--max-redirs", "10", "--compressed", "--tr-encoding", "-b", case.headers.get("Cookie", "")]
    words += [
        "-b",
        "",
        "--connect-to",
        f"::127.0.0.1:{server.port}",
        "--proto",
        "=http",
        "-w",
        "%{http_code}",
        "-HExpect:",
    ]
    words += [f"-H{name}: {value}" for name, value in case.headers.items() if name != "Cookie"]
    words += {
        "GET": [], "HEAD": ["-I"], "POST": ["-d@body"], "PUT": ["-Tbody"], "PATCH": ["-XPATCH", "-Tbody"],
        "DELETE": ["-XDELETE"],
    }[case.method]  # fmt: skip
    command = [shutil.which("curl"), *words, server.prepare(case) + case.path]
    done = subprocess.run(command, cwd=folder, env={"LC_ALL": "C.UTF-8"}, capture_output=True, check=False, timeout=60)
    return done.returncode == 0 and done.stdout[-3:-2] == b"2" and (case.method == "HEAD" or TEXT in done.stdout)


def ask_probe(case: Case, server: Server, run: Run) -> bool:
    http: dict[str, object] = {"url": case.path, "method": case.method, "headers": case.headers}
    http |= {"body": "hello"} if case.method.startswith("P") else {}
    http |= {} if case.method == "HEAD" else {"expect": {"contains": TEXT.decode()}}
    result = run(f"http: {json.dumps(http)}", server.prepare(case))
    assert result.cause in {Cause.PASSED, Cause.FAILED}, result.error
    return result.cause is Cause.PASSED


@pytest.mark.parametrize("name", CASES)
def test_a_probe_does_what_curl_does(name: str, server: Server, run: Run, tmp_path: Path) -> None:
    expected = ask_curl(CASES[name], server, tmp_path), server.list_requests()
    assert expected[1]
    assert (ask_probe(CASES[name], server, run), server.list_requests()) == expected


def test_every_informational_status_is_passed_over(server: Server, run: Run, tmp_path: Path) -> None:
    case = Case([b"".join(map(reply, [100, *range(102, 200)])) + OK])
    assert ask_curl(case, server, tmp_path)
    assert ask_probe(case, server, run)


@pytest.mark.parametrize(
    "case",
    [
        Case([OK[:30]], "HEAD"),
        Case([reply(200, "Content-Length: 3", "Content-Length: 6", body=TEXT)]),
        Case([move("x", status=300)]),
        Case([move("http://other.test:PORT/", status=307)], "POST"),
    ],
    ids=["half a head", "two lengths", "multiple choices", "a body for another origin"],
)
def test_where_a_probe_is_stricter_than_curl(case: Case, server: Server, run: Run) -> None:
    assert not ask_probe(case, server, run)
    assert len(server.list_requests()) == 1


@pytest.mark.costly
@pytest.mark.parametrize("count", [100, pytest.param(5000, marks=pytest.mark.slow)])
def test_a_damaged_reply_gets_a_verdict(count: int, server: Server, run: Run) -> None:
    chance = random.Random(count)
    replies = [case.replies[0] for case in CASES.values() if case.replies and 0 < len(case.replies[0]) < 999]
    verdicts = set()
    for _ in range(count):
        data = bytearray(chance.choice(replies))
        for _ in range(chance.randint(1, 3)):
            place = chance.randrange(len(data))
            data[place : place + chance.randrange(2)] = [chance.choice(b"\0\r\n\t :;,=-/[]%@.9\x85\xff")]
        verdicts.add(ask_probe(Case([bytes(data)]), server, run))
    assert verdicts == {True, False}
