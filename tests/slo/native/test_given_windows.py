"""The options `--windows` and `--default-period`."""

from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.slo.native.texts import WEEK, slo

SLOTH = """\
version: prometheus/v1
service: pay
slos:
  - name: success
    objective: 99
    sli: {raw: {error_ratio_query: "a[{{.window}}]"}}
    alerting: {name: Burns}
"""


@pytest.mark.parametrize(
    ("text", "options", "rates"),
    [
        (SLOTH, [], ["14.4", "6", "3", "1"]),
        (SLOTH, ["--default-period", "28d"], ["13.44", "5.6", "2.8", "0.9333333333"]),
        (SLOTH, ["--windows"], ["14.4", "6", "3", "1"]),
        (SLOTH, ["--windows", "--default-period", "7d"], ["13.44", "3.5", "1.4", "0.98"]),
        (slo(objective=99), ["--windows"], ["14.4", "6", "3"]),
        (slo(objective=99), ["--windows", "--default-period", "7d"], ["13.44", "3.5", "1.4", "0.98"]),
        (
            slo(objective=99, more="    windows: google\n"),
            ["--windows", "--default-period", "7d"],
            ["14.4", "6", "3", "1"],
        ),
    ],
)
def test_a_table_replaces_the_default_for_its_period(
    text: str, options: list[str], rates: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """`windows:` in a spec overrides it, and other periods keep their default."""
    (tmp_path / "spec.yaml").write_text(text)
    (tmp_path / "week.yaml").write_text(WEEK)
    filled = [
        part for each in options for part in ([each, str(tmp_path / "week.yaml")] if each == "--windows" else [each])
    ]
    assert run(["slo", "compile", str(tmp_path / "spec.yaml"), "--backend", "prometheus", *filled]) == 0
    said = capsys.readouterr().out
    for rate in rates:
        assert f"> ({rate} * 0.01)" in said
    assert said.count("alert: ") == len(rates)


def test_invalid_tables_are_reported(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """All errors are reported together, with the findings of the specs."""
    (tmp_path / "spec.yaml").write_text(SLOTH)
    folder = tmp_path / "windows"
    folder.mkdir()
    for name, text in (
        ("a", WEEK),
        ("b", WEEK),
        ("c", WEEK.replace("quick: {error", "quack: {error", 1)),
        ("d", SLOTH),
        ("e", "a: [\n"),
    ):
        (folder / f"{name}.yaml").write_text(text)
    assert run(["slo", "validate", str(tmp_path / "spec.yaml"), "--windows", str(folder)]) == 1
    said = capsys.readouterr().err
    for words in (
        "duplicate alert windows for a period of 7d",
        "unknown field `quack`",
        "not a table of alert windows",
        "invalid YAML",
    ):
        assert words in said
    for name in "bcde":
        assert f"{folder}/{name}.yaml:" in said
    assert run(["slo", "validate", str(tmp_path / "spec.yaml"), "--windows", str(tmp_path / "nowhere")]) == 2
    assert run(["slo", "validate", str(tmp_path / "spec.yaml"), "--default-period", "month"]) == 2
