"""`bootstrap` with kubectl and helm against two real API servers.

The charts are stand-ins, unless SIGHTLINE_CHARTS has the real ones. No pod runs, and so neither does Argo CD.
"""

import base64
import json
import os
import re
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace

import pytest

from sightline_eks.bootstrap.kubectl import Cluster
from tests.eks.fleets import copy_specs, sample, write_test_lock
from tests.eks.gitops import foreign
from tests.eks.gitops.helpers import find_upstream_charts, run, write_outputs, write_rendered
from tests.eks.gitops.stand_ins import EXPIRES, play_controllers, read_secret, write_charts
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.servers.program import need

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(600)]

TOKEN = "token-for-git"
MARK = "/api/v1/namespaces/kube-system/configmaps/sightline-environment"
REPO_SERVER = "/apis/apps/v1/namespaces/argocd/deployments/argocd-repo-server"


def encode_ca(server):
    return base64.b64encode(server.ca.read_bytes()).decode()


def write_kubeconfig(file, hub, prod):
    def tunnel(server, name):
        return {"server": server.url, "tls-server-name": f"{name}.eks.invalid", "certificate-authority": str(server.ca)}

    contexts = {
        "hub": (tunnel(hub, "hub"), hub.token),
        "prod": (tunnel(prod, "prod"), prod.token),
        "viewer": (tunnel(hub, "hub"), "viewer"),
        "other-ca": (tunnel(prod, "hub"), prod.token),
        "unverified": ({"server": hub.url, "insecure-skip-tls-verify": True}, hub.token),
    }
    config = {
        "clusters": [{"name": name, "cluster": cluster} for name, (cluster, _) in contexts.items()],
        "users": [{"name": name, "user": {"token": token}} for name, (_, token) in contexts.items()],
        "contexts": [{"name": name, "context": {"cluster": name, "user": name}} for name in contexts],
    }
    file.write_text(json.dumps({"apiVersion": "v1", "kind": "Config", **config}))


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    require("etcd", "kube-apiserver", "kubectl", "helm")
    home = tmp_path_factory.mktemp("home")
    folder = copy_specs(home / "specs")
    (folder / "nonprod.yaml").unlink()
    write_test_lock(folder)
    (home / "git.yaml").write_text(f"username: argocd\npassword: {TOKEN}\n")
    charts = find_upstream_charts("argo-cd", "cert-manager", "vault-injector")
    charts = charts or write_charts(home / "charts", sample().versions)
    with ExitStack() as stack:
        servers = {}
        for name in ("hub", "prod"):
            # With this routing, a webhook without pods fails without a connection to its Service's address.
            options = {"arguments": ["--enable-aggregator-routing"], "accounts": ["viewer,viewer,viewer,viewers"]}
            server = servers[name] = stack.enter_context(
                kube_apiserver(home / name, names=[f"{name}.eks.invalid"], **options)
            )
            stack.enter_context(play_controllers(server))
            outputs = {"ClusterEndpoint": f"https://{name.upper()}.eks.invalid", "AccessHostId": "i-0abc"}
            write_outputs(folder, name, CertificateAuthorityData=encode_ca(server), **outputs)
        write_rendered(folder)
        write_kubeconfig(home / "kubeconfig", **servers)
        (home / "bin").mkdir()
        for name in ("kubectl", "helm"):
            (home / "bin" / name).symlink_to(Path(need(name)).absolute())
        patch = stack.enter_context(pytest.MonkeyPatch.context())
        patch.setenv("PATH", f"{home / 'bin'}{os.pathsep}{os.defpath}")
        patch.setenv("HOME", str(home))
        patch.setenv("KUBECONFIG", str(home / "kubeconfig"))
        yield SimpleNamespace(home=home, folder=folder, charts=charts, **servers)


@pytest.fixture(scope="module")
def bootstrap(world):
    def call(name, *options):
        fixed = (f"--env={name}", f"--charts={world.charts}", "--timeout=1m")
        code, out, err = run("bootstrap", world.folder, *fixed, *options)
        return code, out + err

    return call


