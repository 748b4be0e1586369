"""The owner's steps against a real API server that has an Argo CD, and the bootstrap of a spoke without access to it.

That Argo CD is a stand-in, unless SIGHTLINE_ARGOCD_MANIFESTS names upstream's install.yaml. So are the spoke's charts,
unless SIGHTLINE_CHARTS has them. No pod runs.
"""

import json
import os
import re
import shutil
import ssl
import subprocess
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import urlsplit

import pytest
import trustme
from cryptography import x509

from sightline_core import yaml_writer
from sightline_eks.bootstrap.credentials import decode
from sightline_kube.builders import build_object
from tests.eks.fleets import EXTERNAL_ARGOCD, copy_external_specs, sample, write_test_lock
from tests.eks.gitops.foreign import read_objects
from tests.eks.gitops.helpers import find_upstream_charts, run, write_outputs, write_rendered
from tests.eks.gitops.stand_ins import play_controllers, read_secret, write_charts
from tests.eks.gitops.test_external import AGENT, write_specs
from tests.eks.gitops.test_real_bootstrap import encode_ca
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.servers.program import need

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(600)]

NAMESPACE, PRINCIPAL, ARGO = "delivery", "sightline-acme-principal", "argoproj.io/v1alpha1"
APPLICATION = {"project": "prod", "destination": {"name": "prod"}, "source": {"repoURL": "https://git.invalid/a.git"}}


def build_deployment(name, image):
    labels = {"app.kubernetes.io/name": name}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": image}]}}
    spec = {"selector": {"matchLabels": labels}, "template": pod}
    return build_object("apps/v1", "Deployment", name, labels=labels, spec=spec)


def list_their_objects():
    for name in ("prod", "acme-prod", "prod-platform", "gitops", "default"):
        yield build_object(ARGO, "AppProject", name, spec={"destinations": [{"server": "*", "namespace": "*"}]})
        yield build_object(ARGO, "Application", name, spec=APPLICATION)
    generators = [{"matrix": {"generators": [{"clusters": {}}]}}]
    spec = {"generators": generators, "template": {"metadata": {}, "spec": APPLICATION}}
    yield build_object(ARGO, "ApplicationSet", "prod", spec=spec)
    for name, kind in (("cluster-prod", "cluster"), ("repository", "repository")):
        labels = {"argocd.argoproj.io/secret-type": kind}
        yield build_object("v1", "Secret", name, labels=labels, stringData={"name": "prod"})


class Owner:
    """Runs the owner's commands in the owner's cluster."""

    def __init__(self, server, home):
        self.server, self.home = server, home
        (home / "bin").mkdir()
        for name in ("kubectl", "helm"):
            (home / "bin" / name).symlink_to(Path(need(name)).absolute())
        path = f"{home / 'bin'}{os.pathsep}{os.environ['PATH']}"
        self.variables = {"PATH": path, "HOME": str(home), "KUBECONFIG": str(server.kubeconfig(home / "kubeconfig"))}
        self.context = self.kubectl("config", "current-context").strip()

    def run(self, *command, stdin=""):
        return subprocess.run(command, input=stdin, env=self.variables, capture_output=True, text=True, check=False)

    def kubectl(self, *arguments, stdin=""):
        done = self.run("kubectl", f"--namespace={NAMESPACE}", *arguments, stdin=stdin)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def apply(self, *objects):
        self.kubectl("apply", "--server-side", "--field-manager=test", "-f-", stdin=yaml_writer.dump(*objects))

    def prepare(self, specs, folder):
        return self.run("sh", specs / "rendered/hub/argocd/prepare.sh", self.context, folder)


@pytest.fixture(scope="module")
def owner(tmp_path_factory):
    require("etcd", "kube-apiserver", "kubectl", "helm")
    home = tmp_path_factory.mktemp("owner")
    charts = write_charts(home / "charts", sample().versions)
    with kube_apiserver(home / "server") as server:
        server.namespace(NAMESPACE, "restricted")
        owner = Owner(server, home)
        manifests = os.environ.get("SIGHTLINE_ARGOCD_MANIFESTS") or charts / "argo-cd/templates"
        owner.kubectl("apply", "--server-side", "-f", manifests)
        # `kubectl wait` fails while a CRD has no conditions.
        owner.kubectl("wait", "--for=jsonpath={.status.acceptedNames.kind}", "crds", "--all")
        owner.kubectl("wait", "--for=condition=Established", "crds", "--all")
        owner.apply(build_object("v1", "ConfigMap", "argocd-cm"), *list_their_objects())
        yield owner


