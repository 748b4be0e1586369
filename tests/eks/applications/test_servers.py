"""The verdicts of `check` against a real API server, and a database's security group in moto."""

from contextlib import closing

import pytest

from sightline_eks.infrastructure.synthesis import render_template
from tests.eks.api_server.client import Client
from tests.eks.api_server.conftest import Cluster
from tests.eks.applications.examples import MANIFESTS, POLICY, SPEC, check_files
from tests.eks.fleets import component, copy_external_specs, copy_specs, fleet_of
from tests.eks.operations.aws import use_credentials
from tests.support import fast_yaml as yaml
from tests.support.servers.cloudformation import Account, in_process
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

CHANGES = [
    ("", "", False),
    ("runAsNonRoot: true, ", "", True),
    ("RuntimeDefault", "Unconfined", True),
    ("drop: [ALL]", "drop: [ALL], add: [NET_ADMIN]", True),
    ("drop: [ALL]", "drop: [ALL], add: [NET_BIND_SERVICE]", False),
    ("containerPort: 8080", "containerPort: 8080, hostPort: 80", True),
    ("readOnlyRootFilesystem: true, ", "", False),
    ("100m", "32000m", False),
    ("100m", "32001m", True),
    ("cpu: 100m, memory: 128Mi}, limits: {", "memory: 128Mi}, limits: {cpu: 33, ", True),
    ("selector: {app: billing}", "type: LoadBalancer", True),
    ("apps/v1", "apps/v1beta2", True),
]


def is_refused(client, text):
    objects = list(yaml.safe_load_all(text))
    pod = {"apiVersion": "v1", "kind": "Pod", **objects[0]["spec"]["template"], "metadata": {"name": "billing"}}
    return any(client.apply(manifest, "billing", dry_run=True).status >= 300 for manifest in (*objects, pod))


@pytest.mark.costly
@pytest.mark.real_servers
def test_an_error_is_what_the_api_server_refuses(tmp_path):
    require("etcd", "kube-apiserver")
    (env,) = fleet_of(copy_specs(tmp_path / "specs", nonprod=yaml.safe_load(SPEC))).select(["nonprod"])
    parts = (component(env, name) for name in ("namespaces", "network-policies"))
    objects = [(manifest, "billing") for part in parts for manifest in part.manifests["billing.yaml"]]
    with kube_apiserver(tmp_path / "server", within=180) as server, closing(Client(server)) as client:
        cluster = Cluster(env, client, objects)
        for manifest, namespace in objects:
            cluster.apply(manifest, namespace)
        cluster.play_controllers()
        assert cluster.complaints == []
        wait_until(lambda: is_refused(client, MANIFESTS.replace("100m", "99")), "the quota")
        for old, new, refused in CHANGES:
            # The server sees one pod.
            text = f"{MANIFESTS}---\n{POLICY}".replace("replicas: 2", "replicas: 1").replace(old, new)
            has_error = any(finding.is_error for finding in check_files(tmp_path, {"all.yaml": text}).findings)
            assert (has_error, is_refused(client, text)) == (refused, refused), (old, new)


@pytest.mark.costly
def test_a_database_keeps_its_own_rules(tmp_path, monkeypatch):
    account, region = Account(None, "222222222222"), "eu-central-1"
    use_credentials(monkeypatch, "222222222222")

    def deploy(*connections):
        changes = {"applications": [{"name": "billing", "path": "apps/billing", "connections": list(connections)}]}
        (env,) = fleet_of(copy_external_specs(tmp_path, nonprod=changes)).select(["nonprod"])
        return account.deploy(render_template(env), env.prefix, region)

    def list_clients(group):
        rules = ec2.describe_security_groups(GroupIds=[group])["SecurityGroups"][0]["IpPermissions"]
        peers = (peer for rule in rules for peer in (*rule["IpRanges"], *rule["UserIdGroupPairs"]))
        return {peer.get("CidrIp") or peer["GroupId"] for peer in peers}

    with in_process():
        outputs, ec2 = deploy(), account.client("ec2", region)
        assert len(ec2.describe_subnets(SubnetIds=outputs["NodeSubnetIds"].split(","))["Subnets"]) == 3
        group = ec2.create_security_group(GroupName="database", Description="RDS", VpcId=outputs["VpcId"])["GroupId"]
        rule = {"IpProtocol": "tcp", "FromPort": 5432, "ToPort": 5432, "IpRanges": [{"CidrIp": "10.9.0.0/16"}]}
        ec2.authorize_security_group_ingress(GroupId=group, IpPermissions=[rule])
        connection = {"name": "database", "security_group": group, "port": 5432}
        deploy(connection)
        assert list_clients(group) == {"10.9.0.0/16"}
        deploy(connection | {"add_ingress_rule": True})
        assert list_clients(group) == {"10.9.0.0/16", outputs["NodeSecurityGroupId"]}
