"""All environments are deployed to moto, each to its own account and in the order that `plan` gives."""

import json
import os
import shutil
import subprocess
from functools import partial

import pytest

from sightline_core.cli import run
from sightline_eks.operations.changes.deployed_stack import read_stack
from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.rendered_files import read_renderings
from tests.eks.fleets import ENVIRONMENTS, change_specs, copy_specs, fleet_of
from tests.eks.operations.aws import TODAY, run_printed, use_credentials
from tests.eks.operations.deployed_resources import READERS, Resource, list_differences
from tests.support.paths import SIGHTLINE
from tests.support.servers.cloudformation import Account, in_process

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

ORDER = ("hub", "nonprod", "prod", "hub", "nonprod", "prod")
"""The hub again for the peerings, and the others again for the certificates of their zones."""
NOT_READ_BACK = {
    # Instructions for the creation, update or deletion, which AWS does not return either.
    "CertificateManager::Certificate DomainValidationOptions.HostedZoneId",
    "EC2::FlowLog ResourceType",
    "EC2::Instance PropagateTagsToVolumeOnCreation",
    "EC2::VPCPeeringConnection PeerRoleArn",
    "EKS::Addon ResolveConflicts",
    "EKS::Cluster BootstrapSelfManagedAddons",
    "EKS::Nodegroup ForceUpdateEnabled",
    "KMS::Key PendingWindowInDays",
    # What moto accepts, and does not return.
    "Budgets::Budget NotificationsWithSubscribers.Subscribers",
    "Budgets::Budget ResourceTags",
    "EC2::SecurityGroupEgress Description",
    "EC2::SecurityGroupIngress Description",
    "EC2::VPCEndpoint DnsOptions",
}


def read_template(specs, name):
    return (specs / "rendered" / name / "aws/template.json").read_text()


def plan(specs, name, text=None):
    (env,) = fleet_of(specs).select([name])
    with pytest.MonkeyPatch.context() as patch:
        use_credentials(patch, env.spec.account)
        stack = read_stack(env, None)
    return plan_deployment(env, text or read_template(specs, name), stack, DeployOptions(specs, specs / "rendered"))


def deploy(specs, name, text=None):
    planned = plan(specs, name, text)
    env, text = planned.env, text or read_template(specs, name)
    outputs = Account(None, env.spec.account).deploy(text, env.prefix, env.spec.region, **planned.parameters)
    api = Account(None, env.spec.account).client("cloudformation", env.spec.region)
    api.update_termination_protection(StackName=env.prefix, EnableTerminationProtection=True)
    (specs / "outputs").mkdir(exist_ok=True)
    saved = [{"OutputKey": key, "OutputValue": value} for key, value in outputs.items()]
    (specs / "outputs" / f"{name}.json").write_text(json.dumps(saved))
    return planned


def list_resources(env):
    """Return the resources by logical ID, with their types. White box: moto's stack has the resolved properties."""
    from moto.cloudformation.models import cloudformation_backends

    client = partial(Account(None, env.spec.account).client, region=env.spec.region)
    made = cloudformation_backends[env.spec.account][env.spec.region].get_stack(env.prefix).resource_map
    return {
        each["LogicalResourceId"]: (
            each["ResourceType"].removeprefix("AWS::"),
            Resource(
                client,
                env.spec.account,
                each["PhysicalResourceId"],
                made[each["LogicalResourceId"]].resolved["Properties"],
            ),
        )
        for each in client("cloudformation").list_stack_resources(StackName=env.prefix)["StackResourceSummaries"]
    }


@pytest.fixture(scope="module")
def specs(tmp_path_factory):
    folder = copy_specs(tmp_path_factory.mktemp("specs"))
    with pytest.MonkeyPatch.context() as patch:
        use_credentials(patch, "000000000000")
        assert run(["eks", "render", str(folder)]) == 0
        yield folder