@pytest.fixture(scope="module")
def installed(owner):
    specs, handover = write_specs(owner.home / "specs", namespace=NAMESPACE), owner.home / "hand over"
    (specs / "argocd-ca.crt").unlink()
    write_rendered(write_test_lock(specs))
    before = read_objects(owner.server)
    prepared = owner.prepare(specs, handover)
    assert prepared.returncode == 0, prepared.stderr
    owner.kubectl("apply", "--server-side", "--warnings-as-errors", "-R", "-f", specs / "rendered/hub/argocd")
    after = read_objects(owner.server)
    return SimpleNamespace(specs=specs, handover=handover, prepared=prepared, before=before, after=after)


def shake_hands(folder, server, client, host):
    """Connect two Secrets by TLS 1.3 in memory. It is mutual if the client has a key."""
    up, down, ends = ssl.MemoryBIO(), ssl.MemoryBIO(), []
    for secret, protocol in ((client, ssl.PROTOCOL_TLS_CLIENT), (server, ssl.PROTOCOL_TLS_SERVER)):
        context = ssl.SSLContext(protocol)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.load_verify_locations(cadata=secret["ca.crt"])
        if "tls.key" in client:
            context.verify_mode = ssl.CERT_REQUIRED
        if "tls.key" in secret:
            (folder / "pair.pem").write_text(secret["tls.crt"] + secret["tls.key"])
            context.load_cert_chain(folder / "pair.pem")
        ends.append(context)
    ends = [ends[0].wrap_bio(down, up, server_hostname=host), ends[1].wrap_bio(up, down, server_side=True)]
    for end in ends:
        with suppress(ssl.SSLWantReadError):
            end.do_handshake()
    for end in ends:
        end.do_handshake()


def read_handover(folder):
    names = {"ca.crt": "ca.crt", "tls.crt": "prod.crt", "tls.key": "prod.key"}
    return {key: (folder / name).read_text() for key, name in names.items()}


def load(secret):
    return x509.load_pem_x509_certificate(secret["tls.crt"].encode())


@pytest.mark.known_harm
def test_each_existing_object_is_unchanged_and_none_is_selected(installed):
    assert {name: installed.after[name] for name in installed.before} == installed.before
    added = {name: item for name, item in installed.after.items() if name not in installed.before}
    assert [name for name in added if "sightline-acme" not in name] == []
    selectors = [item["spec"]["podSelector"] for name, item in added.items() if name.startswith("NetworkPolicy")]
    assert selectors == [{"matchLabels": {"app.kubernetes.io/name": PRINCIPAL}}]
    assert "the ApplicationSet prod may select the new clusters" in installed.prepared.stderr


def test_the_principal_has_its_secrets_and_admits_the_agent(owner, installed, tmp_path):
    pod = installed.after[f"Deployment {NAMESPACE}/{PRINCIPAL}"]["spec"]["template"]["spec"]
    names = {volume["name"]: volume["secret"]["secretName"] for volume in pod["volumes"] if "secret" in volume}
    secrets = {folder: read_secret(owner.server, NAMESPACE, name) for folder, name in names.items()}
    arguments, client = " ".join(pod["containers"][0]["args"]), read_handover(installed.handover)
    mounted = {(folder, key) for folder, data in secrets.items() for key in data}
    assert set(re.findall(r"=/tls/(\S+)/(\S+)", arguments)) == mounted
    shake_hands(tmp_path, secrets["grpc"], client, "argocd-agent.acme.com")
    assert re.search(re.search(r"mtls:subject:(\S+)", arguments)[1], load(client).subject.rfc4514_string())[1] == AGENT
    assert (installed.handover / "prod.key").stat().st_mode & 0o077 == 0
    cluster = read_secret(owner.server, NAMESPACE, f"cluster-{AGENT}")
    config = json.loads(cluster["config"])["tlsClientConfig"]
    fields = {"ca.crt": "caData", "tls.crt": "certData", "tls.key": "keyData"}
    viewer = {key: decode(config[field]) for key, field in fields.items()}
    shake_hands(tmp_path, secrets["resource-proxy"], viewer, urlsplit(cluster["server"]).hostname)


@pytest.mark.usefixtures("installed")
def test_the_principal_can_change_only_our_applications(owner):
    def annotate(target):
        user = f"--as=system:serviceaccount:{NAMESPACE}:{PRINCIPAL}"
        return owner.run("kubectl", "annotate", "-n", NAMESPACE, user, "--dry-run=server", target, "a=b").stderr

    labels = {"sightline.dev/argocd-agent": "true"}
    owner.apply(build_object(ARGO, "Application", f"{AGENT}-shop", labels=labels, spec=APPLICATION))
    # The API server loads a new policy within a second.
    assert any("changes only Applications with the label" in annotate("application/prod") for _ in range(100))
    assert annotate(f"application/{AGENT}-shop") == ""
    for target in ("appproject/prod", "secret/repository", "configmap/argocd-cm"):
        assert "forbidden" in annotate(target)
    owner.kubectl("annotate", "--dry-run=server", "application/prod", "a=b")


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("obstacle", "message"),
    [
        (build_deployment("argocd-application-controller", "argocd:v3.3.9"), "to 3.4 or later"),
        (build_deployment("argocd-agent-principal", "argocd-agent:v0.9.0"), "has a principal already"),
        (build_object("v1", "ConfigMap", "argocd-gpg-keys-cm", data={"A": "key"}), "ignore-sync=true"),
    ],
)
def test_the_script_refuses_before_any_change(owner, installed, tmp_path, obstacle, message):
    owner.apply(obstacle)
    before = read_objects(owner.server)
    done = owner.prepare(installed.specs, tmp_path / "new")
    after = read_objects(owner.server)
    owner.kubectl("delete", obstacle["kind"], obstacle["metadata"]["name"])
    assert (done.returncode, message in done.stderr) == (1, True), done.stderr
    assert after == before


