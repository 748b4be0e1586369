"""The rendered files of a fleet on a real Vault and a real API server, which is the cluster of nonprod."""

import base64
import json
import os
import re
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import yaml

from sightline_vault.model import read_spec
from sightline_vault.testing import KmsSeal, by_model
from tests.eks.fleets import copy_specs, fleet_of, write_test_lock
from tests.eks.vault import injector
from tests.eks.vault.rendering import read_cluster_text, write_outputs, write_rendered
from tests.support import fast_yaml
from tests.support.servers import commands, kube_apiserver, vault_cluster
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.vault.audit_socket import audit_socket

ENV, OTHER = "nonprod", "prod"


@dataclass(frozen=True)
class Deployment:
    folder: Path
    kube: kube_apiserver.KubeApiServer
    kubectl: commands.Command
    vault: vault_cluster.VaultCluster

    @property
    def rendered(self):
        return self.folder / "rendered"

    @property
    def values(self):
        return yaml.safe_load((self.rendered / ENV / "kubernetes/vault-injector/values.yaml").read_text())

    @property
    def address(self):
        return self.vault.nodes[0].site.api

    def read_objects(self, component):
        folder = self.rendered / ENV / "kubernetes" / component / "manifests"
        if (folder / "kustomization.yaml").exists():
            texts = [_expect(self.kubectl.run("kustomize", str(folder)))]
        else:
            texts = [file.read_text() for file in sorted(folder.glob("*.yaml"))]
        return [each for text in texts for each in fast_yaml.safe_load_all(text)]

    def create(self, objects):
        _expect(self.kubectl.run("apply", "--server-side", "-f", "-", stdin=yaml.safe_dump_all(objects)))

    def run(self, script, token=""):
        """Run commands in a shell, as an administrator would."""
        path = os.pathsep.join([str(Path(need("vault")).parent), str(Path(sys.executable).parent), os.defpath])
        variables = {"VAULT_ADDR": self.address, "VAULT_CACERT": str(self.vault.authority.ca), "PATH": path}
        variables |= {"VAULT_TOKEN": token or self.vault.root, "HOME": str(self.folder)}
        command = ["/bin/sh", "-ec", script]
        return subprocess.run(
            command, env=variables, cwd=self.folder, capture_output=True, text=True, timeout=120, check=False
        )

    def list_commands(self):
        return re.findall(".*vault kv put .*", (self.rendered / ENV / "secrets.md").read_text())

    def read_secret(self, path, version=0):
        return self.vault.ask("GET", f"secret/data/{ENV}/{path}?version={version}").expect()["data"]["data"]

    def log_in(self, env, role, jwt):
        return self.vault.nodes[0].ask("POST", f"auth/kubernetes/{env}/login", {"role": role, "jwt": jwt})

    def read_keys(self, component, root):
        """Run a component's init container with `root` for its file system, and return the files that it writes."""
        pod = self.read_objects(component)[1]["spec"]["template"]["spec"]
        (container,) = pod["initContainers"]
        for mount in container["volumeMounts"]:
            Path(f"{root}{mount['mountPath']}").mkdir(parents=True)
        (root / "run/vault/token").write_text(self.kube.token_of(component, pod["serviceAccountName"], ["vault"], 600))
        variables = {variable["name"]: variable["value"] for variable in container["env"]}
        path = os.pathsep.join([str(Path(need("vault")).parent), os.defpath])
        variables |= {"VAULT_ADDR": self.address, "PATH": path, "HOME": str(root)}
        command = [word.replace("/run/", f"{root}/run/") for word in container["command"]]
        _expect(subprocess.run(command, env=variables, capture_output=True, text=True, timeout=60, check=False))
        return {file.name: file.read_text() for file in (root / "run/datadog").iterdir()}

    def make_agent(self, pod, root, *, init=False, variables=None):
        """Return the agent of a pod, with `root` for its file system. It reads secrets each second, not each minute."""
        config = injector.configure_agent(pod, self.values, init=init)
        config["vault"]["address"] = self.address
        config["template_config"]["static_secret_render_interval"] = "1s"
        text = re.sub('"(/vault/secrets|/home/vault|/var/run)', rf'"{root}\1', json.dumps(config))
        for folder in ("/vault/secrets", "/home/vault", injector.TOKEN_FOLDER):
            Path(f"{root}{folder}").mkdir(parents=True, exist_ok=True)
        projection = injector.find_token(pod)
        account = pod["metadata"]["namespace"], pod["spec"]["serviceAccountName"]
        token = self.kube.token_of(*account, [projection["audience"]], projection["expirationSeconds"])
        Path(f"{root}{injector.TOKEN_FOLDER}", projection["path"]).write_text(token)
        (root / "config.json").write_text(text)
        variables = injector.list_variables(self.values) if variables is None else variables
        return Server("agent", [need("vault"), "agent", f"-config={root / 'config.json'}"], root, variables)


