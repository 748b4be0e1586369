"""The two-cluster form, from its rendered files to a secret.

Two real API servers take the manifests and issue tokens. They stop before Vault hears of them, so it cannot ask them.
"""

import re
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from tests.eks.api_server.client import Client
from tests.eks.api_server.cluster import Cluster
from tests.eks.api_server.objects import make_pod, read_objects
from tests.eks.fleets import EXTERNAL_VAULT, change_specs, fleet_of, write_test_lock
from tests.eks.vault import injector
from tests.eks.vault.deployment import ENV, OTHER, Deployment
from tests.eks.vault.external import key_server
from tests.eks.vault.rendering import write_rendered
from tests.support.servers import commands
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.vault.one_node import one_node

pytestmark = [pytest.mark.long, pytest.mark.real_servers, pytest.mark.timeout(600)]
SAMPLE = "secret-sample"
DATADOG = ("datadog-agent", "datadog-cluster-agent", "datadog-cluster-checks-runner")
# Datadog's operator and the user would create these.
FURTHER_ACCOUNTS = (*(("datadog", name) for name in DATADOG), ("billing", "billing"), ("billing", SAMPLE))


@dataclass(frozen=True)
class StoppedCluster:
    """What is left of a cluster: its objects, the pods that ask for an agent, and the tokens that it issued."""

    applied: Cluster
    pods: dict
    tokens: dict

    def token_of(self, namespace, name, audiences=("vault",), _seconds=600):
        return self.tokens[namespace, name, tuple(audiences)]


def run_cluster(env, repository, helm, keys):
    folder = repository / env.name
    objects = read_objects(env, repository, helm, commands.kubectl(folder / "home", folder / "none"))
    with kube_apiserver(folder, issuer=keys.issuer(env.name), within=180) as server, closing(Client(server)) as client:
        cluster = Cluster(env, client, objects)
        cluster.apply_all()
        pods = [pod for manifest, namespace in objects if (pod := make_pod(manifest, namespace))]
        cluster.complaints += [text for pod in pods for text in client.try_create(pod).complaints]
        for account in FURTHER_ACCOUNTS:
            server.service_account(*account)
        tokens = {(SAMPLE, SAMPLE, ()): server.token_of(SAMPLE, SAMPLE)}
        for item in server.ask("GET", "/api/v1/serviceaccounts").expect()["items"]:
            account = item["metadata"]["namespace"], item["metadata"]["name"]
            tokens[*account, ("vault",)] = server.token_of(*account, ["vault"], 3600)
        keys.publish(env.name, server.ask("GET", "/openid/v1/jwks").expect())
    assert not server.server.running
    by_role = {role: pod for pod in pods if (role := injector.read_settings(pod).get("role"))}
    return StoppedCluster(cluster, by_role, tokens)


@pytest.fixture(scope="module")
def company(tmp_path_factory, moto, helm):
    """Both clusters, and Vault after its owner has run the scripts and the commands of nonprod's `secrets.md`."""
    require("vault", "etcd", "kube-apiserver", "kubectl")
    folder = tmp_path_factory.mktemp("company")
    with key_server(folder / "keys") as keys, one_node(folder / "vault", moto) as vault:
        vault.ask("POST", "sys/mounts/teams/kv", {"type": "kv-v2"}).expect()
        specs = keys.write_specs(folder / "platform/eks", shop=True, mount="teams/kv", prefix="aws")
        (specs / EXTERNAL_VAULT["ca"]).write_text(vault.authority.ca.read_text())
        fleet = fleet_of(write_test_lock(change_specs(specs, nonprod={"secops": {}})))
        write_rendered(fleet, specs / "rendered")
        clusters = {env.name: run_cluster(env, folder, helm, keys) for env in fleet.environments}

        deployment = Deployment(specs, clusters[ENV], None, vault)
        lines = [*(f"sh rendered/hub/vault/{name}.sh apply" for name in clusters), *deployment.list_commands()]
        for file in re.findall(r"=@(\S+)", "\n".join(lines)):
            (specs / file).write_text(f"value-of-{file}")
        for line in lines:
            result = deployment.run(line)
            assert result.returncode == 0, result.stderr
        yield deployment, clusters


def log_in(deployment, environment, role, jwt):
    return deployment.vault.nodes[0].ask("POST", f"auth/sightline-{environment}/login", {"role": role, "jwt": jwt})


