"""The digests in `environment.json` reveal every edit of a rendered folder, and disturb no other command."""

import hashlib
import json
import shutil

import pytest

from sightline_core.cli import run
from sightline_eks.bootstrap.preconditions import find_obstacles
from sightline_eks.operations.changes.file_diff import compare_files
from sightline_eks.render.digests import add_digests, hash_file, strip_digests
from tests.eks.checks.mutations import Change
from tests.eks.fleets import RENDERED, copy_specs, environment

pytestmark = pytest.mark.usefixtures("no_tools")

SUMMARY, TEMPLATE = "prod/environment.json", "prod/aws/template.json"
BREAKING_CHANGES = {
    "nodes before routes and CNI": {"in": "SystemNodeGroup", "delete": ["DependsOn"]},
    "no iam:PassRole": {
        "in": "KarpenterRolePolicy",
        "delete": ["Properties PolicyDocument Statement Sid=PassNodeRole"],
    },
    "no subnet tag": {"in": "NodesSubnetA", "delete": ["Properties Tags Key=karpenter.sh/discovery"]},
    "another VPC": {"file": "prod/kubernetes/aws-load-balancer-controller/values.yaml", "set": {"vpcTags Name": "x"}},
    "another region for backups": {
        "file": "prod/kubernetes/velero/values.yaml",
        "set": {"configuration backupStorageLocation 0 config region": "us-west-2"},
    },
    "a kind that the project forbids": {
        "file": "prod/kubernetes/projects/manifests/projects.yaml",
        "delete": ["spec clusterResourceWhitelist kind=NodePool"],
    },
}


@pytest.fixture
def rendered(tmp_path):
    return shutil.copytree(RENDERED, copy_specs(tmp_path / "eks") / "rendered")


@pytest.fixture
def check(capsys):
    """Return the sorted codes and messages, without those for the samples' unlocked images."""

    def run_check(folder, env="prod"):
        run(["eks", "check", str(folder), "--env", env, "--json"])
        findings = json.loads(capsys.readouterr().out)["diagnostics"]
        return sorted((finding["code"], finding["message"]) for finding in findings if finding["code"] != "EKS210")

    return run_check


def edited(path):
    return "EKS208", f"{path} was changed after `prod` was rendered"


def edit_json(file, edit):
    value = json.loads(file.read_text())
    edit(value)
    file.write_text(json.dumps(value, indent=2) + "\n")


def test_digests_are_sha256_and_can_be_stripped():
    files = {SUMMARY: '{\n  "name": "prod"\n}\n', TEMPLATE: "é\n"}
    summary = add_digests(files, SUMMARY)[SUMMARY]
    assert json.loads(summary)["digests"][TEMPLATE] == "sha256:" + hashlib.sha256("é\n".encode()).hexdigest()
    assert strip_digests(summary) == files[SUMMARY]


def test_a_diff_leaves_the_digests_out():
    before, after = (add_digests({SUMMARY: '{\n  "a": 1\n}\n', "prod/x.md": text}, SUMMARY) for text in "ab")
    assert [change.key for change in compare_files(before, after).changes] == ["prod/x.md"]


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("name", BREAKING_CHANGES)
def test_a_change_that_no_rule_covers_is_found(check, rendered, name):
    change = Change(BREAKING_CHANGES[name])
    (rendered / change.file).write_text(change.files.texts[change.file])
    assert check(rendered) == [edited(change.file)]


@pytest.mark.slow
def test_an_edit_of_any_file_is_found(check, rendered):
    """Also in a shared base, and if the environment's folder was renamed."""
    files = [file for name in ("bases", "prod") for file in (rendered / name).rglob("*") if file.is_file()]
    for file in files:
        file.write_text(file.read_text() + "\n")
    renamed = (rendered / "prod").rename(rendered / "copy")
    assert check(renamed) == sorted(edited(file.relative_to(rendered)) for file in files)


