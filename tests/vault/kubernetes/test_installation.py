"""From an empty Kubernetes with kubelets to a Vault cluster with a tested backup, by docs/vault/README.md."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.servers.kube_apiserver import ISSUER
from tests.support.servers.kubernetes import facts
from tests.support.servers.kubernetes.cluster import Cluster
from tests.support.servers.kubernetes.programs import explain_missing, find_images
from tests.support.servers.kubernetes.user import User
from tests.support.waiting import wait_until
from tests.vault.seal.operators import person

IMAGES = find_images()
SERVERS = ["vault-0", "vault-1", "vault-2"]
SIDECARS = {"reload", "audit-file"}
REPLICA_REGION = "eu-west-1"
KUBECTL = "kubectl -n vault"
ADMINISTRATOR = ("--as=grace", "--as-group=vault-admins")
"""Somebody who has no rights in Kubernetes but those that the chart gives to the spec's administrators."""


@pytest.fixture(params=["1.21.0", "2.0.1"])
def user(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[User]:
    """The user of a new cluster that has the images, with her spec in `vault.yaml`."""
    archives = [IMAGES / "sightline-vault-helper.tar", IMAGES / f"vault-{request.param}.tar"]
    absent = [f"no {archive} (see docs/development/testing.md)" for archive in archives if not archive.is_file()]
    if reasons := "; ".join(filter(None, [explain_missing(), *absent])):
        pytest.skip(f"optional: {reasons}")
    cluster = Cluster(tmp_path / "cluster")
    cluster.up()
    try:
        helper, vault = ("@".join(cluster.load(archive).popitem()) for archive in archives)
        (tmp_path / "vault.yaml").write_text(json.dumps(describe_spec(request.param, vault, helper), indent=2))
        user = User(cluster, tmp_path)
        yield user
        print(user.describe("vault"))  # noqa: T201 - pytest shows it after a failure
    finally:
        cluster.down()


def describe_spec(version: str, vault: str, helper: str) -> dict[str, Any]:
    """Return the smallest spec of three servers with administrators."""
    api = {"api": "https://kubernetes.default.svc", "api_cidrs": [f"{facts.CONTROL_PLANE}/32"], "issuer": ISSUER}
    return {
        "version": "sightline/vault-cluster/v1",
        "name": "vault",
        "nodes": 3,
        "region": facts.REGION,
        "zones": [node.zone for node in facts.NODES],
        "software": {"version": version, "image": vault},
        "helper": {"image": helper},
        "storage": {"class_name": facts.STORAGE_CLASS},
        "seal": {"key": "alias/acme/vault-seal"},
        "certificates": {"issuer": facts.CLUSTER_ISSUER},
        "network": {"kms_cidrs": [f"{facts.AWS}/32"], "s3_cidrs": [f"{facts.AWS}/32"]},
        "clusters": [{"name": "hub", "local": True, **api}],
        "audit": [
            {"name": "file", "kind": "file", "path": "/vault/audit/audit.log"},
            {"name": "stdout", "kind": "stdout"},
        ],
        "snapshots": {"bucket": "s3://acme-vault-snapshots/raft/", "replica_region": REPLICA_REGION},
        "administrators": {"groups": [facts.GROUP, "vault-admins"]},
        "operators": [{"name": name, "pgp_key": person(name).operator.pgp_key} for name in ("ada", "grace")],
    }


@pytest.mark.docker
@pytest.mark.timeout(1800)
def test_installation(user: User) -> None:
    """Each step works with the results of those before it, and no container is restarted on the way."""
    install(user)
    run_job(user, "kms-check")
    with user.forward("vault", "pod/vault-0", 8200, *ADMINISTRATOR):
        initialise(user)
    with user.forward("vault", "service/vault-active", 8200, *ADMINISTRATOR):
        log_in(user)
        back_up(user)
        check_audit(user)
        renew_certificate(user)
        check_no_restarts(user)
        replace_standby(user)
    check_no_restarts(user)


def install(user: User) -> None:
    """The servers run in three zones, started after their sidecars."""
    user.run("sightline vault render vault.yaml --out build")
    user.run(f"""
        for region in {REPLICA_REGION} {facts.REGION}; do
            aws cloudformation deploy --region $region --stack-name vault --capabilities CAPABILITY_IAM \\
                --template-file build/aws/cloudformation.json \\
                --parameter-overrides ClusterName={facts.NAME} KeyAdministrators={facts.ROLE}
        done
        openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem
        openssl pkey -in key.pem -pubout -out key.pem.pub
        kubectl apply -f build/namespace.yaml
        {KUBECTL} create secret generic vault-signer --from-file=key.pem --from-file=key.pem.pub
        helm -n vault upgrade --install vault build/chart --values build/values.yaml
    """)
    for name in SERVERS:
        user.run(f"{KUBECTL} wait pod/{name} --for=create --timeout=60s")
        started = 'jsonpath={.status.containerStatuses[?(@.name=="server")].started}=true'
        user.run(f"{KUBECTL} wait pod/{name} --for='{started}' --timeout=240s")
    pods = [read_pod(user, name) for name in SERVERS]
    assert {pod["spec"]["nodeName"] for pod in pods} == {node.name for node in facts.NODES}
    for pod in pods:
        started = {name: state["running"]["startedAt"] for name, state in list_states(pod).items()}
        assert max(started[name] for name in SIDECARS) <= started["server"]


def initialise(user: User) -> None:
    """One server is initialised, and all become ready."""
    user.run(f"{KUBECTL} get secret vault-tls --output jsonpath='{{.data.ca\\.crt}}' | base64 -d > ca.crt")
    user.exported.update(VAULT_ADDR="https://localhost:8200", VAULT_CACERT="ca.crt")
    assert "root token: revoked" in user.run("sightline vault init vault.yaml --to recovery-keys.json")
    user.run(f"{KUBECTL} wait pod {' '.join(SERVERS)} --for=condition=Ready --timeout=240s")


def log_in(user: User) -> None:
    """An administrator needs no root token, and finds three voters and nothing to change."""
    user.exported["VAULT_TOKEN"] = user.run(
        f"{KUBECTL} {' '.join(ADMINISTRATOR)} create token vault-admin --audience vault"
        " | vault write -field=token auth/kubernetes/hub/login role=admin jwt=-"
    )
    wait_for_voters(user)
    user.run("sightline vault status vault.yaml")
    # Its exit code is 1 if there is a change.
    user.run("sightline vault plan vault.yaml")
    # The CLI works in the pod, also where the image's own program cannot run.
    user.run(f"{KUBECTL} exec vault-0 -- vault status")


def back_up(user: User) -> None:
    """The drill restores the job's snapshot, and the toolbox lists and verifies it."""
    run_job(user, "snapshot")
    run_job(user, "drill")
    user.run(f"{KUBECTL} create job toolbox --from=cronjob/vault-toolbox")
    user.run(f"{KUBECTL} wait job/toolbox --for=jsonpath='{{.status.ready}}'=1 --timeout=240s")
    snapshot = f"{KUBECTL} exec -i job/toolbox -- sightline vault snapshot"
    newest = user.read(f"{snapshot} list /etc/sightline/cluster.yaml --json")["data"][0]
    assert newest["whole"]
    user.run(f"{snapshot} verify /etc/sightline/cluster.yaml {newest['key']}")
    # The pod must end on SIGTERM: it is not killed before the timeout.
    user.run(f"{KUBECTL} delete pod --selector job-name=toolbox --grace-period=600 --timeout=120s")


def check_audit(user: User) -> None:
    """The leader's sidecar ships the event of a request, without its secret."""
    user.run('vault write sightline/data/canary-of-the-test - <<< \'{"data": {"password": "hunter2"}}\'')
    user.run("vault delete sightline/metadata/canary-of-the-test")
    logs = f"{KUBECTL} logs --selector vault-active=true --container audit-file --tail -1"
    wait_until(lambda: '"delete"' in user.run(logs), "the sidecar ships the event", deadline_s=240)
    assert "hunter2" not in user.run(logs)


def renew_certificate(user: User) -> None:
    """Each server presents the new certificate."""
    issued = f"{KUBECTL} get secret vault-tls --output jsonpath='{{.data.tls\\.crt}}' | base64 -d | openssl x509"
    old = user.run(issued)
    user.run(f"{KUBECTL} delete secret vault-tls; {KUBECTL} wait secret/vault-tls --for=create --timeout=60s")
    new = user.run(issued)
    assert new != old
    for name in SERVERS:
        served = f"openssl s_client -connect {read_pod(user, name)['status']['podIP']}:8200 | openssl x509"
        wait_until(
            lambda served=served: user.run(served) == new, f"{name} presents the new certificate", deadline_s=240
        )


def replace_standby(user: User) -> None:
    """The sidecars of a deleted pod end after its server, all without an error, and the next pod unseals itself."""
    # The finalizer keeps the pod's last status.
    user.run(f"""
        {KUBECTL} patch pod vault-2 --patch '{{"metadata": {{"finalizers": ["sightline.test/keep"]}}}}'
        {KUBECTL} delete pod vault-2 --wait=false
    """)
    wait_until(lambda: read_pod(user, "vault-2")["status"]["phase"] != "Running", "the pod ends", deadline_s=240)
    pod = read_pod(user, "vault-2")
    ended = {name: state["terminated"] for name, state in list_states(pod).items()}
    assert {name: state["exitCode"] for name, state in ended.items()} == dict.fromkeys(ended, 0)
    assert ended["server"]["finishedAt"] <= min(ended[name]["finishedAt"] for name in SIDECARS)
    user.run(f"""{KUBECTL} patch pod vault-2 --type merge --patch '{{"metadata": {{"finalizers": null}}}}'""")
    wait_until(
        lambda: user.attempt(f"{KUBECTL} wait pod/vault-2 --for=condition=Ready").returncode == 0,
        "it is back",
        deadline_s=240,
    )
    assert read_pod(user, "vault-2")["metadata"]["uid"] != pod["metadata"]["uid"]
    wait_for_voters(user)


def check_no_restarts(user: User) -> None:
    """No container of any pod was restarted, or killed for its memory."""
    for pod in user.read(f"{KUBECTL} get pods --output json")["items"]:
        for container in list_containers(pod):
            where = f"{pod['metadata']['name']}/{container['name']}"
            assert container["restartCount"] == 0, where
            assert container["state"].get("terminated", {}).get("reason") != "OOMKilled", where


def run_job(user: User, name: str) -> None:
    """Run the job of a CronJob; its first pod must succeed."""
    user.run(f"{KUBECTL} create job {name} --from=cronjob/vault-{name}")

    def read_status() -> dict[str, Any]:
        return user.read(f"{KUBECTL} get job {name} --output json")["status"]

    wait_until(lambda: {"succeeded", "failed"} & set(read_status()), f"the job {name} ends", deadline_s=240)
    assert "failed" not in read_status(), user.run(f"{KUBECTL} logs job/{name} --all-containers --ignore-errors")


def wait_for_voters(user: User) -> None:
    """Wait until autopilot has three healthy voters."""

    def list_voters() -> list[str]:
        servers = user.read("vault read -format=json sys/storage/raft/autopilot/state")["data"]["servers"]
        return sorted(name for name, server in servers.items() if server["healthy"] and server["status"] != "non-voter")

    wait_until(lambda: list_voters() == SERVERS, "three healthy voters", deadline_s=240)


def read_pod(user: User, name: str) -> dict[str, Any]:
    """Return a pod."""
    return user.read(f"{KUBECTL} get pod {name} --output json")


def list_containers(pod: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the status of each container of a pod."""
    return [*pod["status"].get("initContainerStatuses", []), *pod["status"].get("containerStatuses", [])]


def list_states(pod: dict[str, Any]) -> dict[str, Any]:
    """Return the state of the server and of each sidecar."""
    return {each["name"]: each["state"] for each in list_containers(pod) if each["name"] in {"server", *SIDECARS}}
