"""A spec, or any chart's manifests, gets its findings and its score."""

import copy
import json
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from sightline_core.exit_codes import ExitCode
from sightline_vault.commands.lint import command
from sightline_vault.lint import LintResult, lint
from sightline_vault.lint.checklist import POINTS, State
from sightline_vault.lint.runner import RULES
from tests.support import fast_yaml as yaml
from tests.support.check_pages import EXAMPLES
from tests.vault.lint.rendered_cluster import TODAY

HUB = Path(__file__).resolve().parents[3] / "platform/vault/clusters/hub.yaml"
UPSTREAM = Path(__file__).parent / "upstream.yaml"


def run_lint(text: str, name: str = "given.yaml") -> LintResult:
    return lint({name: text}, TODAY)


def test_a_spec_is_checked_through_its_rendered_files() -> None:
    """Configuration, network and what is asked of AWS are right; what only manifests show is not claimed."""
    found = run_lint(HUB.read_text())
    assert found.findings == []
    passed = [result.point.number for result in found.score.results if result.state is State.PASSED]
    assert passed == [1, 2, 4, 6, 12, 13, 17, 18]
    assert found.score.count(State.FAILED) == 0


def test_the_smallest_spec_of_the_guide_has_no_findings() -> None:
    """It has all required fields."""
    guide = (HUB.parents[3] / "docs/vault/README.md").read_text()
    found = run_lint(guide.split("```yaml\n")[1].split("```")[0].replace("sha256:…", f"sha256:{'0' * 64}"))
    assert found.findings == []
    assert found.estate.models


def test_the_upstream_defaults_fail_the_expected_points() -> None:
    """The defaults of HashiCorp's chart fail 15 of 20 points."""
    found = run_lint(UPSTREAM.read_text())
    failed = [result.point.number for result in found.score.results if result.state is State.FAILED]
    assert failed == [1, 2, 3, 5, 6, 9, 10, 11, 12, 13, 14, 15, 17, 19, 20]
    passed = [result.point.number for result in found.score.results if result.state is State.PASSED]
    assert passed == [4, 7, 8, 16]


def test_a_finding_in_a_configuration_stands_at_its_own_line() -> None:
    """The place is that of the HCL inside of the block scalar, with its columns."""
    (found,) = [finding for finding in run_lint(UPSTREAM.read_text()).findings if finding.code == "VLT101"]
    assert found.span is not None
    assert UPSTREAM.read_text().splitlines()[found.span.line - 1][found.span.column - 1 :] == "tls_disable = 1"


def test_a_configuration_as_json_in_one_line_is_read_too() -> None:
    """JSON is what HCL may be written as; its place is then the whole value."""
    config = {"listener": {"tcp": {"tls_disable": "true"}}, "storage": {"raft": {"path": "/vault/data"}}}
    data = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c", "namespace": "v"}}
    found = run_lint(json.dumps(data | {"data": {"c.json": json.dumps(config)}}))
    assert "VLT101" in {finding.code for finding in found.findings}


def test_a_configuration_in_a_variable_is_read_too() -> None:
    """`VAULT_LOCAL_CONFIG` is how the images take one without a file."""
    objects = list(yaml.safe_load_all((EXAMPLES / "VLT111.yaml").read_text()))
    local = {"name": "VAULT_LOCAL_CONFIG", "value": 'storage "raft" { path = "/vault/data" }'}
    objects[0]["spec"]["template"]["spec"]["containers"][0]["env"].append(local)
    assert {"VLT107", "VLT112", "VLT115"} <= {
        finding.code for finding in run_lint(yaml.safe_dump_all(objects)).findings
    }


def test_parts_of_a_configuration_count_together() -> None:
    """Two files of which one has the seal are one server's, and the seal is not missed."""
    manifest = yaml.safe_load((EXAMPLES / "VLT115.yaml").read_text())
    manifest["data"]["seal.hcl"] = 'seal "awskms" { kms_key_id = "alias/x" }\nlistener "unix" {}\n'
    assert run_lint(yaml.safe_dump(manifest)).findings == []


def test_an_agent_s_configuration_and_other_images_are_left_alone() -> None:
    """The injector, an agent with a listener, and a pod that asks a server something are no servers."""
    agent = 'listener "tcp" {\n  tls_disable = true\n}\nauto_auth {}\n'
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "agent", "namespace": "shop"}}
    pods = [
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": f"p{index}", "namespace": "shop"},
            "spec": {"containers": [{"name": "c", "image": image, "command": command}]},
        }
        for index, (image, command) in enumerate(
            [("hashicorp/vault-k8s:1.7", ["vault-k8s"]), ("hashicorp/vault:2.0", ["vault", "status"])]
        )
    ]
    found = run_lint(
        json.dumps({"apiVersion": "v1", "kind": "List", "items": [config | {"data": {"a.hcl": agent}}, *pods]})
    )
    assert found.estate.servers == ()
    assert found.estate.configurations == ()
    assert not [finding for finding in found.findings if finding.code.startswith("VLT")]


