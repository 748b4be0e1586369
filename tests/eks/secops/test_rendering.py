"""What the key `secops` adds, whom its policies admit, and what it leaves alone."""

import json
import subprocess
import sys
from functools import cache

import pytest

from sightline_aws.simulation import Request, Verdict, verdict
from sightline_core.cli import run
from sightline_core.plan.changes import Action
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.loader import load
from sightline_eks.operations.changes.template_diff import compare_templates
from sightline_eks.render.files import render_environment
from tests.eks.fleets import (
    ENVIRONMENTS,
    RENDERED,
    copy_external_specs,
    copy_specs,
    environment,
    fleet_of,
    write_test_lock,
)

BUCKET, KEY = "bucket", "SightlineHubAuditKey"
TRAIL, OWN_TRAIL = "cloudtrail.amazonaws.com", "arn:aws:cloudtrail:eu-central-1:111111111111:trail/sightline-hub-audit"
EXISTING = {
    "bucket": "acme-trail",
    "prefix": "o-a1b2c3d4e5/",
    "organization": "o-a1b2c3d4e5",
    "kms_key": "arn:aws:kms:us-east-1:999999999999:key/1234abcd-12ab-34cd-56ef-1234567890ab",
}


@cache
def read_policies():
    """Return the hub's policies by the role, key or bucket that they belong to, with names in place of ARNs."""

    def resolve(value):
        if "Fn::Join" in value:
            return value["Fn::Join"][0].join(map(str, value["Fn::Join"][1]))
        name = value.get("Ref") or value.get("Fn::GetAtt", [""])[0]
        return BUCKET if name.startswith("SightlineHubAudit1") else name or value

    resources = json.loads((RENDERED / "hub/aws/template.json").read_text(), object_hook=resolve)["Resources"]
    policies = {KEY: resources[KEY]["Properties"]["KeyPolicy"]["Statement"]}
    for properties in (resource.get("Properties", {}) for resource in resources.values()):
        if "PolicyDocument" in properties:
            owner = properties.get("Bucket") or properties.get("Roles", [""])[0]
            policies.setdefault(owner, []).extend(properties["PolicyDocument"]["Statement"])
    return policies | {"Administrator": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}


def is_allowed(principal, action, path, source=OWN_TRAIL):
    policies = read_policies()
    context = {"aws:PrincipalIsAWSService": json.dumps(principal == TRAIL), "aws:SourceArn": source}
    context |= {} if principal == TRAIL else {"kms:ViaService": "s3.eu-central-1.amazonaws.com"}
    in_s3 = Request(principal, f"s3:{action}Object", f"{BUCKET}/{path}", context)
    in_kms = Request(principal, "kms:Decrypt" if action == "Get" else "kms:GenerateDataKey", context=context)
    return {
        verdict({"Statement": policies[BUCKET] + policies.get(principal, [])}, in_s3),
        verdict({"Statement": policies[KEY]}, in_kms),
    } == {Verdict.ALLOWED}


@pytest.mark.parametrize(
    ("principal", "rights"),
    [
        ("SecopsRole", {"Get AWSLogs", "Get eks", "Get vault"}),
        ("SecopsFirehoseRole", {"Get eks", "Put eks"}),
        ("VaultRole", {"Put vault", "Get vault-hash-key", "Put vault-hash-key"}),
        (TRAIL, {"Put AWSLogs"}),
        ("Administrator", set()),
    ],
)
def test_each_principal_reaches_only_its_own_objects(principal, rights):
    assert rights == {
        f"{action} {path.partition('/')[0]}"
        for action in ("Get", "Put", "Delete")
        for path in ("AWSLogs/111111111111/log", "eks/log", "vault/log", "vault-hash-key")
        if is_allowed(principal, action, path)
    }


def test_another_trail_cannot_write():
    assert not is_allowed(TRAIL, "Put", "AWSLogs/111111111111/log", OWN_TRAIL.replace("1111", "2222"))


