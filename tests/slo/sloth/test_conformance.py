"""Compares our rules with the expected files of Sloth in the conformance data, byte for byte."""

import os
from pathlib import Path

import pytest

from sightline_core.yaml_document import load_all
from tests.slo.sloth.command import sloth
from tests.support.conformance import conformance


@pytest.fixture(scope="module")
def suite() -> Path:
    """Return the directory with Sloth's examples and expected files."""
    return conformance("sloth")


def test_rules_equal_those_of_sloth(suite: Path, tmp_path: Path) -> None:
    """Byte for byte, with the commands in SOURCES.txt."""
    goldens = sorted((suite / "golden").iterdir())
    examples = suite / "examples"
    flags = ("--extra-labels", "cmd=examplesgen.sh", "-e", "_gen|windows")
    answer = sloth("generate", "-i", str(examples), "-o", str(tmp_path), "-p", str(examples), *flags)
    assert answer.code == 0, answer.err
    assert goldens
    assert {golden.name: golden.read_bytes() for golden in goldens} == {
        each.name: each.read_bytes() for each in tmp_path.iterdir()
    }


def test_every_table_of_windows_is_read(suite: Path) -> None:
    """The period of the table is used as the default period."""
    directories = {each.parent for each in suite.rglob("*.yaml") if each.parent.name == "windows"}
    assert directories
    example = next(each for each in sorted((suite / "examples").glob("*.yml")) if "openslo" not in each.name)
    for directory in directories:
        for file in directory.iterdir():
            period = load_all(file.read_text(), file.name)[0][0].value["spec"]["sloPeriod"]
            answer = sloth(
                "generate",
                "-i",
                str(example),
                "--slo-period-windows-path",
                str(directory),
                "--default-slo-period",
                period,
            )
            assert answer.code == 0, answer.err
            assert "slo:sli_error:ratio_rate" in answer.out


def test_only_unknown_fields_are_reported(suite: Path) -> None:
    """Those that do not exist in Sloth's types."""
    from sightline_slo.commands.sloth import findings

    texts = {os.path.relpath(each, suite): each.read_text() for each in sorted((suite / "examples").glob("*.y*ml"))}
    found = [each for each in findings(texts, 30 * 86_400) if each.code == "SLO002"]
    for each in found:
        assert each.span is not None
        line = texts[each.span.file].splitlines()[each.span.line - 1]
        key = each.message.split("`")[1]
        assert line[each.span.column - 1 :].startswith(key)
    spoilt = {
        name: text.replace("page_alert:", "pageAlert:").replace("objective:", "objetive:")
        for name, text in texts.items()
    }
    misspelt = sum(
        text.count("page_alert:") + text.count("objective:") for text in texts.values() if "prometheus/v1" in text
    )
    more = [each for each in findings(spoilt, 30 * 86_400) if each.code == "SLO002"]
    assert len(more) >= misspelt > len(found)
