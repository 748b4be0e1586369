"""`diff` and `plan` know both versions, and report the steps that EKS refuses."""

import json

import pytest

from sightline_core.cli import run
from sightline_eks.operations.changes import deployed_stack
from sightline_eks.operations.changes.version_steps import check_version_steps
from tests.eks.fleets import RENDERED, SPECS, environment


def build_template(cluster, nodes=None, name="system"):
    group = {"Type": "AWS::EKS::Nodegroup", "Properties": {"Version": nodes or cluster, "NodegroupName": name}}
    control_plane = {"Type": "AWS::EKS::Cluster", "Properties": {"Version": cluster}}
    return {"Resources": {"Cluster": control_plane, "SystemNodeGroup": group}}


def check(before, after):
    templates = (build_template(*side.split()) if side else {} for side in (before, after))
    return [
        f"{finding.severity}: {finding.message}" for finding in check_version_steps(environment("prod"), *templates)
    ]


@pytest.mark.parametrize(
    ("before", "after", "start"),
    [
        ("1.34", "1.36", "error: 1.34 to 1.36 skips"),
        ("1.35 1.34", "1.36", "error: 1.35 to 1.36 is an upgrade while SystemNodeGroup has 1.34"),
        ("1.36", "1.34", "error: 1.36 to 1.34 is a downgrade by more"),
        ("1.36", "1.35", "error: 1.36 to 1.35 is a downgrade while SystemNodeGroup has 1.36"),
        ("1.36 1.35", "1.35", "warning: 1.36 to 1.35 is a downgrade, which EKS accepts only within 7 days"),
        ("1.36", "1.36 1.35", "warning: EKS may refuse to downgrade `system`"),
        ("1.35 1.34", "1.35 1.36", "warning: EKS may refuse to upgrade `system`"),
        ("", "1.36 1.35", "warning: EKS may refuse to create `system`"),
        ("1.36 1.35", "1.36 1.35 replaced", "warning: EKS may refuse to create `system`"),
    ],
)
def test_a_step_that_eks_refuses(before, after, start):
    (finding,) = check(before, after)
    assert finding.startswith(start)


@pytest.mark.parametrize(
    ("before", "after"), [("", "1.36"), ("1.35", "1.36"), ("1.35", "1.36 1.35"), ("1.36 1.35", "1.36"), ("x", "1.36")]
)
def test_an_ordinary_step(before, after):
    assert check(before, after) == []


@pytest.mark.costly
@pytest.mark.slow
def test_both_commands_report_it_at_the_field(tmp_path, monkeypatch, capsys):
    old = (RENDERED / "prod/aws/template.json").read_text().replace('"1.36"', '"1.34"')
    (tmp_path / "prod/aws").mkdir(parents=True)
    (tmp_path / "prod/aws/template.json").write_text(old)
    stack = deployed_stack.Stack("CREATE_COMPLETE", json.loads(old))
    monkeypatch.setattr(deployed_stack, "read_stack", lambda *_: stack)

    assert run(["eks", "diff", str(SPECS), "--env", "prod", "--rendered", str(tmp_path)]) == 1
    printed = capsys.readouterr().err
    assert "error[EKS068]: 1.34 to 1.36 skips" in printed
    assert 'version: "1.36"' in printed

    assert run(["eks", "plan", str(SPECS), "--env", "prod", "--json"]) == 1
    printed = capsys.readouterr().out
    assert json.loads(printed)["diagnostics"][-1]["code"] == "EKS068"
    assert "cloudformation deploy" not in printed
