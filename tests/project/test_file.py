"""How the project file is found and read, and the help."""

import json
import re
from pathlib import Path

import jsonschema
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.commands import COMMANDS, SECTIONS
from sightline_core.project.reader import read_project
from tests.project.files import (
    HEAD,
    SLO,
    TWO_ENVIRONMENTS,
    write,
    write_monitor,
    write_parts,
    write_project,
)
from tests.support import fast_yaml as yaml

ROOT = Path(__file__).parents[2]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("slo: slos", "did you mean `slos`"),
        ("slos: slo", "did you mean `slos`"),
        ("slos: team\\slos", "with / between folders"),
        ("slos: {path: slos, project: a b}", "invalid name `a b`"),
        ("slos: {path: slos, environments: [prod]}", "unknown environment `prod`"),
        ("environments: {a b: {}}", "invalid name of an environment"),
        ("environments: {a: {project: x}, b: {project: x}}\nslos: slos", "both use the project name `x`"),
        (TWO_ENVIRONMENTS + "slos: slos\ngates: {env: prod}", "would gate deployments"),
        ("slos: slos\ngates: {env: prod, watch: 3h}", "2h at most"),
        ("gates: {env: prod}", "gates need SLOs"),
        ("journeys: slos", "undefined variable `env`"),
        ("dashboards: slos/billing.yaml", "is not a folder"),
    ],
)
def test_a_mistake_is_named_at_its_place(cli, text, message):
    write_parts()
    write_project(text)
    output = cli("check", 1).text
    assert message in " ".join(output.split())
    assert "--> sightline.yaml:" in output


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_from_windows_is_found_from_a_subfolder(cli, monkeypatch, encoding):
    write_monitor()
    Path("sightline.yaml").write_text(HEAD + "monitors: monitors\n", encoding=encoding, newline="\r\n")
    monkeypatch.chdir("monitors")
    assert cli("check --json").data[0]["counts"] == {"monitor": 1, "test": 0}


def test_a_no_break_space_in_the_first_line_is_named(cli):
    write("sightline.yaml", HEAD.replace(" ", "\N{NO-BREAK SPACE}", 1))
    assert "no-break space" in cli("check", 1).text


def test_the_search_ends_at_the_repository(cli):
    write("../sightline.yaml", HEAD)
    assert "sightline init" in cli("check", 2).text


def test_a_spec_of_the_same_name_is_no_project_and_a_project_no_spec(cli):
    write("sightline.yaml", SLO)
    assert "1 SLO" in cli("slo validate .").text
    Path("sightline.yaml").rename("billing.yaml")
    write_project("slos: .")
    assert "1 SLO in 1 file" in cli("slo validate .").text


@pytest.mark.slow
def test_nothing_defaults_to_the_shop(cli):
    write_parts()
    write_project()
    assert cli("dashboards list --json").data == ["overview"]
    write_project("")
    assert "has no dashboards" in cli("dashboards list", 2).text
    assert "has no journeys" in cli("journeys list", 2).text
    assert "--locustfile" in cli("load run", 2).text


def test_the_examples_of_the_manual_match_the_reader_and_the_schema(cli):
    validator = jsonschema.Draft202012Validator(json.loads(cli("schema").out))
    pages = ("start/reference.md", "datadog/terraform.md")
    texts = re.findall(r"```yaml\n(.*?)```", "".join((ROOT / "docs" / page).read_text() for page in pages), re.DOTALL)
    assert len(texts) == 3
    for text in (*texts, (ROOT / ".sightline.yaml").read_text()):
        assert read_project(text, Path("sightline.yaml"))[1] == []
        validator.validate(yaml.safe_load(text))
    assert not validator.is_valid(yaml.safe_load(HEAD + "slo: slos"))


OWNER = st.fixed_dictionaries({}, optional={"project": st.sampled_from(["a", "billing-b", "billing-${env}"])})


@pytest.mark.slow
@given(st.dictionaries(st.sampled_from("abc"), OWNER, min_size=2), st.lists(OWNER, min_size=1, max_size=2))
def test_no_valid_project_shares_a_name_between_environments(environments, parts):
    text = yaml.safe_dump({"environments": environments, "slos": [{"path": "slos", **part} for part in parts]})
    project, findings = read_project(HEAD + text, Path("sightline.yaml"))
    assert (project is None) == bool(findings)
    names = [name for env in project.environments for name in env.owners] if project else []
    assert len(names) == len(set(names))


def test_the_help_has_every_command_in_one_group_and_no_sidecar(cli):
    assert sorted(name for names in SECTIONS.values() for name in names) == sorted(COMMANDS)
    assert re.search(r"Start:\n  demo .*\n  audit .*\n  init .*Areas:.*Platform:", cli("--help").out, re.DOTALL)
    for group, name in (("vault", "kms-probe"), ("secops", "bench")):
        assert name not in cli(f"{group} --help").out
        assert "Usage" in cli(f"{group} {name} --help").out
