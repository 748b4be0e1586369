"""Reads and runs the examples in tests/checks, which has one Markdown page for each family of codes.

Each code has a section `## CODE` with two parts:

- `### Bad` has a code block for each input file, with the file's name after the language: `yaml SLO001.yaml`, or
  `json DDC001/slo.json` for a folder. A file that is not UTF-8 is in `base64`. The `text` block without a name is the
  expected output, which `make update` writes.
- `### Good` has the corrected input.

The `test_check_pages.py` of an area says how its examples are checked. To try the commands on the pages, extract the
input files: `python -m tests.support.check_pages FOLDER`.
"""

import atexit
import base64
import fcntl
import re
import shutil
import sys
import tempfile
from pathlib import Path

from sightline_core.diagnostic_printer import render
from tests.support import golden

PAGES = Path(__file__).resolve().parents[1] / "checks"

_SECTION = re.compile(r"^## ([A-Z]+\d+)\n", re.MULTILINE)
_BLOCK = re.compile(r"^```(\w+) ?(\S*)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
_OUTPUT = re.compile(r"^```text\n(.*?)^```$", re.DOTALL | re.MULTILINE)
_GOOD = "\n### Good\n"


def read_sections(folder):
    """Return the bad and the good part of each code."""
    sections = {}
    for page in sorted(folder.glob("*.md")):
        _, *parts = _SECTION.split(page.read_text(encoding="utf-8"))
        for code, text in zip(parts[::2], parts[1::2], strict=True):
            assert code not in sections, f"{code} has two sections"
            assert text.count(_GOOD) == 1, f"{code} needs one `### Good`"
            sections[code] = text.split(_GOOD)
    return sections


def extract(folder):
    """Write the input files of all bad examples."""
    for bad, _ in _SECTIONS.values():
        for language, name, text in _BLOCK.findall(bad):
            if name:
                (folder / name).parent.mkdir(parents=True, exist_ok=True)
                (folder / name).write_bytes(base64.b64decode(text) if language == "base64" else text.encode())


_SECTIONS = read_sections(PAGES)
EXAMPLES = Path(tempfile.mkdtemp(prefix="sightline-examples-"))
"""The extracted input files. This is not a fixture, because tests are parametrized with them."""
atexit.register(shutil.rmtree, EXAMPLES, ignore_errors=True)
extract(EXAMPLES)


def codes():
    """Return every code that has a section."""
    return sorted(_SECTIONS)


def examples(family, first=0, last=999):
    """Return the file or folder names of the bad examples of a family such as `SLO`, within a range of numbers."""
    paths = EXAMPLES.glob(f"{family}[0-9]*")
    return sorted(path.name for path in paths if first <= int(path.stem.removeprefix(family)) <= last)


def good(code):
    """Return (language, name, text) of each block of the good example."""
    return _BLOCK.findall(_SECTIONS[code][1])


def hold_answer(code, output):
    """Compare an output with the one on the page; `make update` writes it there instead."""
    output = f"{output.rstrip()}\n"
    with (PAGES / f"{code[:-3].lower()}.md").open("r+" if golden.UPDATE else "r", encoding="utf-8") as page:
        fcntl.flock(page, fcntl.LOCK_EX if golden.UPDATE else fcntl.LOCK_SH)  # parallel workers share a page
        text = page.read()
        start = text.index(f"\n## {code}\n")
        expected = _OUTPUT.search(text, start, text.index(_GOOD, start))
        assert expected, f"{code} needs a `text` block for its output"
        if output != expected[1]:
            assert golden.UPDATE, f"{code} gives\n{output}\nbut its page shows\n{expected[1]}"
            page.seek(0)
            page.write(text[: expected.start(1)] + output + text[expected.end(1) :])
            page.truncate()


def assert_finding(code, findings, sources):
    """Assert that there is one finding, with this code and the output on the page."""
    assert [finding.code for finding in findings] == [code], render(findings, sources)
    hold_answer(code, render(findings, sources))


def run_example(name, check):
    """Assert that `check(text, name)` returns the page's finding for the bad file, and none for the good one."""
    code, bad = Path(name).stem, (EXAMPLES / name).read_text(encoding="utf-8")
    assert_finding(code, check(bad, name), {name: bad})
    ((_, _, corrected),) = good(code)
    findings = check(corrected, name)
    assert len(findings) == 0, render(findings, {name: corrected})


if __name__ == "__main__":
    extract(Path(sys.argv[1]))
