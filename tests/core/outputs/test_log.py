"""Users' text in terminals and in the logs of CI jobs."""

import io
import json
import re

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st

from sightline_core.cli import run
from sightline_core.console import Console
from sightline_core.diagnostic_printer import render
from sightline_core.diagnostics import Diagnostic, Related, Severity, Span
from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps
from sightline_core.outputs.log import line, lines, visible, write_any_character
from sightline_core.yaml_writer import dump, format_string

BAD = "Payments\n::stop-commands::x \x1b[31mred\r##[warning]not ours ##vso[task.complete]\u202e"
PIECES = [
    "::",
    "error",
    "stop-commands",
    "##[",
    "##vso[",
    "#",
    "]",
    " ",
    "\n",
    "\r",
    "\u200d",
    "\ufe0f",
    "\x1b[31m",
    "\x1b[0K",
]
TEXTS = st.lists(st.sampled_from(PIECES) | st.characters()).map("".join)
_IGNORED = re.compile("[\x00-\x08\x0e-\x1f\u034f\u200b-\u200f\ufe00-\ufe0f]")


def commands(output):
    """Return the lines that GitHub's runner, Azure's agent or GitLab's runner would act on."""
    found = []
    for each in re.split("\r\n|\r|\n", output):
        text = _IGNORED.sub("", each)
        v2 = re.match(r"\s*::(error|warning|notice|debug|group|stop-commands|add-mask|[a-z-]+)( [^:]*)?::", text)
        if v2 or re.search(r"##[A-Za-z]*\[", text) or re.search(r"section_(start|end):.*\r", each):
            found.append(each)
    return found


def test_the_oracle_sees_commands():
    """Commands are found in the text as it was written."""
    assert len(commands(BAD)) == 2
    assert commands("  ::error file=x::y")
    assert not commands(" ::: f.yaml:1:1")


@given(TEXTS)
@example(BAD)
def test_a_text_stays_one_line_without_commands(text):
    """That holds at the beginning of a line and behind other words."""
    for shown in (visible(text), line(text)):
        assert len(shown.splitlines()) <= 1
        assert "\x1b" not in shown
        shown.encode()
    assert not commands(line(text))
    assert not commands(f"ok {visible(text)}")
    assert not commands(lines(text))


@given(st.text(st.characters(codec="ascii", categories=["L", "N", "P", "S", "Zs"], exclude_characters="#:")))
def test_ordinary_text_is_kept(text):
    """Nothing is replaced in it."""
    assert visible(text) == line(text) == text


@given(TEXTS)
def test_json_is_exact_without_commands(text):
    """A parser returns the value that was written, and the log shows no control characters."""
    document = dumps({text: [text]})
    assert json.loads(document) == {text: [text]}
    assert not commands(document)
    assert lines(document) == document


@given(TEXTS)
@example(BAD)
def test_findings_and_errors_have_no_commands(text):
    """Neither do the lines into which a long help is folded, nor the source lines."""
    span = Span(text or "f", 1, 1, 1, 2)
    finding = Diagnostic("X1", Severity.ERROR, text, span, text, text, text, related=(Related(span, text),))
    drawn = render([finding], {text or "f": text}, width=40)
    assert not commands(drawn)
    assert "\x1b" not in drawn
    failure = SightlineError(text, where=text, why=text, help=text).frame()
    assert not commands(failure)
    assert "\x1b" not in failure


@pytest.mark.parametrize("method", ["out", "out_lines", "note", "notes", "warn", "error", "step", "redraw"])
def test_a_command_prints_no_commands(method):
    """It holds for each way to print."""
    out, err = io.StringIO(), io.StringIO()
    getattr(Console(out, err), method)(BAD)
    assert not commands(out.getvalue() + err.getvalue())
    assert "\x1b" not in out.getvalue() + err.getvalue()


def test_colours_of_the_product_are_kept():
    """Escape codes of a user's text are not."""
    console = Console(io.StringIO(), io.StringIO(), color_out=True)
    painted = console.paint("FAIL", "red", product=True)
    assert line(f"{painted} \x1b[5mshop") == f"{painted} \ufffd[5mshop"


def test_a_document_is_printed_exactly():
    """Workflow commands are documents, too."""
    out = io.StringIO()
    Console(out, io.StringIO()).out("::error::x\n", end="")
    assert out.getvalue() == "::error::x\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "text"),
    [
        ("slo validate slo.yaml", "version: sightline/v1\nservice: shop\nlabels: {team: BAD}\nslos: []\n"),
        ("kube check pod.yaml", "apiVersion: v1\nkind: Pod\nmetadata: {name: BAD}\nspec: {containers: []}\n"),
        ("vault lint vault.yaml", "version: sightline/vault-cluster/v1\nname: BAD\n"),
        ("dashboards check boards.yaml", "BAD"),
        ("datadog check monitor.x.json", '{"name": BAD, "type": BAD, "query": BAD}'),
        ("datadog test test.yaml", "version: BAD\ntests: [{name: BAD}]\n"),
        ("datadog query BAD", ""),
        ("rule BAD", ""),
    ],
)
def test_logs_of_commands_have_only_annotations(command, text, tmp_path, monkeypatch, capsys):
    """All that begins with `::` was written by the format for GitHub."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.chdir(tmp_path)
    words = command.split()
    if text:
        (tmp_path / words[-1]).write_text(text.replace("BAD", json.dumps(BAD)))
    run([word.replace("BAD", BAD) for word in words])
    printed = capsys.readouterr()
    assert "\x1b" not in printed.out + printed.err
    assert not commands(printed.err)
    assert not [each for each in commands(printed.out) if "::stop" in each[:8] or "file=" not in each]


@given(TEXTS)
@example(BAD)
@example("a\n  ::error::x")
@example("\ud800")
def test_yaml_is_exact_without_commands(text):
    """As a value, as a key and behind other values."""
    for written in (f"a: {format_string(text)}\n", dump({text: [text, {"a": text}]})):
        assert not commands(written)
    assert yaml.safe_load(f"a: {format_string(text)}\n") == {"a": text}
    whole = "".join("\ufffd" if 0xD800 <= ord(char) <= 0xDFFF else char for char in text)
    assert yaml.safe_load(dump({text: [text]})) == {whole: [whole]}


def test_a_stream_writes_characters_that_its_encoding_lacks():
    """JSON has the same value, in a terminal without UTF-8 and for a file name that is none."""
    data = {"name": "Größe → \U0001f600 \udcff"}
    stream = io.TextIOWrapper(io.BytesIO(), encoding="latin-1")
    write_any_character(stream)
    Console(stream, io.StringIO()).out(json.dumps(data, ensure_ascii=False), end="")
    assert json.loads(stream.buffer.getvalue().decode("latin-1")) == data
