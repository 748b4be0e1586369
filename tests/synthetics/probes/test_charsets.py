"""curl leaves a body as bytes, so the reference for its charset is Chromium."""

from typing import TYPE_CHECKING, Any

import pytest

from sightline_synthetics.results import Reason
from tests.synthetics.probes.servers import serve_http

if TYPE_CHECKING:
    from tests.synthetics.probes.conftest import Run

PAGES = [
    # Content-Type, the start of the page, its text, and the charset that it really has
    ("text/html", '<meta charset="gbk">', "订单", "gbk"),
    ("", "<html><META CHARSET = GB2312 >", "镕", "gbk"),
    ("text/html", "<meta content='text/html; charset=Shift_JIS' http-equiv=Content-Type>", "①注文", "cp932"),
    ("text/html", "<!-- <meta charset=gbk> --><meta charset=koi8-r>", "Заказ", "koi8-r"),
    ("text/html", f"<head><title>{'a' * 2000}</title><meta charset='euc-kr'/>", "똠", "cp949"),
    ("text/html", "<meta charset=utf-16>", "Größe", "utf-8"),
    ("text/html", "<meta charset=nothing><meta charset=x-sjis>", "注文", "cp932"),
    ("text/html; charset=nothing", "<meta charset=big5>", "訂單", "big5"),
    ("text/html; charset=punycode", "<meta charset=utf-8>", "Größe", "utf-8"),
    ("text/html; charset=utf-8", "<meta charset=gbk>", "订单", "utf-8"),
    ('text/html;Charset="ISO-8859-1"', "", "5 €", "cp1252"),
    ("text/html; charset=windows-874", "", "สั่ง", "cp874"),
    ("text/html; charset=iso-8859-1", "\ufeff", "Größe", "utf-8"),
    ("text/html; charset=utf-8", "\ufeff", "Größe", "utf-16-be"),
    ("text/plain", "\ufeff", "Größe", "utf-16-le"),
    ("application/xml", "<?xml version='1.0' encoding='windows-1251'?>", "Заказ", "cp1251"),
    ("application/json", "<meta charset=gbk>", "订单", "utf-8"),
]
ROUTES = {
    f"/{index}": (200, {"Content-Type": kind} if kind else {}, f"{start}<p>{text}</p>".encode(charset))
    for index, (kind, start, text, charset) in enumerate(PAGES)
}


def test_a_probe_finds_the_text(run: Run) -> None:
    with serve_http(ROUTES) as site:
        for path, (_, _, text, _) in zip(ROUTES, PAGES, strict=True):
            assert run(f"http: {{url: {path}, expect: {{contains: {text}}}}}", site.url).error is None
        assert run("http: {url: /0, expect: {contains: 注文}}", site.url).reason is Reason.CONTENT


@pytest.mark.browser
def test_chromium_shows_the_same_text(chromium: Any) -> None:
    with serve_http(ROUTES) as site, chromium.new_page() as page:
        for path, (_, _, text, _) in zip(ROUTES, PAGES, strict=True):
            page.goto(site.url + path)
            assert text in page.evaluate("document.documentElement.textContent"), path
