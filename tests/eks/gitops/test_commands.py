"""What `bootstrap` and `connect` do without a cluster. PATH is empty, so that no program can be run."""

import base64
import json

import pytest

from sightline_core.errors import SightlineError
from sightline_eks.bootstrap.credentials import read_repository_credentials, write_repositories
from sightline_eks.bootstrap.installer import Installer
from sightline_eks.bootstrap.preconditions import find_obstacles
from sightline_eks.bootstrap.steps import plan_steps
from sightline_eks.bootstrap.tunnel import plan_tunnel
from tests.eks.fleets import component, copy_specs, environment, fleet_of
from tests.eks.gitops.helpers import run, write_outputs, write_rendered

OUTPUTS = {
    "ClusterEndpoint": "https://AB12.eks.invalid",
    "CertificateAuthorityData": "Y2E=",
    "AccessHostId": "i-0abc",
    "OidcIssuer": "https://oidc.eks.invalid/id/AB12",
}


@pytest.fixture(autouse=True)
def _no_programs(monkeypatch):
    monkeypatch.setenv("PATH", "")
    monkeypatch.delenv("AWS_PROFILE", raising=False)


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """A deployed and rendered hub that is not for production, and nonprod."""
    specs = copy_specs(tmp_path_factory.mktemp("specs"), hub={"production": False})
    (specs / "prod.yaml").unlink()
    write_outputs(specs, "hub", **OUTPUTS)
    write_rendered(specs)
    return specs


@pytest.mark.slow
def test_a_dry_run_prints_the_steps_and_what_would_be_refused(folder):
    """Policies come before pods, and the injector before the agent."""
    code, out, _ = run("bootstrap", folder, "--env", "nonprod", "--dry-run", "--json")
    data = json.loads(out)["data"]
    installed = [step["step"].split()[1] for step in data["steps"] if step["step"].startswith("install")]
    assert code == 0
    assert installed == ["namespaces", "network-policies", "cert-manager", "vault-injector", "argocd", "argocd-agent"]
    assert [obstacle["message"] for obstacle in data["obstacles"]] == [
        "the output `ClusterEndpoint` of `nonprod` is missing",
        "the certificate of the hub's CA is missing",
    ]


@pytest.mark.parametrize("names", [[], ["--env=hub", "--env=nonprod"]])
def test_exactly_one_environment_is_needed(folder, names):
    """There is no default, and the last of two is not taken."""
    code, _, err = run("bootstrap", folder, "--dry-run", *names)
    assert code == 2
    assert "--env" in err


@pytest.mark.slow
def test_missing_tools_are_named(folder):
    """Both at once."""
    code, _, err = run("bootstrap", folder, "--env", "hub", "--yes")
    assert (code, err.splitlines()[0]) == (2, "error: kubectl is not installed")


@pytest.mark.slow
def test_a_changed_rendered_file_is_an_obstacle(folder):
    """Argo CD would apply something else than the bootstrap."""
    hub, file = fleet_of(folder).hub, folder / "rendered/hub/kubernetes/argocd/values.yaml"
    text = file.read_text()
    file.write_text(text + "dex: {enabled: true}\n")
    try:
        (obstacle,) = find_obstacles(hub, folder, folder / "rendered")
    finally:
        file.write_text(text)
    assert obstacle.why == "hub/kubernetes/argocd/values.yaml"


@pytest.mark.slow
def test_unresolved_images_are_listed_for_production(tmp_path):
    """Also those of components that Argo CD installs later."""
    found = {obstacle.message: obstacle.why for obstacle in find_obstacles(environment("prod"), tmp_path, tmp_path)}
    assert "karpenter" in found["`prod` is a production environment, and has images without a digest"]


def test_a_managed_cluster_gets_nothing_from_the_working_tree():
    """Renewing prod's certificates from main must not bypass its pin."""
    assert {step.kind for step in plan_steps(environment("prod"), managed=True).changes} == {"write"}