@pytest.fixture(scope="module")
def hub_runs(world, bootstrap):
    """A run in which a quota refuses the first Secret, and the next one."""
    world.hub.namespace("argocd")
    quotas, none = "/api/v1/namespaces/argocd/resourcequotas", {"secrets": "0"}
    quota = world.hub.ask("POST", quotas, {"metadata": {"name": "q"}, "spec": {"hard": none}}).expect()
    world.hub.ask("PUT", f"{quotas}/q/status", quota | {"status": {"hard": none, "used": none}}).expect()
    failed = bootstrap("hub", "--yes")
    world.hub.ask("DELETE", f"{quotas}/q").expect()
    resumed = bootstrap("hub", "--yes", f"--repository-credentials={world.home / 'git.yaml'}")
    write_rendered(world.folder)
    return failed, resumed


@pytest.fixture(scope="module")
def adoption(world, hub_runs, bootstrap):
    """Runs without and with --adopt on a spoke that a team already uses, and the spoke's objects around them."""
    assert hub_runs[1][0] == 0, hub_runs[1][1]
    foreign.fill(Cluster("prod"))
    before = foreign.read_objects(world.prod)
    refused = bootstrap("prod", "--yes", "--reinstall")
    unchanged = foreign.read_objects(world.prod)
    adopted = bootstrap("prod", "--yes", "--adopt")
    after = foreign.read_objects(world.prod)
    return SimpleNamespace(before=before, refused=refused, unchanged=unchanged, adopted=adopted, after=after)


@pytest.fixture(scope="module")
def spoke_run(adoption):
    code, text = adoption.adopted
    assert code == 0, text
    return text


@pytest.mark.costly_except("options0-it is for prod.eks.invalid")
@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--yes", "--context=prod"], "it is for prod.eks.invalid"),
        (["--yes", "--context=other-ca"], "its CA is not the one in the stack's outputs"),
        (["--yes", "--context=unverified"], "does not verify its server"),
        (["--yes", "--context=missing"], "sightline eks connect --env hub"),
        (["--yes", "--context=viewer"], "you are not an administrator"),
        (["--yes", "--charts=nowhere"], "the chart `cert-manager` is missing"),
        ([], "cannot ask for confirmation"),
    ],
)
def test_a_guard_refuses_before_any_change(world, bootstrap, options, message):
    """The mark is the first change."""
    marks = [each.ask("GET", MARK).json for each in (world.hub, world.prod)]
    code, text = bootstrap("hub", *options)
    assert code == 2
    assert message in text
    assert [each.ask("GET", MARK).json for each in (world.hub, world.prod)] == marks


@pytest.mark.known_harm
def test_the_cluster_of_another_environment_is_refused(world, bootstrap):
    """Even if the outputs were saved under the wrong name."""
    path, mark = f"{MARK}?fieldManager=test&force=true", {"apiVersion": "v1", "kind": "ConfigMap"}
    mark["metadata"] = {"name": "sightline-environment"}
    world.hub.ask("PATCH", path, mark | {"data": {"stack": "sightline-prod"}}).expect()
    code, text = bootstrap("hub", "--yes")
    world.hub.ask("PATCH", path, mark | {"data": {"stack": "sightline-hub"}}).expect()
    assert code == 2
    assert "bootstrapped as `sightline-prod`" in text


@pytest.mark.costly
def test_the_hub_is_resumed_after_a_failure(world, hub_runs):
    """In the end it has the root Application, and the CA is saved without its key."""
    (failed, why), (code, text) = hub_runs
    assert (failed, "exceeded quota" in why) == (2, True), why
    assert code == 0, text
    assert TOKEN not in text
    assert world.hub.ask("GET", "/apis/argoproj.io/v1alpha1/namespaces/argocd/applications/gitops").ok
    assert (world.folder / "outputs/ca.crt").read_text() == world.hub.ca.read_text()


