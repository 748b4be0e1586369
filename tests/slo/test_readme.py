"""What the manual of SLOs shows works as it is printed."""

import re
import shlex
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_slo.compiler import compile_specs
from sightline_slo.gate import evaluation, policy
from sightline_slo.model import Backend
from sightline_slo.status.model import SloStatus, State

ROOT = Path(__file__).resolve().parents[2]
GUIDE = "docs/slo/README.md"


def section(page: str, title: str) -> str:
    text = (ROOT / page).read_text(encoding="utf-8")
    return (text.split(f"\n## {title}\n")[1] if title else text).split("\n## ")[0]


def test_the_spec_compiles() -> None:
    """The example has no findings, not even a warning."""
    (text,) = re.findall(r"```yaml\n(.*?)```", section(GUIDE, "Specs"), re.DOTALL)
    compiled = compile_specs({GUIDE: text})
    assert compiled.findings == ()
    assert compiled.documents
    # Newcomers copy it, and their services do not send the metrics of `http`, `kpi` and `journey`.
    assert [(slo.kind, set(slo.sli)) for slo in compiled.slos] == [("events", set(Backend))]


@pytest.mark.parametrize(
    ("page", "title"),
    [
        ("start/ci", "Comments and hooks"),
        ("start/reference", "Without a project"),
        ("slo/import", "Take over SLOs from Datadog"),
        ("slo/import", "From Pyrra"),
        ("slo/status", "Status"),
        ("slo/status", "Deploy freezes"),
        ("slo/reference", "Datadog's deployment gates"),
    ],
)
def test_each_command_of_a_section_takes_its_options(page: str, title: str, capsys: pytest.CaptureFixture[str]) -> None:
    """What is shown is what the help of that command lists."""
    lines = [line for line in section(f"docs/{page}.md", title).splitlines() if line.startswith("sightline slo ")]
    assert lines
    for line in lines:
        words = shlex.split(line.partition(">")[0])[1:]
        command = words[:3] if words[1] == "import" else words[:2]
        assert run([*command, "--help"]) == 0
        said = capsys.readouterr().out
        assert [word for word in words[len(command) :] if word.startswith("-") and word not in said] == [], line


def test_the_policy_of_the_page_is_valid() -> None:
    """It is read without a finding, and freezes a spent budget but for the one that is excepted."""
    text = "".join(re.findall(r"```yaml\n(.*?)```", section("docs/slo/status.md", "Deploy freezes"), re.DOTALL))
    made, findings = policy.read(text, "docs/slo/status.md")
    assert findings == []
    assert made is not None
    spent = [SloStatus(key, "payments", "", 1, 99, State.OK, 99, 5) for key in ("billing-availability", "payments-x")]
    words = [each.word for each in evaluation.evaluate_policy(made, spent, made.exemptions[0].until)]
    assert words == ["excepted", "frozen"]
