"""Snapshots of an existing Vault: through standbys and load balancers, into a new cluster, and in a team's bucket."""

import pytest

from tests.support.servers import ports
from tests.support.servers.moto import CREDENTIALS, REGION
from tests.vault.existing.servers import Owner, balancer, shamir_cluster, unseal
from tests.vault.one_node import one_node

pytestmark = [pytest.mark.real_servers, pytest.mark.long, pytest.mark.timeout(600)]
POLICY = {"policy": 'path "secret/*" { capabilities = ["read"] }'}


@pytest.fixture(scope="module")
def leader_port():
    """The port that the leader advertises. Nothing listens there, unless a test does."""
    return ports.free(1)[0]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, leader_port):
    with shamir_cluster(tmp_path_factory.mktemp("vault"), 3, api_addr=f"https://127.0.0.1:{leader_port}") as cluster:
        cluster.healthy(120)
        yield cluster


@pytest.fixture
def adopt(tmp_path, capsys, monkeypatch):
    def adopt(cluster, *options):
        owner = Owner(cluster, tmp_path, capsys, monkeypatch)
        owner.succeed("import", "-o", owner.spec, *options)
        return owner

    return adopt


def assert_round_trip(owner, *options):
    snapshot = owner.take(*options)
    owner.ask("PUT", "sys/policies/acl/later", POLICY)
    assert owner.changes("drift", *options) == {"later": "unmanaged"}
    owner.restore(snapshot, *options)
    assert owner.changes("drift", *options) == {}


def test_a_standby_applies_and_takes_a_snapshot_once_its_leader_is_reachable(adopt, cluster, leader_port):
    standby = f"--address={cluster.nodes[1].site.api}"
    owner = adopt(cluster, standby)
    with owner.edit() as spec:
        spec["policies"] = [{"name": "new", "text": POLICY["policy"]}]
    owner.succeed("apply", owner.spec, standby)
    assert owner.run("snapshot", "take", owner.spec, "--out=.", "--key=key.pem", standby)[0] == 2
    assert "only reaches standbys" in owner.output
    with balancer(cluster.nodes[:1], port=leader_port):
        assert_round_trip(owner, standby)


@pytest.mark.parametrize("by_request", [False, True])
def test_a_load_balancer_is_enough(adopt, cluster, by_request):
    with balancer(cluster.nodes[::-1], by_request=by_request) as address:
        assert_round_trip(adopt(cluster, "--address", address), "--address", address)


def test_a_new_cluster_waits_for_the_old_unseal_key(adopt, cluster, tmp_path):
    owner = adopt(cluster)
    snapshot = owner.take()
    with shamir_cluster(tmp_path / "new") as new:
        (node,) = new.nodes
        (tmp_path / "token").write_text(new.root)
        target = ("--address", node.site.api, "--ca-file", node.site.ca)
        options = ("--token-file=token", "--force", "--from-cluster", cluster.cluster_id())
        assert owner.restore(snapshot, *target, *options, into=new)["sealed"]
        unseal(node, cluster.recovery_keys[0])
        new.leader()
        assert owner.changes("drift", *target) == {}


def test_other_storage_is_imported_but_has_no_snapshots_or_autopilot(adopt, tmp_path):
    with shamir_cluster(tmp_path / "vault", storage={"inmem": {}}) as cluster:
        owner = adopt(cluster)
        assert owner.changes("drift") == {}
        assert owner.run("snapshot", "take", owner.spec, "--out=.", "--key=key.pem")[0] == 2
        assert "a snapshot needs Raft storage, but this Vault has `inmem`" in owner.output
        with owner.edit() as spec:
            spec["autopilot"] = {}
        assert owner.run("apply", owner.spec)[0] == 2
        assert "autopilot needs Raft storage" in owner.output


def test_keys_by_arn_and_a_bucket_without_a_lock(adopt, tmp_path, moto, monkeypatch):
    from sightline_vault.snapshots.aws import client

    for name, value in {**CREDENTIALS, "AWS_ENDPOINT_URL": moto.url}.items():
        monkeypatch.setenv(name, value)
    with one_node(tmp_path / "vault", moto) as cluster:
        owner = adopt(cluster)
        assert owner.run("snapshot", "take", owner.spec, "--key=key.pem")[0] == 2
        assert "no section `snapshots`" in owner.output
        s3 = client("s3", REGION)
        s3.create_bucket(Bucket="team-backups", CreateBucketConfiguration={"LocationConstraint": REGION})
        arn = moto.kms("ListKeys")["Keys"][-1]["KeyArn"]
        with owner.edit() as spec:
            spec |= {"seal": {"key": arn}, "snapshots": {"bucket": "team-backups", "kms_key": arn, "lock_days": 0}}
        taken = owner.succeed("snapshot", "take", owner.spec, "--key=key.pem")
        assert taken["manifest"]["kms_key"] == arn
        key = taken["stored"][0].removeprefix("s3://team-backups/")
        assert s3.head_object(Bucket="team-backups", Key=key)["SSEKMSKeyId"] == arn
        assert owner.restore("newest")["restored"]
