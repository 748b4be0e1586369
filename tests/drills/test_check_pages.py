"""The examples of the codes of drills are right."""

import re
import shutil
import sys
from pathlib import Path

import pytest

from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def script(team, name, request):
    """Write `./fault on|off`."""
    if name == "DRL006.yaml":
        team.add("billing failures", "errors", "@pagerduty-billing")
    if name == "DRL007.yaml":
        request.getfixturevalue("slow_shop")
    sent = team.failure["request"]
    Path("fault").write_text(
        f"#!{sys.executable}\nimport json, urllib.request as r\n"
        f"r.urlopen(r.Request({sent['url']!r}, json.dumps({sent['json']!r}).encode()))\n"
    )
    Path("fault").chmod(0o755)


@pytest.mark.costly
@pytest.mark.parametrize("name", examples("DRL"))
def test_the_bad_example_gives_the_finding(cli, name):
    shutil.copy(EXAMPLES / name, "drills.yaml")
    (finding,) = re.findall(r"^\w+\[.*?= see: .*?$", cli("drill run --yes", None).text, re.DOTALL | re.MULTILINE)
    assert f"[{Path(name).stem}]" in finding
    hold_answer(Path(name).stem, re.sub(r"after \d+s", "after 1s", finding))


@pytest.mark.costly
@pytest.mark.parametrize("name", examples("DRL"))
def test_the_good_example_gives_none(cli, name):
    ((_, _, text),) = good(Path(name).stem)
    Path("drills.yaml").write_text(text)
    assert cli("drill run --yes --json").codes == []