@pytest.mark.slow
def test_an_edit_fails_the_check(rendered):
    (rendered / "nonprod/secrets.md").write_text("")
    assert run(["eks", "check", str(rendered / "nonprod")]) == 1


@pytest.mark.slow
def test_removed_and_added_replica_templates_are_found(check, rendered):
    """Only the digests list them."""
    files = {path: (rendered / path).read_text() for path in json.loads((rendered / SUMMARY).read_text())["digests"]}
    (rendered / SUMMARY).write_text(add_digests(files | {"prod/aws/replicas/Old.json": "{}"}, SUMMARY)[SUMMARY])
    (rendered / "prod/aws/replicas").mkdir()
    (rendered / "prod/aws/replicas/New.json").write_text("{}")
    assert check(rendered) == [
        ("EKS200", f"{rendered}/prod/aws/replicas/Old.json is missing"),
        ("EKS201", "no component of `prod` has the file New.json"),
    ]


@pytest.mark.costly_except("a field")
@pytest.mark.slow
@pytest.mark.parametrize(
    "edit",
    [
        pytest.param(lambda summary: summary.update(cpu_limit=9000), id="a field"),
        pytest.param(lambda summary: summary["digests"].pop(TEMPLATE), id="one digest"),
        pytest.param(lambda summary: summary["digests"].pop(SUMMARY), id="its own digest"),
        pytest.param(lambda summary: summary["digests"].clear(), id="all digests"),
    ],
)
def test_an_edit_of_the_summary_is_found(check, rendered, edit):
    edit_json(rendered / SUMMARY, edit)
    assert check(rendered) == [edited(SUMMARY)]


@pytest.mark.slow
@pytest.mark.parametrize("digests", [[], "x", {TEMPLATE: 7}, {TEMPLATE: "sha256:"}])
def test_invalid_digests_are_an_error(check, rendered, digests):
    edit_json(rendered / SUMMARY, lambda summary: summary.update(digests=digests))
    assert {code for code, _ in check(rendered)} == {"EKS200"}


@pytest.mark.slow
def test_a_path_outside_the_folder_is_not_read(check, rendered):
    outside = rendered.parent / "prod.yaml"
    digests = dict.fromkeys(("../prod.yaml", "prod/../../prod.yaml", str(outside)), hash_file(outside.read_text()))
    edit_json(rendered / SUMMARY, lambda summary: summary["digests"].update(digests))
    assert [code for code, _ in check(rendered)] == ["EKS200", "EKS200", "EKS200", "EKS208"]


@pytest.mark.slow
def test_a_folder_without_digests_is_checked_by_the_rules(check, rendered):
    """It is not out of date, and the output says what was not checked."""
    edit_json(rendered / SUMMARY, lambda summary: summary.pop("digests"))
    edit_json(rendered / TEMPLATE, lambda stack: stack["Resources"]["Cluster"]["Properties"].pop("DeletionProtection"))
    assert check(rendered.parent) == [
        ("EKS151", "`DeletionProtection` of Cluster is missing"),
        ("EKS209", "edits by hand were not checked in `prod`: its environment.json has no digests"),
    ]


@pytest.mark.slow
def test_crlf_and_finder_files_are_not_edits(check, rendered):
    for file in rendered.rglob("*"):
        if file.is_file():
            file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    for folder in ("hub", "hub/kubernetes"):
        (rendered / folder / ".DS_Store").write_bytes(b"\0\0\0\1Bud1\xff")
    assert check(rendered.parent, "hub") == []


@pytest.mark.slow
def test_bootstrap_compares_the_summary_without_its_digests(rendered):
    def list_outdated():
        obstacles = find_obstacles(environment("prod"), rendered.parent, rendered)
        return [obstacle.why for obstacle in obstacles if "not up to date" in obstacle.message]

    assert list_outdated() == []
    edit_json(rendered / SUMMARY, lambda summary: summary.update(cpu_limit=9000))
    assert list_outdated() == [SUMMARY]
