"""The marks of what kubectl does, in the audit log of a real API server."""

import json
import subprocess

import pytest

from sightline_secops.knowledge.marks import find_marks
from tests.support.servers import program
from tests.support.servers.kube_apiserver import kube_apiserver

MISSING = program.missing("kube-apiserver", "etcd", "kubectl")
pytestmark = [pytest.mark.real_servers, pytest.mark.skipif(bool(MISSING), reason=MISSING)]

POD = "/spec/template/spec"
WEBHOOK = {
    "apiVersion": "admissionregistration.k8s.io/v1",
    "kind": "MutatingWebhookConfiguration",
    "metadata": {"name": "labels"},
    "webhooks": [
        {
            "name": "labels.example.com",
            "clientConfig": {"service": {"namespace": "default", "name": "web"}},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"]}],
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
        }
    ],
}
COMMANDS = {
    "create serviceaccount default": "",
    "run plain --image=example.com/a": "",
    "run special --image=example.com/a --privileged": "privileged-pod",
    "debug plain --image=example.com/a --profile=sysadmin": "privileged-pod",
    "create deployment web --image=example.com/a": "",
    'patch deployment web -p {"spec":{"template":{"spec":{"hostNetwork":true}}}}': "host-namespace",
    f'patch deployment web --type=json -p [{{"op":"add","path":"{POD}/hostPID","value":true}}]': "host-namespace",
    "create clusterrolebinding a --clusterrole=cluster-admin --user=user-17": "cluster-admin",
    "create rolebinding b --clusterrole=view --group=system:unauthenticated": "public-role",
    "create clusterrole c --verb=impersonate --resource=users": "wildcard-role",
    "get secrets": "",
    "get secrets --all-namespaces --as=user-17": "all-secrets impersonation",
    "create token default": "",
    "create token default --duration=8760h": "long-lived-token",
    "create service nodeport web --tcp=80": "node-port",
    'patch service web -p {"spec":{"externalIPs":["203.0.113.9"]}}': "external-ip",
    "create configmap aws-auth --namespace=kube-system": "system-settings",
    "create --dry-run=server --validate=false -f webhook.json": "sees-secrets",
    "label namespace default pod-security.kubernetes.io/enforce=privileged": "protection-off",
}


@pytest.mark.costly
def test_commands_have_their_marks(tmp_path):
    """Patches of each kind, and the defaults that clients and the server fill in, are understood."""
    log, policy = tmp_path / "audit.log", tmp_path / "policy.json"
    rules = [{"level": "Request", "users": ["admin"]}]
    policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": rules}))
    arguments = [f"--audit-policy-file={policy}", f"--audit-log-path={log}"]
    (tmp_path / "webhook.json").write_text(json.dumps(WEBHOOK))
    found, home = {}, {"HOME": str(tmp_path)}
    with kube_apiserver(tmp_path / "cluster", arguments=arguments) as cluster:
        kubectl = [program.need("kubectl"), f"--kubeconfig={cluster.kubeconfig(tmp_path / 'kubeconfig')}"]
        for command in COMMANDS:
            seen = len(log.read_text().splitlines())
            subprocess.run([*kubectl, *command.split()], check=True, capture_output=True, env=home, cwd=tmp_path)
            records = map(json.loads, log.read_text().splitlines()[seen:])
            found[command] = " ".join(sorted({mark for each in records for mark in find_marks("kubernetes", "", each)}))
    assert found == COMMANDS