@pytest.fixture(scope="module")
def history(specs):
    """The plan before each deployment."""
    with in_process():
        yield [deploy(specs, name) for name in ORDER]


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_each_resource_is_created_and_read_back(specs, history, name):
    """The stack has all resources of the template, and boto3 returns each property but the listed ones."""
    resources = list_resources(history[ORDER.index(name)].env)
    assert resources.keys() == json.loads(read_template(specs, name))["Resources"].keys()
    differences = {
        f"{kind} {path}" for kind, it in resources.values() for path in list_differences(it.wanted, READERS[kind](it))
    }
    assert differences - NOT_READ_BACK == set()


def test_a_property_that_differs_is_noticed(history):
    """The comparison itself works: of values, of lists, and of what is missing."""
    kind, it = list_resources(history[0].env)["Cluster"]
    wanted = {"Version": "1.20", "ResourcesVpcConfig": {"SubnetIds": it.wanted["ResourcesVpcConfig"]["SubnetIds"][:2]}}
    found = list(list_differences(wanted | {"Colour": "red"}, READERS[kind](it)))
    assert found == ["Version", "ResourcesVpcConfig.SubnetIds (length)", "Colour"]


def test_the_later_deployments_only_add_routes_and_certificates(history):
    """What the plan says is unknown at first is what the second round adds."""
    assert history[0].unknown == ("NonprodPeeringId", "ProdPeeringId")
    added = [{(str(each.action), each.kind) for each in planned.plan.pending} for planned in history[3:]]
    assert added[0] == {("create", "AWS::EC2::Route")}
    assert added[1] == added[2] == {("create", "AWS::CertificateManager::Certificate")}


@pytest.mark.usefixtures("history")
@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_a_second_deployment_is_an_empty_diff(specs, name):
    """Our plan is empty, and moto refuses the change set as one without changes."""
    planned = deploy(specs, name)
    assert (planned.plan.pending, planned.unknown, planned.commands) == ((), (), ())
    api = Account(None, planned.env.spec.account).client("cloudformation", planned.env.spec.region)
    assert api.list_change_sets(StackName=planned.env.prefix)["Summaries"][-1]["ExecutionStatus"] == "UNAVAILABLE"


@pytest.mark.usefixtures("history")
def test_the_command_plans_a_changed_spec_and_changes_nothing(specs, tmp_path, monkeypatch, capsys):
    """Another instance type replaces the node group. The parameters are those of the stack, as no outputs are saved."""
    use_credentials(monkeypatch, "333333333333")
    changed = copy_specs(tmp_path, prod={"node_groups": [{"name": "system", "instance_types": ["m7i.xlarge"]}]})
    assert run(["eks", "plan", str(changed), "--env", "prod"]) == 1
    printed = capsys.readouterr().out
    assert "± AWS::EKS::Nodegroup SystemNodeGroup (replaced because of NodegroupName, InstanceTypes)" in printed
    assert "0 to create, 1 to update, 1 to replace, 0 to delete" in printed
    assert f"HubVpcId={fleet_of(specs).hub.outputs['VpcId']}" in printed
    assert run(["eks", "plan", str(specs), "--env", "prod"]) == 0


@pytest.mark.usefixtures("history")
def test_the_credentials_of_another_account_are_refused(specs, monkeypatch, capsys):
    """The error names the environment that they belong to."""
    use_credentials(monkeypatch, "222222222222")
    assert run(["eks", "plan", str(specs), "--env", "prod"]) == 2
    assert "account 222222222222 (`nonprod`), and the spec says 333333333333" in capsys.readouterr().err


@pytest.mark.usefixtures("history")
@pytest.mark.parametrize(
    ("resource", "message"),
    [
        ({"Type": "AWS::EKS::FargateProfile", "Properties": {}}, "AWS::EKS::FargateProfile would be skipped"),
        ({"Type": "AWS::EC2::InternetGateway", "Properties": {"Colour": "red"}}, "Colour.* would be skipped"),
    ],
)
def test_what_would_be_skipped_fails(resource, message):
    """A type or a property without a handler is never reported as created."""
    with pytest.raises(Exception, match=message):
        Account(None).deploy(json.dumps({"Resources": {"It": resource}}), f"s{len(message)}", "eu-central-1")


