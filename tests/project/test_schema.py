"""`sightline schema`: the fields of each kind, and JSON Schemas that accept the repository's own files."""

import json
import re
from pathlib import Path

import jsonschema
import pytest

from sightline_core.yaml_document import load_all
from sightline_project.schemas import KINDS

ROOT = Path(__file__).parents[2]
EXAMPLES = {
    "project": ".sightline.yaml",
    "slo": "slo/specs/shop/payments.yaml",
    "gate": "tests/released/5abf7925/inputs/gate.yaml",
    "monitor-test": "docs/examples/monitors/checkout.test.yaml",
    "drills": "platform/drills/src/sightline_drills/shop/drills.yaml",
    "probes": "synthetics/journeys/probes.yaml",
    "maintenance": "docs/synthetics/schedule.md",
    "eks": "platform/eks/prod.yaml",
    "eks-hub": "tests/released/d3369c5d/stored/eks-external/hub.yaml",
    "eks-versions": "platform/eks/kyverno-versions.yaml",
    "aws-needs": "tests/vault/rendered/hub/aws/needs.json",
    "vault": "platform/vault/clusters/hub.yaml",
    "flows": "platform/eks/rendered/hub/flows.yaml",
    "signing": "platform/signing/signing.yaml",
    "compliance": "platform/compliance/compliance.yaml",
    "access-review": "docs/compliance/operations.md",
}


def read_example(source):
    """Return a file, or the first YAML block of a page that has a version."""
    text = (ROOT / source).read_text(encoding="utf-8")
    if source.endswith(".md"):
        text = next(block for block in re.findall(r"(?s)```yaml\n(.*?)```", text) if "version: sightline/" in block)
    return load_all(text, source)[0][0].value


@pytest.mark.parametrize("name", KINDS)
def test_each_kind_lists_its_fields(cli, name):
    assert len(re.findall(r"(?m)^\S+  \(.+\)$", cli(f"schema {name}").out)) > 5


@pytest.mark.parametrize("name", [name for name, kind in KINDS.items() if not kind.is_result])
def test_an_editor_accepts_a_real_file_and_refuses_an_unknown_field(cli, name):
    schema = json.loads(cli(f"schema {name} --json-schema").out)
    jsonschema.Draft202012Validator.check_schema(schema)
    editor = jsonschema.Draft202012Validator(schema)
    example = read_example(EXAMPLES[name])
    assert [error.message for error in editor.iter_errors(example)] == []
    assert not editor.is_valid(example | {"unknown": 1})


def test_the_default_schema_is_that_of_the_project(cli):
    assert cli("schema").out == cli("schema project --json-schema").out


def test_a_section(cli):
    fields = re.findall(r"(?m)^(\S+)  \(", cli("schema slo slos.alerting.budget_alert").out)
    assert fields == [f"slos[].alerting.budget_alert{name}" for name in ("", ".used", ".severity", ".disable")]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("eks nodegroup", "did you mean `node_groups`?"),
        ("eks network --json-schema", "only a whole spec"),
        ("canary-json --json-schema", "only a whole spec"),
        ("terraform", "is not one of"),
    ],
)
def test_bad_arguments(cli, arguments, message):
    assert message in cli(f"schema {arguments}", 2).text


def test_the_kinds_that_pages_and_messages_name_exist():
    files = [*ROOT.glob("docs/**/*.md"), *ROOT.glob("*/src/**/*.py"), *ROOT.glob("platform/*/src/**/*.py")]
    text = "".join(file.read_text(encoding="utf-8") for file in files)
    named = set(re.findall(r"sightline schema ([a-z][a-z-]*)(?: ([a-z_.]+))?`", text))
    assert len(named) > 10
    assert [(name, field) for name, field in named if name not in KINDS or not KINDS[name].describe(field)] == []