@pytest.mark.costly
@pytest.mark.slow
def test_without_the_key_nothing_is_rendered_and_with_it_no_resource_changes(tmp_path):
    for env in fleet_of(copy_specs(tmp_path, **{name: {"secops": None} for name in ENVIRONMENTS})).environments:
        files = render_environment(env)
        assert [path for path, text in files.items() if "secops" in text.lower() or env.audit_bucket in text] == []
        before, after = files[f"{env.name}/aws/template.json"], render_template(environment(env.name))
        changes = compare_templates(json.loads(before), json.loads(after))
        # `settings` stands for the outputs.
        assert [change.key for change in changes if change.action not in {Action.KEEP, Action.CREATE}] == ["settings"]


@pytest.mark.costly
@pytest.mark.timeout(600)
@pytest.mark.parametrize("copy", [copy_specs, copy_external_specs])
def test_an_existing_trail_is_only_read(tmp_path, copy):
    specs = write_test_lock(copy(tmp_path, prod={"secops": {"trail": EXISTING, "options": ["--budget=3"]}}))
    assert run(["eks", "render", str(specs)]) == 0
    text = (specs / "rendered/prod/aws/template.json").read_text()
    assert "AWS::CloudTrail" not in text
    assert TRAIL not in text
    (policy,) = (resource for resource in json.loads(text)["Resources"].values() if "acme-trail" in str(resource))
    statements = policy["Properties"]["PolicyDocument"]["Statement"]
    folder = "acme-trail/o-a1b2c3d4e5/AWSLogs/o-a1b2c3d4e5/333333333333/CloudTrail/"
    assert [(*statement["Action"], statement["Resource"]) for statement in statements] == [
        ("s3:ListBucket", "arn:aws:s3:::acme-trail"),
        ("s3:GetObject", f"arn:aws:s3:::{folder}*"),
        ("kms:Decrypt", EXISTING["kms_key"]),
    ]
    manifest = (specs / "rendered/prod/kubernetes/secops/manifests/detector.yaml").read_text()
    assert f"s3://{folder}" in manifest
    assert "--budget=3" in manifest
    assert run(["eks", "check", str(specs), "--env", "prod"]) == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({"trail": {"bucket": "s3://acme"}}, "without s3://"),
        ({"trail": EXISTING | {"prefix": "logs/AWSLogs/"}}, "before AWSLogs/"),
        ({"trail": EXISTING | {"prefix": "*"}}, "before AWSLogs/"),
        ({"trail": EXISTING | {"kms_key": "alias/trail"}}, "not an alias"),
        ({"trail": {"bucket": "sightline-prod-audit-333333333333"}}, "another trail"),
        ({"options": ["--bugdet=5"]}, "watch --help"),
        ({"options": ["--budget=many"]}, "watch --help"),
        ({"options": ["--state=elsewhere"]}, "--NAME=VALUE"),
    ],
)
def test_a_mistake_is_reported_at_its_place(tmp_path, settings, advice):
    result = load(copy_specs(tmp_path, prod={"secops": settings}))
    assert result.fleet is None
    assert [finding.span.file for finding in result.findings if advice in finding.help] == [str(tmp_path / "prod.yaml")]


@pytest.mark.slow
def test_rendering_does_not_need_the_extra_secops():
    script = "import sys, sightline_eks.loader as loader, pathlib; loader.load(pathlib.Path(sys.argv[1]))"
    script += "; assert 'msgspec' not in sys.modules"
    subprocess.run([sys.executable, "-c", script, RENDERED.parent], check=True, timeout=60)


def test_a_missing_registry_and_a_second_detector_of_an_account_are_reported(tmp_path):
    changes = {"secops": {}, "shop": None, "account": "222222222222"}
    findings = load(copy_external_specs(tmp_path, hub={"registry": None}, nonprod=changes, prod=changes)).findings
    assert {(finding.severity.value, finding.message) for finding in findings if "detector" in finding.message} == {
        ("error", "the detector needs Sightline's image"),
        ("warning", "the detector of `nonprod` also raises this account's incidents in CloudTrail"),
    }
