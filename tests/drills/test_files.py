"""Files of drills and their actions."""

import json
import os
import re
import shlex
import shutil
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.errors import SightlineError
from sightline_demo.interrupt import Interrupt
from sightline_drills.actions import ActionRunner
from sightline_drills.monitors import select_monitors
from sightline_drills.shop.options import SHOP_DRILLS
from sightline_drills.spec import VERSION, Action, Request, read_drills

ROOT = Path(__file__).resolve().parents[2]
ACTION = {"command": "true"}
DRILL = {"name": "a", "service": "b", "start": ACTION, "stop": ACTION, "fires": [{"id": 1, "within": "1m30s"}]}


def read(*changes):
    drills = [{key: value for key, value in (DRILL | change).items() if value is not None} for change in changes]
    return read_drills(json.dumps({"version": VERSION, "drills": drills}), "drills.yaml")


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"stop": None}, "missing field `stop`"),
        ({"start": None}, "missing field `start`"),
        ({"service": None}, "missing field `service`"),
        ({"fires": [{"id": 1}]}, "missing field `within`"),
        ({"fires": [{"id": 1, "within": "25h"}]}, "invalid duration"),
        ({"fires": [{"within": "1m"}]}, "`id`"),
        ({"fires": None, "quiet": [{"id": 1}]}, "missing field `for`"),
        ({"max_pages": -1}, "-1"),
        ({"cause": {"within": "1m"}}, "missing field `service`"),
        ({"name": "../a"}, "../a"),
        ({"name": "first"}, "duplicate drill"),
        ({"stop": {"command": "rm 'a"}}, "no closing quotation"),
        ({"stop": {"command": " "}}, "empty command"),
        *[
            ({"stop": {"command": text}}, "not run by a shell")
            for text in ("a && b", "a; b", "a >b", "a\nb", "a $(b)", "a --to=$B", 'a "$B"', "rm *.flag", "rm ~/a")
        ],
    ],
)
def test_mistakes_are_findings(change, message):
    spec, findings = read({"name": "first"}, change)
    assert spec is None
    assert message in findings[0].message


@given(st.lists(st.text("ab '\"\\#;&$*=", max_size=5), max_size=4))
def test_quoted_words_are_kept(words):
    spec, _ = read({"start": {"command": shlex.join(["echo", *words])}})
    assert spec.value.drills[0].start.command == ("echo", *words)


def test_a_variable_stays_one_argument(tmp_path):
    ActionRunner(tmp_path, {"name": "a b; $(c)"}, os.environ).run(Action(("touch", "${name}")), Interrupt())
    assert [path.name for path in tmp_path.iterdir()] == ["a b; $(c)"]


def test_values_of_the_environment_are_not_printed(tmp_path):
    actions = ActionRunner(tmp_path, {"file": "${TOKEN}"}, {**os.environ, "TOKEN": "hunter2"})
    with pytest.raises(SightlineError) as raised:
        actions.run(Action(("cat", "${file}")), Interrupt())
    assert "${TOKEN}" in raised.value.why
    assert "hunter2" not in raised.value.frame()


def test_a_command_that_does_not_exit_is_ended(tmp_path):
    with pytest.raises(SightlineError) as raised:
        ActionRunner(tmp_path, {}, os.environ).run(Action(("sleep", "600"), timeout=0), Interrupt())
    assert "no exit" in raised.value.why


@pytest.mark.parametrize(
    ("request_", "message"),
    [
        (Request("localhost/a"), "invalid URL"),
        (Request("http://localhost/${EMPTY}"), "undefined variable"),
        (Request("http://localhost", headers={"a": "${LINES}"}), "invalid header"),
    ],
)
def test_requests_are_checked_before_they_are_needed(request_, message):
    with pytest.raises(SightlineError, match=message):
        ActionRunner(ROOT, {}, {"EMPTY": "", "LINES": "a\nb: c"}).check(Action(request=request_))


def test_the_shop_is_the_default_only_without_a_file(cli):
    assert len(cli("drill list --json").data["drills"]) > 12
    assert "did you mean `redis-down`?" in cli("drill run redis-dwon", 2).text
    assert "use --yes" in cli("drill run", 2).text
    Path("drills.yaml").write_text(
        re.search(r"```yaml\n(.*?)```", (ROOT / "docs/incidents/drills.md").read_text(), re.DOTALL)[1]
    )
    assert [drill["service"] for drill in cli("drill list --json").data["drills"]] == ["billing"] * 2
    assert "--save needs --shop" in cli("drill run --save a", 2).text


def test_the_shop_has_the_monitors_of_its_drills_a_runbook_for_each_and_a_measured_row(cli):
    documents = json.loads(cli(f"slo compile {ROOT}/slo/specs/shop").out)["data"]
    monitors = [{"id": number, **found["body"]} for number, found in enumerate(documents) if found["kind"] == "monitor"]
    for monitor in (monitor for monitor in monitors if "notifies nobody" not in monitor["message"]):
        assert (ROOT / re.search(r"docs/runbooks/shop/\S+\.md", monitor["message"])[0]).is_file()
    file = read_drills(SHOP_DRILLS.read_text(), "shop")[0].value
    for drill in file.drills:
        assert select_monitors(drill, monitors, file.monitor_tags)
        assert f"| `{drill.name}` |" in (ROOT / "docs/development/incidents.md").read_text().split("\n## Drills\n")[1]


def test_a_project_never_defaults_to_the_shop(cli, monkeypatch):
    cli("init --service billing")
    monkeypatch.chdir("slos")
    assert "has no drills.yaml" in cli("drill run --yes", 2).text
    Path("../drills.yaml").write_text(json.dumps({"version": VERSION, "drills": [DRILL]}))
    assert [drill["name"] for drill in cli("drill list --json").data["drills"]] == ["a"]
    monkeypatch.chdir(ROOT)
    assert "dead-storefront" in cli("drill list").out


def test_a_checkout_other_than_the_installed_one_defaults_to_the_shop(cli):
    cli("init --service shop")
    shutil.copytree(ROOT / "platform/drills/src", "platform/drills/src")
    assert "dead-storefront" in cli("drill list").out