def test_openbao_has_its_own_requirements() -> None:
    """It has no mlock, and takes its audit devices from the configuration, so that none is one too few."""
    text = (EXAMPLES / "VLT104.yaml").read_text().replace("docker.io/hashicorp/vault@", "quay.io/openbao/openbao@")
    found = run_lint(text.replace("    disable_mlock = true\n", "").replace("[vault, server", "[bao, server"))
    assert {finding.code for finding in found.findings} == {"VLT104", "VLT114"}


def test_a_finding_about_an_object_is_suppressed_on_it() -> None:
    """As in `sightline kube check`: a suppression has a reason, and an unused one is reported."""
    text = (EXAMPLES / "VLT127.yaml").read_text()
    one = "metadata: {name: vault, namespace: vault"
    assert (
        run_lint(text.replace(one, one + ', annotations: {sightline/suppress-VLT127: "a test bed"}', 1)).findings == []
    )
    unused = text.replace(one, one + ', annotations: {sightline/suppress-VLT139: "a test bed"}', 1)
    assert [finding.code for finding in run_lint(unused).findings] == ["KUBE005", "VLT127"]


def test_each_rule_has_a_point_and_each_point_a_rule() -> None:
    """None of the twenty points can pass without a check."""
    assert [each.number for each in POINTS] == list(range(1, 21))
    assert all(point.rules or point.others for point in POINTS)
    assert sorted(code for point in POINTS for code in point.rules) == [each.code for each in RULES]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ((EXAMPLES / "KUBE018.yaml").read_text(), ExitCode.NOTHING),
        ((EXAMPLES / "VLT101.yaml").read_text(), ExitCode.FAILED),
        ((EXAMPLES / "VLT111.yaml").read_text(), ExitCode.OK),
        (HUB.read_text(), ExitCode.OK),
    ],
    ids=["nothing of Vault", "errors", "a warning", "the hub"],
)
def test_exit_codes_of_the_command(text: str, expected: int) -> None:
    """For success, findings and no cluster. The score is on stdout, one line for each point."""
    done = CliRunner().invoke(command, ["--format", "text", "-"], input=text, standalone_mode=False)
    assert done.return_value == expected
    assert len(done.stdout.splitlines()) == (0 if expected == ExitCode.NOTHING else 20)


def test_a_spec_with_errors_is_not_checked() -> None:
    """The summary says so, instead of that there is no cluster."""
    text = HUB.read_text().replace("nodes: 5", "nodes: 4")
    done = CliRunner().invoke(command, ["--format", "text", "-"], input=text, standalone_mode=False)
    assert done.return_value == ExitCode.FAILED
    assert "not checked: the spec has errors" in done.stderr


def test_files_without_kubernetes_objects_are_skipped(tmp_path: Path) -> None:
    """A folder may have Helm values and Datadog documents. A file alone is still checked."""
    (tmp_path / "hub.yaml").write_text(HUB.read_text())
    values = tmp_path / "values.yaml"
    values.write_text("name: vault\naudit: [{name: file, kind: file}]\n")
    done = CliRunner().invoke(command, ["--format", "text", str(tmp_path)], standalone_mode=False)
    assert done.return_value == ExitCode.OK
    assert "files without Kubernetes objects: 1 skipped" in done.stderr
    done = CliRunner().invoke(command, ["--format", "text", str(values)], standalone_mode=False)
    assert done.return_value == ExitCode.FAILED


def test_strict_fails_on_warnings_and_json_has_the_score() -> None:
    """The envelope's data are the points with their states and codes."""
    text = (EXAMPLES / "VLT111.yaml").read_text()
    done = CliRunner().invoke(command, ["--strict", "--json", "-"], input=text, standalone_mode=False)
    assert done.return_value == ExitCode.FAILED
    data = json.loads(done.stdout)["data"]
    assert (data["failed"], len(data["points"])) == (1, 20)
    assert data["points"][2]["codes"] == ["VLT111"]


@pytest.mark.slow
@pytest.mark.parametrize("code", ["VLT104", "VLT109", "VLT118", "VLT121", "VLT136"])
def test_a_value_of_the_wrong_type_does_not_stop_the_lint(code: str) -> None:
    """The rest is still checked: the API server refuses wrong types."""
    chosen = random.Random(code)
    (path,) = EXAMPLES.glob(f"{code}.*")
    documents = list(yaml.safe_load_all(path.read_text()))
    for _ in range(15):
        spoilt = copy.deepcopy(documents)
        where = chosen.choice([each for each in paths(spoilt) if len(each) > 2 and each[1] not in {"kind", "metadata"}])
        parent: Any = spoilt
        for step in where[:-1]:
            parent = parent[step]
        parent[where[-1]] = chosen.choice([None, "x", 1, True, [], {}, [1], [None], [{}], {"a": 1}])
        assert run_lint(yaml.safe_dump_all(spoilt)).score.results, where


