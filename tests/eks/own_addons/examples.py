"""The add-ons of the guide, a small chart, and the checks of a repository that has them."""

import datetime as dt
import re
from pathlib import Path

from sightline_eks.checks.applications.runner import check_applications
from sightline_eks.checks.readers.files import Files
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.checks.runner import check_by_project, check_by_rules
from tests.eks.api_server.objects import write_files
from tests.eks.applications.examples import KINDS
from tests.eks.fleets import SPECS, copy_specs, fleet_of, write_test_lock
from tests.support import fast_yaml as yaml

TODAY = dt.date(2026, 12, 1)
GUIDE = (SPECS.parents[1] / "docs/eks/addons.md").read_text()
CHARTS, MANAGED = (yaml.safe_load(text)["addons"] for text in re.findall(r"```yaml\n(.*?)```", GUIDE, re.DOTALL))
ADDONS = {"own": CHARTS["own"] + MANAGED["own"], "eks": MANAGED["eks"]}
APPLICATIONS = yaml.safe_load(KINDS)["applications"]
WEBHOOK = "admissionregistration.k8s.io/ValidatingWebhookConfiguration"
GUARD = {
    "name": "guard",
    "chart": {"repository": "oci://ghcr.io/acme", "name": "guard", "version": "1.0.0"},
    "cluster_kinds": [WEBHOOK],
    "webhook_ports": [9443],
}
GUARD_CHART = {
    "Chart.yaml": "{apiVersion: v2, name: guard, version: 1.0.0}",
    "templates/all.yaml": """
apiVersion: apps/v1
kind: Deployment
metadata: {name: guard, namespace: {{ .Values.podNamespace | default .Release.Namespace }} }
spec:
  selector: {matchLabels: {app: guard}}
  template:
    metadata: {labels: {app: guard}, annotations: {{ .Values.annotations | default dict | toJson }} }
    spec:
      hostNetwork: {{ .Values.hostNetwork | default false }}
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: guard
          image: ghcr.io/acme/guard:1.0.0
          ports: [{name: https, containerPort: {{ .Values.port | default 9443 }} }]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: guard}
spec: {selector: {app: guard}, ports: [{port: 443, targetPort: https}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks: [{name: guard.acme.com, clientConfig: {service: {name: guard, namespace: {{ .Release.Namespace }} }}}]
{{- if .Values.role }}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: guard}}
{{- end }}
{{- range .Values.objects }}
---
{{ toYaml . }}
{{- end }}
""",
}


def write_specs(repository, **fields):
    """Write the hub, nonprod with these fields, and the chart `guard`. Return the folder of the specs."""
    folder = copy_specs(repository / "platform/eks", nonprod={"signing": None, **fields})
    (folder / "prod.yaml").unlink()
    write_files(folder / "charts/guard", GUARD_CHART)
    return folder


def load_nonprod(repository, **fields):
    return fleet_of(write_test_lock(write_specs(repository, **fields))).select(["nonprod"])[0]


def check_sources(env, repository):
    return check_applications([env], [], repository / env.fleet.shared.path, TODAY)


def check_rendered(files):
    """Return the findings of our rules in the files of nonprod."""
    rendered, findings = read_rendered(Files(Path("rendered"), "nonprod", files, {}), None, None)
    return [*findings, *check_by_project(rendered, TODAY), *check_by_rules(rendered, TODAY)]