def test_a_second_synthesis_is_byte_identical(specs, tmp_path):
    """Another process, with another order of sets and another folder, writes the same files."""
    command = [SIGHTLINE, "eks", "render", copy_specs(tmp_path)]
    variables = os.environ | {"PYTHONHASHSEED": "7", "AWS_EC2_METADATA_DISABLED": "true"}
    subprocess.run(command, env=variables, check=True, capture_output=True)
    for name in ENVIRONMENTS:
        assert read_template(tmp_path, name) == read_template(specs, name)


def test_the_samples_are_priced_completely_and_within_their_budgets(specs):
    """No type of resource is unknown, and what the charts and overlays create is counted."""
    versions, renderings = fleet_of(specs).versions, read_renderings(specs / "rendered")
    estimates = {name: estimate(each, read_prices(None), versions, TODAY) for name, each in renderings.items()}
    assert [each.findings for each in estimates.values()] == [[], [], []]
    hub, prod = ({line.item: line.quantity for line in estimates[name].lines} for name in ("hub", "prod"))
    assert hub["network load balancer of vault"] == hub["network load balancer of argocd-agent"] == 1
    assert hub["volumes of vault, GiB"] == 3 * (20 + 20)
    assert (prod["application load balancer of shop"], prod["public IPv4 addresses"]) == (1, 6)
    assert prod["volumes of shop, GiB"] > 0


def test_the_diff_of_a_folder(specs, tmp_path, capsys):
    """It is empty for what was just rendered; a change of a spec shows in its environment alone."""
    arguments = ["--rendered", str(specs / "rendered"), "--env", "nonprod", "--json"]
    assert run(["eks", "diff", str(copy_specs(tmp_path / "same")), *arguments]) == 0
    capsys.readouterr()
    changed = copy_specs(tmp_path / "changed", nonprod={"karpenter": {"cpu_limit": 48, "spot": True}})
    assert run(["eks", "diff", str(changed), *arguments]) == 1
    (part,) = json.loads(capsys.readouterr().out)["data"]["parts"]
    (pool,) = (change for change in part["changes"] if change["kind"] == "NodePool")
    assert pool["fields"] == [{"path": "spec.limits.cpu", "before": "32", "after": "48"}]


def test_equal_environments_do_not_differ(tmp_path, capsys):
    """A copy with another name, account, region and network is the same, even if its name is a word in our labels."""
    folder = copy_specs(tmp_path)
    text = (folder / "nonprod.yaml").read_text()
    for old, new in (("nonprod", "dev"), ("2222", "4444"), ("10.1.0.0/16", "10.9.0.0/16"), ("eu-central", "eu-west")):
        text = text.replace(old, new)
    (folder / "dev.yaml").write_text(text)
    code = run(["eks", "diff", str(folder), "--between", "nonprod", "dev"])
    assert (code, capsys.readouterr().out) == (0, "nonprod → dev\n0 only in nonprod, 0 only in dev, 0 different\n")


class Terminal:
    """Runs what `plan` and `removal` print with the aws CLI, against the moto of this process."""

    def __init__(self, folder, url, monkeypatch, capsys):
        self.folder = folder
        self.url = url
        self.monkeypatch = monkeypatch
        self.capsys = capsys
        self.accounts = {env.name: env.spec.account for env in fleet_of(folder).environments}

    def ask(self, command, name):
        use_credentials(self.monkeypatch, self.accounts[name])
        self.capsys.readouterr()
        code = run(["eks", command, str(self.folder), "--env", name, "--json"])
        return code, json.loads(self.capsys.readouterr().out)["data"]

    def paste(self, commands):
        for command in commands:
            done = run_printed(command, self.url)
            assert done.returncode == 0, (command, done.stdout, done.stderr)

    def deploy(self, name):
        code, data = self.ask("plan", name)
        assert code == 1
        (planned,) = data["environments"]
        self.paste(planned["commands"])
        return planned

    def list_removal(self, name):
        """Return the commands for AWS. No cluster, Vault or Datadog runs here."""
        commands = [command for step in self.ask("removal", name)[1]["steps"] for command in step["commands"]]
        return [command for command in commands if command.startswith(("aws ", "rm -f "))]