@pytest.mark.parametrize(
    "text", ["password: hunter2", "hunter2", "username: me\npassword: 'hunter2", "sshPrivateKey: hunter2"]
)
def test_invalid_credentials_are_not_quoted(tmp_path, text):
    """A missing key, no mapping, invalid YAML, and a key for HTTPS."""
    (tmp_path / "git.yaml").write_text(text)
    with pytest.raises(SightlineError) as caught:
        read_repository_credentials(tmp_path / "git.yaml", "https://git.example.com/a")
    assert "hunter2" not in caught.value.frame()


def test_a_key_for_ssh_is_kept_as_it_is(tmp_path):
    """With its last line break, without which ssh refuses it."""
    (tmp_path / "git.yaml").write_text("sshPrivateKey: |\n  one\n  two\n")
    data = read_repository_credentials(tmp_path / "git.yaml", "git@git.example.com:a.git")
    assert base64.b64decode(data["sshPrivateKey"]) == b"one\ntwo\n"


class Secrets(dict):
    """A cluster that has only Secrets."""

    def get(self, _kind, _namespace, name):
        return super().get(name)

    def apply(self, text, _manager):
        self[json.loads(text)["metadata"]["name"]] = json.loads(text)


def test_each_repository_has_its_own_credentials_and_a_spoke_gets_only_those_it_needs(tmp_path):
    urls, file = ["https://git.example.com/a", "git@git.example.com:b", "https://git.example.com/c"], tmp_path / "git"
    hub, spoke, password = Secrets(), Secrets(), "username: me\npassword: hunter2"
    for text in (password, f"url: {urls[1]}\nsshPrivateKey: key", f"url: {urls[2]}\n{password}"):
        file.write_text(text)
        write_repositories(hub, urls, read_repository_credentials(file, *urls), None)
    write_repositories(spoke, urls[:2], None, hub)
    assert [base64.b64decode(each["data"]["url"]).decode() for each in hub.values()] == urls
    assert list(spoke.items()) == list(hub.items())[:2]
    with pytest.raises(SightlineError, match="`url` is not a repository of this environment"):
        read_repository_credentials(file, *urls[:2])


@pytest.mark.parametrize(
    ("why", "attempts"), [("failed calling webhook", 11), (".status.conditions accessor error", 11), ("is invalid", 1)]
)
def test_only_what_is_too_early_is_tried_again(why, attempts):
    """Until the time is up."""
    times = [0]

    class Refusing:
        def apply(self, *_):
            raise SightlineError("kubectl failed", why=why)

    installer = Installer(Refusing(), 20, lambda: times[-1], lambda pause: times.append(times[-1] + pause))
    with pytest.raises(SightlineError):
        installer.install(component(environment("hub"), "namespaces"), "", wait=False)
    assert len(times) == attempts


@pytest.mark.slow
def test_connect_forwards_a_local_port_to_the_endpoint(folder):
    """The context has that port, the endpoint's name and the profile."""
    code, out, _ = run("connect", folder, "--env", "hub", "--profile", "admin", "--dry-run")
    assert code == 0
    assert "--server=https://127.0.0.1:16443 --tls-server-name=ab12.eks.invalid" in out
    assert "--exec-arg=--profile=admin" in out
    assert "--target=i-0abc" in out
    assert '{"host": ["ab12.eks.invalid"], "portNumber": ["443"], "localPortNumber": ["16443"]}' in out


@pytest.mark.known_harm
@pytest.mark.slow
def test_an_invalid_output_does_not_reach_a_command(tmp_path):
    """The file is named."""
    write_outputs(copy_specs(tmp_path), "hub", **OUTPUTS | {"AccessHostId": "None"})
    with pytest.raises(SightlineError, match="`AccessHostId` of `hub` is invalid"):
        plan_tunnel(fleet_of(tmp_path).hub, tmp_path, "hub", None, "")
