"""A removal is printed in a safe order, and touches only what the environment's stack has created."""

import json
import subprocess
from dataclasses import replace

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_eks.operations.changes.deployed_stack import Stack
from sightline_eks.operations.changes.deployment import DeployOptions
from sightline_eks.operations.changes.removal import plan_removal
from tests.eks.effects.builders import build_env, build_fleet, resource, template
from tests.eks.fleets import RENDERED, SPECS, copy_external_specs, copy_specs, environment, fleet_of
from tests.support.tables import table


def deployed(name, status="CREATE_COMPLETE", **more):
    return Stack(status, json.loads((RENDERED / name / "aws/template.json").read_text()), **more)


def list_steps(env, stack, folder=SPECS):
    return list(plan_removal(env, stack, DeployOptions(folder, folder / "rendered")))


def format_steps(*arguments):
    return "\n".join(step.format() for step in list_steps(*arguments))


def assert_in_order(text, *parts):
    assert sorted(parts, key=text.index) == list(parts)


def save_outputs(folder, name, **outputs):
    (folder / "outputs").mkdir(exist_ok=True)
    saved = [{"OutputKey": key, "OutputValue": value} for key, value in outputs.items()]
    (folder / f"outputs/{name}.json").write_text(json.dumps(saved))


def test_a_spoke_of_our_hub():
    """Nothing that the stack retains gets a command while the stack exists."""
    text = format_steps(environment("prod"), deployed("prod"))
    assert_in_order(
        *(text, "is production", "datadog destroy", "config view", "--replicas 0", "delete ingresses"),
        *("delete nodepools", "--no-deletion-protection", "--no-enable-termination-protection", "delete-stack"),
        *("sightline-prod-velero-333333333333, whose objects", "vault auth disable kubernetes/prod"),
        *("does not exist'", "outputs/prod.json", "prod.yaml", "delete --ignore-not-found appprojects", "--env hub"),
    )
    assert "Name=tag:env,Values=prod" in text
    assert "tag:team" not in text
    assert "nonprod" not in text
    assert "delete-bucket" not in text


@pytest.mark.slow
def test_a_hub_elsewhere(tmp_path):
    """Names have the company's prefix, and Vault's method and the volumes are told by the stack's mark."""
    (env,) = fleet_of(copy_external_specs(tmp_path)).select(["prod"])
    assert_in_order(
        *(format_steps(env, deployed("prod"), tmp_path), "Name=tag:sightline-stack,Values=sightline-prod"),
        "sys/auth/sightline-prod/tune | grep -F '(sightline-prod, 333333333333, eu-central-1)'",
        *("vault policy delete sightline-prod.shop-cart", "vault auth disable sightline-prod"),
        *("hub/argocd/manifests/gitops/prod.yaml", "secret cluster-sightline-sightline-prod", "outputs/prod.json"),
    )


def test_the_hub_comes_last():
    """A spoke counts as deployed while its outputs are saved."""
    with pytest.raises(SightlineError, match="`prod` still needs `hub`"):
        list_steps(build_env("hub", deployed=("prod",)), deployed("hub"))
    text = format_steps(environment("hub"), deployed("hub"))
    assert_in_order(text, "is the hub, so remove it last", "delete-stack", "No cluster remains")
    assert "vault auth" not in text


@table(
    ("own", "other", "is_needed"),
    {
        "it owns the VPC": (None, "vpc-nonprod", True),
        "the other is in another VPC": (None, "vpc-other", False),
        "the other has its own": (None, None, False),
        "both are guests": ("vpc-nonprod", "vpc-nonprod", False),
    },
)
def test_only_the_owner_of_a_shared_vpc_is_needed(own, other, is_needed):
    hub, *spokes = build_fleet().members
    spokes = (
        replace(member, spec=replace(member.spec, network=replace(member.spec.network, vpc_id=vpc)))
        for member, vpc in zip(spokes, (own, other), strict=True)
    )
    env = replace(build_fleet(), members=(hub, *spokes)).environments[1]
    if is_needed:
        with pytest.raises(SightlineError, match="`prod` still needs `nonprod`"):
            list_steps(env, Stack())
    else:
        assert next(plan_removal(env, Stack(), DeployOptions(SPECS, RENDERED))).text.startswith("Delete its monitors")


def test_each_deletion_is_a_comment_that_checks_the_account():
    """A key goes after what it encrypts, and a bucket's policy with the bucket."""
    kinds = ("KMS::Key", "KMS::Alias", "Route53::HostedZone", "Logs::LogGroup", "S3::Bucket", "S3::BucketPolicy")
    gone = Stack(left=tuple((f"AWS::{kind}", "it") for kind in kinds))
    order = ("delete-bucket-policy", "delete-objects", "delete-bucket ", "delete-log-group", "delete-hosted-zone")
    order += ("delete-alias", "schedule-key-deletion", "s3 rb")
    for stack, words in ((gone, order), (deployed("prod"), ("--no-enable-termination-protection", "delete-stack"))):
        text = format_steps(environment("prod"), stack)
        assert_in_order(text, *words)
        for line in text.splitlines():
            if any(word in line for word in words):
                assert line.startswith("     # aws sts get-caller-identity"), line
                assert "| grep 333333333333 && " in line
        assert "# sightline datadog destroy" in text
        assert "BucketPolicy" not in text
        assert text.count("schedule-key-deletion") == (stack is gone)
        assert ("delete-stack" in text) == (stack is not gone)