@pytest.mark.known_harm
def test_foreign_objects_are_named_and_nothing_is_changed(adoption):
    code, text = adoption.refused
    assert code == 2
    assert set(re.findall(r"prod: (\w+ \S+)", text.partition("Sightline did not create")[2])) == foreign.IN_THE_WAY
    assert adoption.unchanged == adoption.before


def test_an_adoption_changes_exactly_what_its_plan_says(adoption, spoke_run):
    plan = spoke_run.partition("[1/")[0]
    planned = {
        (name, path)
        for name, lines in re.findall(r"^~ prod: (\w+ \S+).*\n((?:    .*\n)*)", plan, re.MULTILINE)
        for path in re.findall(r"^    (\S+): ", lines, re.MULTILINE)
    }
    changed = {
        (name, path)
        for name, before in adoption.before.items()
        for path in foreign.list_changed_fields(before, adoption.after[name])
    }
    assert changed == planned
    assert {name for name, _ in changed} >= foreign.IN_THE_WAY
    created = {re.sub(r" .*/", " ", name) for name in adoption.after.keys() - adoption.before.keys()}
    announced = {" ".join(found) for found in re.findall(r"^\+ prod: (\w+) (?:\S+/)?(\S+)", plan, re.MULTILINE)}
    assert created <= announced
    assert "~ hub: Secret argocd/cluster-prod\n    data.config: " in plan


@pytest.mark.known_harm
def test_an_adoption_keeps_other_fields_and_shows_no_secret(world, adoption, spoke_run):
    """Only another Argo CD's fields are lost, as planned: it has the same field manager."""
    lost = {name for name in foreign.IN_THE_WAY if "team" not in adoption.after[name]["metadata"]["labels"]}
    assert lost == {"ResourceQuota shop/platform"}
    assert read_secret(world.prod, "argocd", "argocd-redis")["theirs"] == foreign.VALUE
    for value in (foreign.VALUE, TOKEN, read_secret(world.prod, "argocd", "argocd-redis-tls")["tls.key"]):
        assert value not in spoke_run
        assert base64.b64encode(value.encode()).decode() not in spoke_run


@pytest.mark.costly
@pytest.mark.usefixtures("spoke_run")
def test_what_was_created_or_adopted_needs_no_adoption_again(bootstrap):
    _, text = bootstrap("prod", "--reinstall")
    assert " 0 to update" in text
    assert "cannot ask for confirmation" in text


@pytest.mark.costly
@pytest.mark.usefixtures("spoke_run")
def test_a_foreign_secret_is_also_kept_in_a_bootstrapped_cluster(world, bootstrap):
    """It is immutable, so the dry run fails, and the plan says so."""
    secrets = "/api/v1/namespaces/argocd/secrets"
    world.hub.ask("DELETE", f"{secrets}/repository").expect()
    theirs = {"metadata": {"name": "repository"}, "stringData": {"password": foreign.VALUE}, "immutable": True}
    world.hub.ask("POST", f"{secrets}?fieldManager=terraform", theirs).expect()
    code, text = bootstrap("hub", "--yes", f"--repository-credentials={world.home / 'git.yaml'}")
    assert code == 2
    assert "hub: Secret argocd/repository (written by terraform)" in text.partition("Sightline did not create")[2]
    assert "not compared, as the dry run failed" in text


def test_a_spoke_gets_its_own_certificate_and_the_credentials_for_git(world, spoke_run):
    """The hub's cluster secret keeps what Git has, and gets another key than the agent."""
    copy = read_secret(world.prod, "argocd", "argocd-agent-client-tls")
    assert copy == read_secret(world.hub, "argocd", "prod.argocd-agent-client-tls")
    assert (EXPIRES in spoke_run, copy["tls.key"] in spoke_run) == (True, False)
    assert read_secret(world.prod, "argocd", "repository")["password"] == TOKEN
    assert read_secret(world.prod, "argocd", "argocd-secret")["server.secretkey"]
    cluster = read_secret(world.hub, "argocd", "cluster-prod")
    key = base64.b64decode(json.loads(cluster["config"])["tlsClientConfig"]["keyData"]).decode()
    assert (cluster["name"], key) == (
        "prod",
        read_secret(world.hub, "argocd", "prod.argocd-server-client-tls")["tls.key"],
    )


