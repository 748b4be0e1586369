"""From a service account of a real API server to the files that the real `vault agent` renders for its pod."""

import hashlib
import re
import time

import pytest

from sightline_eks.component_registry import components_of
from tests.eks.fleets import environment
from tests.eks.vault import injector
from tests.support.servers.fixtures import require

pytestmark = [pytest.mark.long, pytest.mark.real_servers, pytest.mark.timeout(300)]
ENV, OTHER, SAMPLE = "nonprod", "prod", "secret-sample"


@pytest.fixture(scope="module")
def deployment(tmp_path_factory, moto):
    require("vault", "etcd", "kube-apiserver", "kube-controller-manager", "kubectl")
    from tests.eks.vault.deployment import deploy

    with deploy(tmp_path_factory.mktemp("deployment"), moto) as made:
        yield made


@pytest.fixture(scope="module")
def pods(deployment):
    """The pods that ask for an agent, by the name of their workload. Their service accounts exist."""
    served = [part.name for part in components_of(environment(ENV)) if part.namespace and part.namespace.injection]
    objects = [each for name in served for each in deployment.read_objects(name)]
    deployment.create([each for each in objects if each["kind"] == "ServiceAccount"])
    found = {}
    for each in objects:
        template = each.get("spec", {}).get("template")
        if template and injector.read_settings(template).get("agent-inject") == "true":
            metadata = template["metadata"] | {key: each["metadata"][key] for key in ("name", "namespace")}
            for claim in (claim["metadata"]["name"] for claim in each["spec"].get("volumeClaimTemplates", ())):
                template["spec"]["volumes"].append({"name": claim, "persistentVolumeClaim": {"claimName": claim}})
            found[metadata["name"]] = {"apiVersion": "v1", "kind": "Pod", **template, "metadata": metadata}
    return found


@pytest.fixture
def sample(deployment, pods, tmp_path):
    """The sample's running sidecar, whose token lasts 4 s, and its file."""
    role = f"auth/kubernetes/{ENV}/role/{SAMPLE}"
    deployment.vault.ask("POST", role, {"token_ttl": 4}).expect()
    agent, file = deployment.make_agent(pods[SAMPLE], tmp_path), tmp_path / "vault/secrets/greeting"
    try:
        agent.start()
        agent.until(file.exists, what="render the secret")
        yield agent, file
    finally:
        agent.close()
        deployment.vault.ask("POST", role, {"token_ttl": "15m"}).expect()


def test_vault_has_all_of_the_rendered_spec(deployment):
    """After `apply`, the plan is empty."""
    done = deployment.run("sightline vault plan cluster.yaml")
    assert done.returncode == 0, done.stdout + done.stderr


def test_each_role_of_an_injected_namespace_has_a_workload(pods):
    """So the tests below miss none."""
    parts = [part for part in components_of(environment(ENV)) if part.namespace and part.namespace.injection]
    roles = {role.name for part in parts for role in part.vault_roles}
    assert {injector.read_settings(pod)["role"] for pod in pods.values()} == roles > {SAMPLE}


def test_the_init_container_of_each_workload_renders_all_its_secrets(deployment, pods, tmp_path):
    """With only the secrets of secrets.md, it ends with 0, and its files have the value of each key of its role."""
    roles = {role.name: role for part in components_of(environment(ENV)) for role in part.vault_roles}
    for name, pod in pods.items():
        agent = deployment.make_agent(pod, tmp_path / name, init=True)
        try:
            agent.start()
            assert agent.ended() == 0, name
        finally:
            agent.close()
        text = "".join(file.read_text() for file in (tmp_path / name / "vault/secrets").iterdir())
        for secret in roles[injector.read_settings(pod)["role"]].secrets:
            for value in deployment.read_secret(secret.path).values():
                # Redis gets the hashes of its passwords.
                assert value in text or hashlib.sha256(value.encode()).hexdigest() in text, (name, secret.path)


def test_the_commands_of_the_secrets_page_write_each_key_and_replace_nothing(deployment):
    """Random values differ from each other, and end without a line break."""
    secrets = {each for part in components_of(environment(ENV)) for role in part.vault_roles for each in role.secrets}
    stored = {secret: deployment.read_secret(secret.path, version=1) for secret in secrets}
    assert all(set(secret.keys) <= set(data) for secret, data in stored.items())
    random = [data[secret.keys[0]] for secret, data in stored.items() if secret.random]
    assert len(set(random)) == len(random) > 0
    assert all(re.fullmatch("[0-9a-f]{64}", value) for value in random)
    assert "check-and-set" in deployment.run(deployment.list_commands()[-1]).stderr