@pytest.fixture
def terminal(specs, history, tmp_path, monkeypatch, capsys):  # noqa: ARG001 - the stacks must exist
    from moto.server import ThreadedMotoServer

    if not shutil.which("aws"):
        pytest.skip("optional: the aws CLI is not installed")
    server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    server.start()
    url = "http://{}:{}".format(*server.get_host_and_port())
    yield Terminal(shutil.copytree(specs, tmp_path / "my specs"), url, monkeypatch, capsys)
    server.stop()


@pytest.mark.timeout(1500)
def test_the_printed_commands_create_change_remove_and_create_again(terminal):
    """It is the last test, as it replaces nonprod, which it first removes to make room."""
    client = partial(Account(None, terminal.accounts["nonprod"]).client, region="eu-central-1")
    bucket = "sightline-nonprod-velero-222222222222"

    def remove():
        *steps, is_gone, _ = terminal.list_removal("nonprod")
        assert run_printed(is_gone, terminal.url).returncode, "the outputs would be deleted before the stack"
        assert "TerminationProtection" in run_printed(steps[-2], terminal.url).stderr
        terminal.paste(steps)
        assert client("eks").list_clusters()["clusters"] == []
        assert client("s3").list_object_versions(Bucket=bucket)["Versions"], "the backups must outlive the stack"
        return terminal.list_removal("nonprod")

    for number in range(201):
        client("s3").put_object(Bucket=bucket, Key=f"a backup's file {number % 2}", Body=b"")
    client("s3").delete_object(Bucket=bucket, Key="a backup's file 0")
    client("s3").create_bucket(Bucket="other", CreateBucketConfiguration={"LocationConstraint": "eu-central-1"})
    first = remove()
    # `history` has uploaded no template.
    terminal.paste(command for command in first if " rb " not in command)

    assert terminal.deploy("nonprod")["status"] is None
    terminal.deploy("nonprod")
    change_specs(
        terminal.folder, nonprod={"node_groups": [{"name": "system", "instance_types": ["m7i.large"], "max_size": 7}]}
    )
    assert [change["key"] for change in terminal.deploy("nonprod")["changes"]] == ["SystemNodeGroup"]
    assert terminal.ask("plan", "nonprod")[0] == 0

    client("s3").put_object(Bucket=bucket, Key="backup", Body=b"")
    # The first stack's keys and zone are printed again, and AWS would refuse to delete them twice.
    done = [command for command in first if "schedule-key-deletion" in command or "delete-hosted-zone" in command]
    terminal.paste(command for command in remove() if command not in done)
    assert [each["Name"] for each in client("s3").list_buckets()["Buckets"]] == ["other"]
    assert client("logs").describe_log_groups()["logGroups"] == []
    assert client("route53").list_hosted_zones()["HostedZones"] == []
    keys = [client("kms").describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in client("kms").list_keys()["Keys"]]
    # moto makes a default key for the access host's volume, as AWS makes its own aws/ebs.
    assert {key["KeyState"] for key in keys if not key["Description"].startswith("Default")} == {"PendingDeletion"}

    for name in ("nonprod", "nonprod", "hub"):
        terminal.deploy(name)
    assert [terminal.ask("plan", name)[0] for name in ENVIRONMENTS] == [0, 0, 0]
    assert client("cloudformation").describe_stacks()["Stacks"][0]["EnableTerminationProtection"] is True