def paths(value: Any, path: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    """Yield the way to each value below a value."""
    if path:
        yield path
    inner = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, each in inner:
        yield from paths(each, (*path, key))


def test_a_volume_without_a_proper_name_mounts_nothing() -> None:
    """Its name is a list; the other volumes are still checked."""
    documents = list(yaml.safe_load_all(UPSTREAM.read_text()))
    (pod,) = [document["spec"]["template"]["spec"] for document in documents if document["kind"] == "StatefulSet"]
    before = {each.code for each in run_lint(yaml.safe_dump_all(documents)).findings if each.code.startswith("VLT")}
    pod.setdefault("volumes", []).append({"name": ["config"], "configMap": {"name": "other"}})
    assert {finding.code for finding in run_lint(yaml.safe_dump_all(documents)).findings} >= before


@pytest.mark.slow
@pytest.mark.parametrize("text", ["\n" * 1_000_000, 'storage "raft" {}' + "\n" * 1_000_000], ids=["nothing", "HCL"])
def test_blank_lines_take_linear_time(text: str) -> None:
    """With quadratic backtracking, a million of them would take hours."""
    assert run_lint(text).score.results


@pytest.mark.parametrize("name", ["vault.hcl", "vault.json"])
def test_a_configuration_may_be_a_file_by_itself(name: str) -> None:
    """HCL and JSON as a server on any machine has them, each finding at its own line."""
    texts = {
        "vault.hcl": 'storage "raft" {\n  path = "/vault/data"\n}\n\ndisable_mlock = false\n',
        "vault.json": '{\n  "storage": {"raft": {"path": "/vault/data"}},\n\n\n  "disable_mlock": false\n}\n',
    }
    found = run_lint(texts[name], name)
    assert {finding.code for finding in found.findings} == {"VLT107", "VLT112", "VLT115", "VLT140"}
    (mlock,) = [finding for finding in found.findings if finding.code == "VLT112"]
    assert str(mlock.span) == f"{name}:5:{1 if name == 'vault.hcl' else 3}"
    assert f"File/{name}" in mlock.message


def test_files_of_one_cluster_share_its_key_and_others_do_not() -> None:
    """Each server has a file, and they are told apart by the cluster's name."""
    text = 'cluster_name = "one"\nstorage "raft" {}\nseal "awskms" {\n  kms_key_id = "alias/seal"\n}\n'
    one = lint({"a.hcl": text, "b.hcl": text}, TODAY)
    assert "VLT117" not in {finding.code for finding in one.findings}
    two = lint({"a.hcl": text, "b.hcl": text.replace("one", "two")}, TODAY)
    assert "VLT117" in {finding.code for finding in two.findings}


@pytest.mark.parametrize(
    ("schedule", "codes"),
    [("*/15 ? * * ?", []), ("*/15 * * * 0-6", []), ("0 ? ? * *", ["VLT150"]), ("*/15 * * * 1-5", ["VLT150"])],
)
def test_a_schedule_is_read_as_kubernetes_reads_it(schedule: str, codes: list[str]) -> None:
    spec = yaml.safe_load(HUB.read_text())
    spec["snapshots"]["schedule"] = schedule
    assert [finding.code for finding in run_lint(yaml.safe_dump(spec)).findings] == codes


@pytest.mark.parametrize(
    ("old", "new", "codes"),
    [
        ("", "", set()),
        ('service_registration "kubernetes" {}', "", {"VLT158"}),
        ("vault-active: ", "vault-leader: ", {"KUBE015"}),
    ],
)
def test_services_may_select_by_the_labels_that_servers_set(old, new, codes):
    text = UPSTREAM.read_text().replace("selector: {app: vault}", 'selector: {app: vault, vault-active: "true"}')
    findings = run_lint(text.replace(old, new)).findings
    assert {finding.code for finding in findings} & {"KUBE015", "VLT158"} == codes


def test_a_point_is_unseen_if_manifests_show_only_a_part_of_it():
    """Any sidecar can signal the server, but only some do."""
    objects = list(yaml.safe_load_all((EXAMPLES / "VLT104.yaml").read_text()))
    (pod,) = [body["spec"]["template"]["spec"] for body in objects if body["kind"] == "StatefulSet"]
    sidecar = pod["containers"][0]
    sidecar["args"], pod["shareProcessNamespace"] = ["tail", "-F", "audit.log"], True

    def list_unseen(**files):
        results = lint({"vault.yaml": yaml.safe_dump_all(objects)} | files, TODAY).score.results
        return [result.point.number for result in results if result.state is State.UNSEEN]

    assert list_unseen() == [1, 5, 6, 14, 18, 19]
    sidecar["args"] = ["sh", "-c", "while sleep 3600; do pkill -HUP vault; done"]
    use = {"Effect": "Allow", "Action": "kms:Decrypt", "Resource": "*"}
    role_policy = json.dumps({"Version": "2012-10-17", "Statement": [use]})
    assert list_unseen(policy=role_policy) == [5, 6, 14, 18, 19]
    use["Principal"] = {"AWS": "arn:aws:iam::111111111111:role/vault"}
    assert list_unseen(policy=json.dumps({"Version": "2012-10-17", "Statement": [use]})) == [5, 14, 18, 19]