@contextmanager
def deploy(folder, moto):
    """Follow the guide. Prod has the same API server and reviewer, so that only its issuer tells its tokens apart."""
    with audit_socket() as address, kube_apiserver.kube_apiserver(folder / "kube") as kube:
        audit = [{"name": "stdout", "kind": "stdout"}, {"name": "socket", "kind": "socket", "address": address}]
        judged = {"applications": [{"name": "billing", "path": "apps/billing", "canary": True}]}
        specs = copy_specs(folder / "specs", vault={"audit": audit}, hub={"secops": None}, nonprod=judged)
        write_test_lock(specs)
        for name, issuer in (("hub", ""), (ENV, kube_apiserver.ISSUER), (OTHER, "")):
            write_outputs(specs, name, endpoint=kube.url, issuer=issuer, ca=kube.ca.read_text())
        spec, findings = read_spec(read_cluster_text(fleet_of(specs)), "cluster.yaml")
        assert findings == []
        seal = KmsSeal(moto.url, moto.create_key())
        with vault_cluster.vault_cluster(folder / "vault", seal, count=1, render=by_model(spec)) as vault:
            (specs / "outputs/ca.crt").write_text(vault.authority.ca.read_text())
            write_rendered(fleet_of(specs), folder / "rendered")
            kubectl = commands.kubectl(folder / "kubectl", kube.kubeconfig(folder / "kubeconfig"))
            made = Deployment(folder, kube, kubectl, vault)
            made.create([*made.read_objects("namespaces"), *made.read_objects("vault")])
            _configure(made, _await_reviewer(made))
            yield made


def _await_reviewer(made):
    def read():
        secret = made.kube.ask("GET", "/api/v1/namespaces/vault/secrets/vault-reviewer").expect()
        return base64.b64decode(secret.get("data", {}).get("token", "")).decode()

    # The controllers also compute the status of quotas, without which no pod is admitted.
    def has_quotas():
        return all(item["status"] for item in made.kube.ask("GET", "/api/v1/resourcequotas").expect()["items"])

    with kube_apiserver.controller_manager(made.kube, made.folder / "controllers") as controllers:
        controllers.until(lambda: read() and has_quotas(), what="write the reviewer's token")
    return read()


def _configure(made, reviewer):
    # The only change to the rendered file: in a pod, Vault finds the CA of its own cluster by itself.
    spec = yaml.safe_load((made.rendered / "hub/vault/cluster.yaml").read_text())
    spec["clusters"][0]["ca"] = made.kube.ca.read_text()
    (made.folder / "cluster.yaml").write_text(yaml.safe_dump(spec))
    (made.folder / "reviewer").touch(mode=0o600)
    (made.folder / "reviewer").write_text(reviewer)
    _expect(made.run(f"sightline vault apply cluster.yaml --reviewer {ENV}=reviewer --reviewer {OTHER}=reviewer"))
    script = "\n".join(made.list_commands())
    for file in re.findall(r"=@(\S+)", script):
        (made.folder / file).write_text(f"value-of-{file}")
    _expect(made.run(script))


def _expect(done):
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
