"""The examples on the pages of the codes, and those of the guide, are right."""

import re
from datetime import date
from pathlib import Path

import pytest

from sightline_compliance.project_loader import load_configuration
from sightline_signing.key_files import generate
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good

PAGES = Path(__file__).parents[3] / "docs/compliance"
GUIDE = (PAGES / "README.md").read_text(encoding="utf-8")
PLUG_INS = (PAGES / "plug-ins.md").read_text(encoding="utf-8")


@pytest.fixture
def load(small):
    generate(small.root / "compliance.key")
    (small.root / "policy.md").write_text("The policy.")
    (small.root / "on_call.py").write_text(re.search(r"(?s)```python\n(.*?)```", PLUG_INS)[1])

    def load(name, text):
        Path(name).write_text(text)
        return load_configuration(Path(name), for_run=True, today=date(2026, 6, 15))

    return load


@pytest.mark.parametrize("name", examples("CMP"))
def test_the_bad_example_gives_the_output_on_the_page(name, load):
    """There is one finding, and unless that is a warning, no configuration."""
    code, reading = name.partition(".")[0], load(name, (EXAMPLES / name).read_text())
    assert_finding(code, reading.findings, reading.sources)
    assert (reading.configuration is None) == (code not in {"CMP006", "CMP007", "CMP008"})


@pytest.mark.parametrize("name", examples("CMP"))
def test_the_good_example_has_no_findings(name, load):
    """It is a whole file."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert load(name, text).findings == []


def test_the_project_of_the_guide_runs(small, load):
    """Its plug-in proves its control, and its declaration counts."""
    check = "\nfuzz = check('fuzz-tests', 'Fuzzing', controls={'iso27001:A.5.14': 'A part.'})(print)\n"
    (small.root / "on_call.py").write_text((small.root / "on_call.py").read_text() + check)
    assert load("compliance.yaml", re.search(r"(?s)```yaml\n(version: .*?)```", GUIDE)[1]).findings == []
    (small.root / "on-call.json").write_text('{"payments": ["user-17"]}')
    controls = small.run()["controls"]
    assert [controls[f"iso27001:{name}"]["status"] for name in ("A.5.24", "A.5.1")] == ["proven", "declared"]
