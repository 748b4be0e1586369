"""`sightline eks check`: which folders it takes, what it says about tools, and what it makes of broken files."""

import json
import shutil
from dataclasses import replace

import pytest

from sightline_core.cli import run
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.checks.runner import check_by_project, check_by_rules
from sightline_eks.render.files import render_kubernetes
from tests.eks.checks.mutations import TODAY, load, read, sample_files
from tests.eks.fleets import RENDERED, copy_specs, fleet_of, write_test_lock

pytestmark = pytest.mark.usefixtures("no_tools")


def check(capsys, *words):
    code = run(["eks", "check", *map(str, words), "--json"])
    answer = json.loads(capsys.readouterr().out)
    return code, answer["data"], answer["diagnostics"]


@pytest.fixture
def specs(tmp_path):
    shutil.copytree(RENDERED, copy_specs(tmp_path / "eks") / "rendered")
    return tmp_path / "eks"


@pytest.mark.slow
def test_missing_tools_are_named_and_fail_only_on_request(capsys):
    """Nonprod has only warnings, which fail with --strict."""
    code, data, findings = check(capsys, RENDERED / "nonprod")
    assert (code, {finding["code"] for finding in findings}) == (0, {"EKS210"})
    assert [tool["name"] for tool in data["tools"] if tool["state"] == "ran"] == ["sightline"]
    assert run(["eks", "check", str(RENDERED), "--env", "nonprod", "--strict", "--format", "text"]) == 1
    lines = capsys.readouterr().err.splitlines()
    assert "checkov: not run: SIGHTLINE_CHECKOV names no program" in lines
    assert lines.count("unresolved: docker.io/hashicorp/vault:2.2.2") == 1
    code, _, findings = check(capsys, RENDERED / "nonprod", "--require-tools")
    assert (code, sum(finding["code"] == "EKS203" for finding in findings)) == (1, 5)


@pytest.mark.slow
def test_a_tool_that_fails_is_an_error(capsys, tmp_path, monkeypatch):
    """Also if it exits with 0 and says nothing."""
    for name in ("cfn-lint", "checkov", "kubeconform"):
        (tmp_path / name).write_text("#!/bin/sh\n")
        (tmp_path / name).chmod(0o755)
        monkeypatch.setenv(f"SIGHTLINE_{name.upper().replace('-', '_')}", str(tmp_path / name))
    code, data, _ = check(capsys, RENDERED / "nonprod")
    assert (code, [tool["state"] for tool in data["tools"]][:3]) == (1, ["failed"] * 3)


@pytest.mark.costly
@pytest.mark.slow
def test_with_locked_images_production_is_clean(capsys, specs):
    """A folder of specs says which files are stale; after rendering nothing fails, and a tag alone does."""
    write_test_lock(specs)
    assert "EKS202" in {each["code"] for each in check(capsys, specs, "--env", "prod")[2]}
    for env in fleet_of(specs).select(["hub", "prod"]):
        for path, text in render_kubernetes(env).items():
            (specs / "rendered" / path).write_text(text)
    code, _, findings = check(capsys, specs, "--env", "prod", "--env", "hub", "--strict")
    # `render_kubernetes` writes no digests of files, and that notice passes --strict.
    assert (code, [finding["code"] for finding in findings]) == (0, ["EKS209", "EKS209"])
    values = specs / "rendered/prod/kubernetes/vault-injector/values.yaml"
    values.write_text(values.read_text().replace("@sha256:", " # ", 1))
    _, finding = check(capsys, specs / "rendered/prod")[2]
    assert finding["message"] == "`injector.image` of the values of vault-injector has no digest"


def test_a_deleted_environment_is_a_finding(capsys, specs):
    """The list of the written files still has it."""
    shutil.rmtree(specs / "rendered/prod")
    code, _, (finding,) = check(capsys, specs / "rendered", "--env", "prod")
    assert (code, finding["code"]) == (1, "EKS200")


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["{empty}"], "no specs and no rendered environment"),
        ([RENDERED, "--env", "prd"], "did you mean `prod`"),
        ([RENDERED / "prod", "--crds", "{empty}"], "no CRD found"),
    ],
)
def test_wrong_arguments_are_errors(capsys, tmp_path, words, said):
    """Nothing that was not checked passes."""
    assert run(["eks", "check", *(str(word).format(empty=tmp_path) for word in words)]) == 2
    assert said in capsys.readouterr().err


@pytest.mark.slow
def test_a_patched_value_has_its_place_in_the_patch():
    """Others have theirs in the base."""
    env, _ = read(sample_files("prod"))
    orders = env.bundle.find("Deployment", "shop", "orders")
    label = orders.at("spec", "template", "metadata", "labels", "tags.datadoghq.com/env")
    assert env.sources[label.file].split("\n")[label.line - 1].strip() == "tags.datadoghq.com/env: prod"
    assert orders.at("spec", "template", "spec", "containers", 0, "resources").file == "bases/shop/orders.yaml"


def scramble(value, junk, depth):
    if depth == 0 or not isinstance(value, dict | list):
        return junk
    if isinstance(value, list):
        return [scramble(each, junk, depth - 1) for each in value]
    kept = {"apiVersion", "kind", "Type", "metadata"}
    return {key: each if key in kept else scramble(each, junk, depth - 1) for key, each in value.items()}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("junk", "depth"), [(None, 2), ([[]], 3), ("x", 4), ({"a": None}, 5), (7, 6), ([{}], 99)], ids=str
)
def test_values_of_any_type_are_findings(junk, depth):
    """No rule raises an exception, whatever stands at some depth of all files."""
    clean = sample_files("hub")
    texts = dict(clean.texts)
    for path in (text for text in texts if "/kubernetes/" in text or text.endswith("template.json")):
        documents = load(path, texts[path])
        texts[path] = "\n---\n".join(json.dumps(scramble(document, junk, depth)) for document in documents)
    env, findings = read_rendered(replace(clean, texts=texts), None, None)
    findings += [*check_by_project(env, TODAY), *check_by_rules(env, TODAY)]
    assert {"EKS104", "EKS240"} <= {finding.code for finding in findings}