@pytest.mark.parametrize(("created", "listed"), [(None, ["Logs", "audit"]), (["Cluster", "Bucket"], ["audit"])])
def test_only_what_exists_and_is_retained_stays(created, listed):
    resources = template(
        Cluster=resource("EKS::Cluster", Name="prod"),
        Logs=resource("Logs::LogGroup") | {"DeletionPolicy": "RetainExceptOnCreate"},
        Bucket=resource("S3::Bucket", BucketName="audit") | {"DeletionPolicy": "Retain"},
    )
    known = created and {name: {"ResourceStatus": "CREATE_COMPLETE"} for name in created}
    steps = list_steps(environment("prod"), Stack("CREATE_FAILED", resources, resources=known))
    items = [item for step in steps for item in step.items]
    assert [item.partition(" ")[2] for item in items if item.startswith("AWS::")] == listed
    assert any("DNS records in prod.sightline.example" in item for item in items)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("stack", [deployed("prod"), Stack(left=(("AWS::Logs::LogGroup", "/aws/eks/prod/cluster"),))])
def test_nothing_changes_in_another_account_cluster_or_vault(stack, tmp_path):
    """All have a `prod` of their own, the context is that cluster's, and the account has no such stack."""
    save_outputs(copy_specs(tmp_path), "hub", OidcIssuer="https://oidc.eks.example/id/hub")
    (env,) = fleet_of(tmp_path).select(["prod"])
    programs = """
        answer() { case "$*" in
            *get-caller-identity*) echo 999999999999 ;;
            *describe-stacks*) echo Stack with id sightline-prod does not exist ;;
            *describe-cluster* | *"config view"* | read* | *"get configmap"*) echo https://other.example ;;
            *) echo changed: "$@" >&2 ;;
        esac; }
        aws() { answer "$@"; }; kubectl() { answer "$@"; }; vault() { answer "$@"; }; rm() { answer "$@"; }
        sightline() { :; }
    """
    steps = list_steps(env, stack, tmp_path)
    script = "\n".join(("\n" if step.destroys_data else " && ").join(step.commands) for step in steps)
    done = subprocess.run(["/bin/sh", "-c", programs + script], capture_output=True, text=True, check=False)
    assert done.stderr == ""


@pytest.mark.slow
def test_what_stays_of_tags_and_addons(tmp_path):
    """A volume that is older than a tag lacks it."""
    addon = {"name": "aws-efs-csi-driver", "versions": {"1.36": "v2.1.0-eksbuild.1"}}
    addon["roles"] = [{"service_account": "efs", "policies": ["arn:aws:iam::333333333333:policy/efs"]}]
    copy_specs(tmp_path, prod={"tags": {"cost-centre": "12"}, "addons": {"eks": [addon]}})
    text = format_steps(*fleet_of(tmp_path).select(["prod"]), deployed("prod"))
    assert "Name=tag:env,Values=prod" in text
    assert "cost-centre" not in text
    assert "the add-on aws-efs-csi-driver" in text


def test_a_cluster_is_emptied_although_the_resources_are_unknown():
    """Without the right to list them, the stack's past shows that it has a cluster."""
    assert "delete ingresses" in format_steps(environment("prod"), deployed("prod", "UPDATE_ROLLBACK_FAILED"))
    assert "delete ingresses" not in format_steps(environment("prod"), deployed("prod", "CREATE_FAILED"))
    assert "delete ingresses" in format_steps(environment("prod"), deployed("prod", "UPDATE_FAILED", was_complete=True))


def test_a_foreign_stack_is_refused():
    """It only has the name of ours."""
    with pytest.raises(SightlineError, match="not one of ours"):
        list_steps(environment("prod"), Stack("CREATE_COMPLETE", {"Resources": {}}))


@pytest.mark.parametrize(
    ("status", "cluster", "wanted"),
    [
        ("CREATE_FAILED", "CREATE_FAILED", ["delete-stack"]),
        ("CREATE_FAILED", "CREATE_COMPLETE", ["delete ingresses", "--no-deletion-protection", "delete-stack"]),
        ("DELETE_FAILED", "DELETE_FAILED", ["--no-deletion-protection", "delete-stack"]),
        ("DELETE_FAILED", "DELETE_COMPLETE", ["delete-stack"]),
        ("UPDATE_IN_PROGRESS", "CREATE_COMPLETE", []),
    ],
)
def test_only_the_remaining_steps_are_printed(status, cluster, wanted):
    """A cluster that the stack failed to create may be somebody else's."""
    stack = deployed("prod", status, resources={"Cluster": {"ResourceStatus": cluster}})
    text = format_steps(environment("prod"), stack)
    assert [it for it in ("delete ingresses", "--no-deletion-protection", "delete-stack") if it in text] == wanted


@pytest.mark.slow
def test_pasting_destroys_nothing(tmp_path):
    """The shell has no programs, so it would report each one that it tried to run."""
    left = (("AWS::KMS::Key", "key"), ("AWS::S3::Bucket", "bucket"))
    steps = [step for step in list_steps(environment("prod"), Stack(left=left)) if step.destroys_data]
    script = "\n".join(line for step in steps for line in step.format().splitlines()[2:])
    assert_in_order(script, "delete-bucket-policy", "delete-objects", "delete-bucket ", "schedule-key-deletion")
    done = subprocess.run(["/bin/sh", "-c", script], env={"PATH": str(tmp_path)}, capture_output=True, check=False)
    assert (done.returncode, done.stderr) == (0, b"")


@pytest.mark.slow
def test_the_command_works_offline(capsys):
    """It says that it has deleted and checked nothing."""
    assert run(["eks", "removal", str(SPECS), "--env", "nonprod", "--offline"]) == 0
    assert_in_order(capsys.readouterr().out, "(offline)", "Not checked", "Nothing was deleted", "delete-stack")
