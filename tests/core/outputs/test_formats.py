"""Users' text in the formats of findings, read by parsers of these formats."""

import json
import re
from xml.etree import ElementTree as ET

from hypothesis import example, given
from hypothesis import strategies as st

from sightline_core.diagnostics import Diagnostic, Severity, Span
from sightline_core.formats import formats
from sightline_core.formats.report import Case, Report
from sightline_core.outputs.log import visible
from sightline_core.outputs.markdown import code

PIECES = [
    "[x](https://evil.example)",
    "{0}",
    "]]>",
    "<b>",
    "&",
    '"',
    "`",
    "|",
    "@team",
    "#12",
    "\n",
    "\x00",
    "\ufffe",
    "\ud800",
    "%0A",
    "::",
]
TEXTS = st.lists(st.sampled_from(PIECES) | st.characters()).map("".join)
LINK = re.compile(r"\[(?:[^][\\]|\\[][\\])*\]\([^)]*\)")
"""The grammar of SARIF 2.1.0, section 3.11.6."""


def render(name, text):
    """Return a finding whose texts are all the same, in a format."""
    span = Span("f.yaml", 1, 1, 1, 2)
    finding = Diagnostic("X1", Severity.ERROR, text, span, text, text, text)
    return formats()[name].render(Report([finding], {"f.yaml": text}, [Case(text, span)], command=text, root="."))


@given(TEXTS)
@example("".join(PIECES))
def test_sarif_has_no_links_and_placeholders(text):
    """Without the escapes, the message is what was written."""
    message = json.loads(render("sarif", text))["runs"][0]["results"][0]["message"]["text"]
    assert not LINK.search(message)
    assert not re.search(r"(?<!{){(?:{{)*\d+}(?!})", message)
    assert message.replace("{{", "{").replace("}}", "}").replace("\\](", "](").startswith(visible(text))


@given(TEXTS)
@example("".join(PIECES))
def test_junit_is_xml(text):
    """Characters that XML lacks are replaced."""
    assert ET.fromstring(render("junit", text)).get("failures") == "1"  # noqa: S314 - our own product


@given(TEXTS)
@example("".join(PIECES))
def test_a_finding_is_one_annotation(text):
    """GitHub's rules turn it back into the message."""
    (line,) = render("github", text).splitlines()
    data = line.split("::", 2)[2]
    for escape, char in (("%0D", "\r"), ("%0A", "\n"), ("%25", "%")):
        data = data.replace(escape, char)
    assert data.startswith(visible(text))


@given(TEXTS)
@example("".join(PIECES))
def test_markdown_shows_a_text_as_code(text):
    """A parser finds one code span, and no markup, link or mention beside it."""
    from markdown_it import MarkdownIt

    (inline,) = (each for each in MarkdownIt("commonmark").parse(f"a {code(text)} b") if each.type == "inline")
    assert [child.type for child in inline.children] == ["text", "code_inline", "text"]