def run_agent(deployment, pod, root):
    """Run a pod's init container, and return the text of its files."""
    with closing(deployment.make_agent(pod, root, init=True)) as agent:
        agent.start()
        assert agent.ended() == 0, agent.tail()
    return "".join(file.read_text() for file in (root / "vault/secrets").iterdir())


@pytest.mark.parametrize("name", [ENV, OTHER])
def test_the_manifests_and_their_pods_are_accepted(company, name):
    _, clusters = company
    assert clusters[name].applied.complaints == []
    assert SAMPLE in clusters[name].pods


@pytest.mark.parametrize(("role", "secret"), [(SAMPLE, SAMPLE), ("shop-orders", "shop/postgres/orders")])
def test_the_agent_gets_its_secret_and_keeps_the_token(company, tmp_path, role, secret):
    deployment, clusters = company
    (value,) = deployment.vault.ask("GET", f"teams/kv/data/aws/{ENV}/{secret}").expect()["data"]["data"].values()
    assert value in run_agent(deployment, clusters[ENV].pods[role], tmp_path)
    assert Path(f"{tmp_path}{injector.TOKEN_FOLDER}/token").exists()


def test_the_example_of_the_secrets_page_gives_an_application_its_secret(company, tmp_path):
    deployment, _ = company
    (example,) = re.findall("```yaml(.*?)```", (deployment.rendered / ENV / "secrets.md").read_text(), re.DOTALL)
    pod = yaml.safe_load(example)
    pod["metadata"]["namespace"] = "billing"
    assert run_agent(deployment, pod, tmp_path) == "value-of-billing-database.password"


@pytest.mark.parametrize("account", DATADOG)
def test_the_requests_of_datadogs_agent_get_its_key(company, account):
    """They are those of cmd/secret-generic-connector/backend/hashicorp/vault.go."""
    deployment, clusters = company
    (agent,), node = clusters[ENV].applied.of("DatadogAgent"), deployment.vault.nodes[0]
    settings = agent["spec"]["global"]
    session = settings["secretBackend"]["config"]["vault_session"]
    assert session["vault_auth_type"] == "kubernetes"
    assert {"ca.crt": node.site.ca.read_text()} in [item.get("data") for item in clusters[ENV].applied.of("ConfigMap")]

    login = {"jwt": clusters[ENV].token_of("datadog", account), "role": session["vault_kubernetes_role"]}
    token = node.ask("PUT", session["vault_kubernetes_mount_path"], login).expect()["auth"]["client_token"]
    path, key = re.fullmatch(r"ENC\[vault://(.+)#/data/(.+)]", settings["credentials"]["apiKey"]).groups()
    assert node.ask("GET", path, token=token).expect()["data"]["data"][key] == "value-of-datadog.api_key"


@pytest.mark.parametrize(("name", "other"), [(ENV, OTHER), (OTHER, ENV)])
def test_other_clusters_accounts_namespaces_and_audiences_are_refused(company, name, other):
    """Each token differs from a good one in one thing."""
    deployment, clusters = company
    assert log_in(deployment, name, SAMPLE, clusters[name].token_of(SAMPLE, SAMPLE)).ok
    for reason, jwt in (
        ("signature", clusters[other].token_of(SAMPLE, SAMPLE)),
        ('claim "sub"', clusters[name].token_of(SAMPLE, "default")),
        ('claim "sub"', clusters[name].token_of("billing", SAMPLE)),
        ("audience", clusters[name].token_of(SAMPLE, SAMPLE, ())),
    ):
        assert reason in log_in(deployment, name, SAMPLE, jwt).json["errors"][0]


def test_an_application_only_reads_its_own_folder(company):
    deployment, clusters = company
    login = log_in(deployment, ENV, "billing", clusters[ENV].token_of("billing", "billing")).expect()
    own = ["aws/nonprod/billing", "aws/nonprod/billing/a/b"]
    others = ["aws/prod/billing/a", "aws/nonprod/billing-2", "aws/nonprod/datadog", "nonprod/billing/a"]
    paths = [f"teams/kv/data/{path}" for path in own + others]
    answer = deployment.vault.ask(
        "POST", "sys/capabilities-self", {"paths": paths}, token=login["auth"]["client_token"]
    )
    assert [answer.expect()["data"][path] for path in paths] == [["read"]] * 2 + [["deny"]] * 4


def test_the_detector_reads_its_key(company, tmp_path):
    assert company[0].read_keys("secops", tmp_path) == {"api-key": "value-of-datadog.api_key"}