@pytest.mark.long
@pytest.mark.usefixtures("spoke_run")
def test_a_later_run_only_renews_the_certificates(world, bootstrap):
    """Passwords and what Argo CD manages stay as they are."""
    tracked = {"name": "argocd-repo-server", "annotations": {"argocd.argoproj.io/tracking-id": "prod-argocd"}}
    patch = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": tracked}
    world.prod.ask("PATCH", f"{REPO_SERVER}?fieldManager=test", patch).expect()
    renewed = {"apiVersion": "v1", "kind": "Secret", "data": {"tls.crt": base64.b64encode(b"renewed").decode()}}
    renewed["metadata"] = {"name": "prod.argocd-agent-client-tls"}
    path = "/api/v1/namespaces/argocd/secrets/prod.argocd-agent-client-tls?fieldManager=test&force=true"
    world.hub.ask("PATCH", path, renewed).expect()
    password = read_secret(world.prod, "argocd", "argocd-redis")
    code, text = bootstrap("prod", "--yes")
    assert (code, "] install" in text) == (0, False), text
    assert read_secret(world.prod, "argocd", "argocd-agent-client-tls")["tls.crt"] == "renewed"
    assert read_secret(world.prod, "argocd", "argocd-redis") == password


@pytest.mark.known_harm
@pytest.mark.usefixtures("spoke_run")
def test_argo_cd_cannot_delete_data(world):
    """Although it may do everything else, and an administrator can."""
    world.prod.service_account("argocd", "controller")
    world.prod.bind("cluster-admin", "argocd", "controller")
    token, claims = world.prod.token_of("argocd", "controller"), "/api/v1/namespaces/default/persistentvolumeclaims"
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    world.prod.ask("POST", claims, {"metadata": {"name": "data"}, "spec": spec}).expect()
    definition = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/applications.argoproj.io"
    for path in (f"{claims}/data", "/api/v1/namespaces/vault-injector", definition):
        assert "Argo CD deletes no" in world.prod.ask("DELETE", f"{path}?dryRun=All", token=token).body.decode()
        assert world.prod.ask("DELETE", f"{path}?dryRun=All").ok
    assert world.prod.ask("DELETE", f"{REPO_SERVER}?dryRun=All", token=token).ok


@pytest.mark.long
@pytest.mark.usefixtures("spoke_run")
def test_the_context_of_connect_reaches_the_cluster(world, bootstrap):
    """The server's own port stands for the tunnel, and a script for `aws`. A foreign context is kept."""
    status = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "kind": "ExecCredential",
        "status": {"token": world.prod.token},
    }
    for name in ("aws", "session-manager-plugin"):
        (world.home / "bin" / name).write_text(
            f"#!/bin/sh\necho \"$@\" >>{world.home}/calls\necho '{json.dumps(status)}'\n"
        )
        (world.home / "bin" / name).chmod(0o755)
    options = ("connect", world.folder, "--env=prod", f"--port={world.prod.url.rpartition(':')[2]}", "--profile=admin")
    assert "the context `prod` is in use" in run(*options)[2]
    assert run(*options, "--context=tunnel")[0] == 0
    _, text = bootstrap("prod", "--context=tunnel")
    assert "cannot ask for confirmation" in text, "all guards have passed"
    session, token = (world.home / "calls").read_text().splitlines()[:2]
    assert session.startswith("ssm start-session --region=eu-central-1 --profile=admin --target=i-0abc")
    assert token == "eks get-token --cluster-name=prod --output=json --region=eu-central-1 --profile=admin"