@pytest.mark.known_harm
def test_an_existing_principal_keeps_its_ca(owner, tmp_path):
    fields = EXTERNAL_ARGOCD | {"namespace": NAMESPACE, "principal": "existing"}
    specs = copy_external_specs(tmp_path / "specs", hub={"company": "other", "argocd": fields})
    write_rendered(specs)
    assert "with your own PKI" in owner.prepare(specs, tmp_path / "new").stderr
    authority = trustme.CA(key_type=trustme.KeyType.RSA)
    pair = {"tls.crt": authority.cert_pem.bytes().decode(), "tls.key": authority.private_key_pem.bytes().decode()}
    owner.apply(build_object("v1", "Secret", "argocd-agent-ca", stringData=pair))
    before = read_objects(owner.server)
    assert owner.prepare(specs, tmp_path / "new").returncode == 0
    owner.kubectl("apply", "--server-side", "-R", "-f", specs / "rendered/hub/argocd/manifests")
    after = read_objects(owner.server)
    assert {name: after[name] for name in before} == before
    assert {name.split()[0] for name in after.keys() - before.keys()} == {"Secret", "AppProject", "ApplicationSet"}
    load(read_handover(tmp_path / "new")).verify_directly_issued_by(load(pair))

    owner.apply(
        build_object("v1", "ConfigMap", "argocd-agent-params", data={"principal.destination-based-mapping": "false"})
    )
    assert "maps agents by namespace" in owner.prepare(specs, tmp_path / "next").stderr
    owner.apply(build_deployment("argocd-agent-principal", "argocd-agent:v0.8.1"))
    refusal = owner.prepare(specs, tmp_path / "next").stderr
    owner.kubectl("delete", "deployment/argocd-agent-principal")
    assert "the versions must be equal" in refusal


@pytest.mark.long
def test_a_spoke_is_bootstrapped_and_renewed_without_the_hub(owner, installed, tmp_path, monkeypatch):
    charts = find_upstream_charts("argo-cd", "cert-manager", "vault-injector") or owner.home / "charts"

    def bootstrap(*options):
        fixed = ("--env=prod", f"--context={owner.context}", f"--charts={charts}", "--yes")
        code, out, err = run("bootstrap", installed.specs, *fixed, "--timeout=1m", *options)
        assert "PRIVATE KEY" not in out + err
        return code, err

    def read_certificates():
        return [read_secret(spoke, "argocd", name) for name in ("argocd-agent-client-tls", "argocd-redis-tls")]

    # With this routing, a webhook without pods fails without a connection to its Service's address.
    routing = ["--enable-aggregator-routing"]
    with kube_apiserver(tmp_path / "spoke", arguments=routing) as spoke, play_controllers(spoke):
        for name, value in (owner.variables | {"KUBECONFIG": str(spoke.kubeconfig(tmp_path / "config"))}).items():
            monkeypatch.setenv(name, value)
        write_outputs(installed.specs, "prod", ClusterEndpoint=spoke.url, CertificateAuthorityData=encode_ca(spoke))
        write_rendered(installed.specs)
        shutil.copy(installed.handover / "ca.crt", installed.specs / "argocd-ca.crt")
        assert "has no certificate yet" in bootstrap()[1]
        code, text = bootstrap("--certificates", installed.handover)
        assert code == 0, text
        first = read_certificates()
        assert bootstrap()[0] == 0
        assert read_certificates() == first
        assert owner.prepare(installed.specs, tmp_path / "renewed").returncode == 0
        assert bootstrap("--certificates", tmp_path / "renewed")[0] == 0
        client, redis = read_certificates()
    assert load(redis).not_valid_after_utc == load(client).not_valid_after_utc > load(first[0]).not_valid_after_utc
    shake_hands(tmp_path, redis, {"ca.crt": first[1]["ca.crt"]}, "argocd-redis")
    principal = read_secret(owner.server, NAMESPACE, "sightline-acme-grpc")
    for agent in (first[0], client):
        shake_hands(tmp_path, principal, agent, "argocd-agent.acme.com")