def test_injected_pods_are_admitted_to_their_namespaces(deployment, pods):
    """The restricted profile and the quota accept the agents, but not in a pod without a seccomp profile."""

    def create(pod):
        return deployment.kube.ask("POST", f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods?dryRun=All", pod)

    for pod in pods.values():
        create(injector.inject(pod, deployment.values)).expect()
    unconfined = injector.inject(pods[SAMPLE], deployment.values)
    del unconfined["spec"]["securityContext"]["seccompProfile"]
    assert "vault-agent" in create(unconfined).json["message"]


def test_the_sidecar_renews_its_token_and_renders_a_new_version(deployment, sample, tmp_path):
    """The same token works after its first TTL. A version without the key leaves the file, and the agent, alone."""
    agent, file = sample
    token = (tmp_path / "home/vault/.vault-token").read_text()
    first_expiry = time.monotonic() + 4
    path = f"secret/data/{ENV}/{SAMPLE}"

    before = file.read_text()
    deployment.vault.ask("POST", path, {"data": {"other": "x"}}).expect()
    agent.until(lambda: "map has no entry for key" in agent.tail(), what="miss the key")
    assert file.read_text() == before

    value = "hello again"
    version = deployment.vault.ask("POST", path, {"data": {"greeting": value}}).expect()["data"]["version"]
    agent.until(lambda: file.read_text() == f"version {version}\n{value}\n", what="render the new version")

    agent.until(lambda: time.monotonic() > first_expiry + 1, what="outlive its token")
    assert deployment.vault.ask("GET", path, token=token).ok
    # As the injector's preStop hook does.
    assert deployment.run("vault token revoke -self", token=token).returncode == 0
    assert deployment.vault.ask("GET", path, token=token).status == 403


def test_an_agent_without_the_hubs_ca_sends_no_token(deployment, pods, tmp_path):
    """So it is harmless while `outputs/ca.crt` is pending."""
    agent = deployment.make_agent(pods[SAMPLE], tmp_path, init=True, variables={})
    try:
        agent.start()
        agent.until(lambda: "certificate signed by unknown authority" in agent.tail(), what="refuse Vault")
    finally:
        agent.close()


@pytest.mark.usefixtures("pods")
def test_other_accounts_audiences_and_clusters_cannot_log_in(deployment):
    """Each differs from a good login in one thing, and Vault names that one."""
    kube = deployment.kube
    kube.service_account(SAMPLE, "other")
    kube.service_account("vault-injector", SAMPLE)
    good = kube.token_of(SAMPLE, SAMPLE, ["vault"])
    assert deployment.log_in(ENV, SAMPLE, good).ok
    attempts = {
        "service account name not authorized": (ENV, kube.token_of(SAMPLE, "other", ["vault"])),
        "namespace not authorized": (ENV, kube.token_of("vault-injector", SAMPLE, ["vault"])),
        "invalid audience": (ENV, kube.token_of(SAMPLE, SAMPLE)),
        "invalid issuer": (OTHER, good),
    }
    for reason, (env, jwt) in attempts.items():
        answer = deployment.log_in(env, SAMPLE, jwt)
        assert not answer.ok
        assert reason in answer.json["errors"][0]


def test_each_role_reads_its_own_secrets_and_no_others(deployment, pods):
    """Neither those of its neighbours nor its own in prod, and it writes none."""
    paths = {}
    for part in components_of(environment(ENV)):
        paths |= {role.name: {secret.path for secret in role.secrets} for role in part.vault_roles}
    everything = {f"secret/data/{env}/{path}" for env in (ENV, OTHER) for own in paths.values() for path in own}
    for pod in pods.values():
        role = injector.read_settings(pod)["role"]
        jwt = deployment.kube.token_of(pod["metadata"]["namespace"], pod["spec"]["serviceAccountName"], ["vault"])
        token = deployment.log_in(ENV, role, jwt).expect()["auth"]["client_token"]
        answer = deployment.vault.ask("POST", "sys/capabilities-self", {"paths": sorted(everything)}, token=token)
        allowed = {path: rights for path, rights in answer.expect()["data"].items() if rights != ["deny"]}
        assert allowed == {f"secret/data/{ENV}/{path}": ["read"] for path in paths[role]}
        assert deployment.vault.ask("GET", f"secret/data/{OTHER}/{min(paths[role])}", token=token).status == 403


def test_the_detector_reads_its_key_without_the_injector(deployment, tmp_path):
    deployment.create(deployment.read_objects("secops"))
    assert deployment.read_keys("secops", tmp_path) == {"api-key": deployment.read_secret("datadog")["api_key"]}


def test_the_judge_reads_both_keys_without_the_injector(deployment, tmp_path):
    deployment.create(deployment.read_objects("sightline-canary")[:1])
    assert deployment.read_keys("sightline-canary", tmp_path) == {
        "DD_API_KEY": deployment.read_secret("datadog")["api_key"],
        "DD_APP_KEY": deployment.read_secret("sightline-canary")["app_key"],
    }
