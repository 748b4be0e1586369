"""Files of probes."""

import re
from pathlib import Path

import pytest

from sightline_core.diagnostic_printer import render
from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.probes.loader import load_probes, read_probes
from tests.support import check_pages

ROOT = Path(__file__).parents[3]
HEAD = "version: sightline/v1\nprobes:\n"
GOOD = "  - {name: %s, http: {url: /}}\n"


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ("http: {url: health}", "invalid URL"),
        ("http: {url: 'http://me:pw@shop.test/'}", "the URL has credentials"),
        ("http: {url: /, url: /other}", "duplicate key `url`"),
        ("http: {url: /, body: '${secrets.KEY}'}", "invalid reference to a secret"),
        ("http: {url: /, headers: {a b: c}}", "invalid name of a header"),
        ('http: {url: /, headers: {a: "b\\nc"}}', "line break"),
        ("http: {url: /, expect: {status: 99}}", "invalid status"),
        ("http: {url: /, expect: {matches: '(a'}}", "invalid regular expression"),
        ("http: {url: /, expect: {json: {'a[*]': 1}}}", "invalid JSON path"),
        ("http: {url: /, expect: {json: {a: [1]}}}", "expected a single value"),
        ("http: {url: /, method: HEAD, expect: {contains: a}}", "has no body"),
        ("http: {url: /}, tcp: {}", "exactly one of"),
        ("tcp: {}, every: 5s", "invalid duration"),
        ("tcp: {}, budget: 1s, max_latency: 2s", "above the budget"),
        ("tcp: {host: db}", "missing field `port`"),
        ("tcp: {host: 'db:5432', port: 5432}", "invalid host"),
        ("tcp: {port: 70000}", "invalid port"),
        ("tls: {port: 8443}", "`port` without `host`"),
        ("dns: {resolver: dns.test}", "invalid resolver"),
        ("dns: {expect: '::1'}", "not an IPv4 address"),
        ("heartbeat: {period: 0s}", "invalid duration"),
    ],
)
def test_a_mistake_stops_only_its_probe(fields: str, message: str) -> None:
    text = HEAD + GOOD % "before" + f"  - {{name: wrong, {fields}}}\n" + GOOD % "after"
    probes, findings = read_probes(text, "probes.yaml", Path())
    assert [probe.name for probe in probes] == ["before", "after"]
    assert [(message in finding.message, finding.span.line) for finding in findings] == [(True, 4)]


def test_a_mistake_in_a_block_does_not_stop_its_neighbours() -> None:
    text = HEAD + "  - name: one\n    tcp: {}\n  - nam: two\n    tcp: {}\n  - name: three\n    tcp: {}\n"
    assert [probe.name for probe in read_probes(text, "probes.yaml", Path())[0]] == ["one", "three"]


def test_a_broken_file_stops_only_itself(tmp_path: Path) -> None:
    texts = {
        "a.yml": HEAD + GOOD % "one",
        "b.yaml": HEAD + GOOD % "one" + GOOD % "two",
        "empty.yaml": "",
        "newer.yaml": HEAD.replace("v1", "v2") + GOOD % "newer",
        "syntax.yaml": HEAD + "  - {",
        **dict.fromkeys(("maintenance.yaml", "_data.yaml", ".hidden.yaml", "notes.txt"), "{"),
    }
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "binary.yaml").write_bytes(b"\xff\xfa\xfb")
    catalog = load_catalog(tmp_path)
    assert list(catalog.checks) == ["one", "two"]
    placed = [finding.span.file for finding in catalog.findings if finding.span]
    assert [Path(file).name for file in placed] == ["b.yaml", "empty.yaml", "newer.yaml", "syntax.yaml"]
    assert set(placed) <= set(catalog.sources)
    assert "binary.yaml" in catalog.findings[-1].message


def test_the_shop_and_the_examples_of_the_manual_are_valid() -> None:
    shop = load_probes(ROOT / "synthetics/journeys")
    assert (shop.findings, [probe.address for probe in shop.probes]) == ([], ["", ""])
    blocks = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/synthetics/probes.md").read_text(), re.DOTALL)
    results = [read_probes(block if block.startswith("version") else HEAD + block, "", Path()) for block in blocks]
    assert [finding for _, findings in results for finding in findings] == []
    assert {probe.kind for probes, _ in results for probe in probes} == {"http", "tls", "dns", "tcp", "heartbeat"}


def test_the_page_of_the_code() -> None:
    text = (check_pages.EXAMPLES / "SYN010.yaml").read_text()
    findings = read_probes(text, "SYN010.yaml", Path())[1]
    check_pages.hold_answer("SYN010", render(findings, {"SYN010.yaml": text}, color=False))
    assert [read_probes(block, "", Path())[1] for _, _, block in check_pages.good("SYN010")] == [[]]
