"""What a user of EKS finds in a cluster, as manifests: rights, volumes, AWS credentials and cert-manager's kinds."""

import json
from collections.abc import Mapping
from typing import Any

from tests.support.servers.kubernetes import facts

Manifest = dict[str, Any]
VOLUMES = tuple(f"/var/lib/volumes/{number}" for number in range(8))
"""The folders of each node that are its persistent volumes. A released one is not used again."""


def describe(api_version: str, kind: str, name: str, **fields: object) -> Manifest:
    """Return the manifest of an object without a namespace."""
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, **fields}


def describe_administrators() -> Manifest:
    """Return the binding that lets the user's group do everything."""
    rbac = "rbac.authorization.k8s.io"
    role = {"apiGroup": rbac, "kind": "ClusterRole", "name": "cluster-admin"}
    subjects = [{"apiGroup": rbac, "kind": "Group", "name": facts.GROUP}]
    return describe(f"{rbac}/v1", "ClusterRoleBinding", facts.GROUP, roleRef=role, subjects=subjects)


def describe_storage() -> list[Manifest]:
    """Return a storage class of local volumes. Like those of EBS, they stay in their zone and honour fsGroup."""
    binding = {"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer"}
    manifests = [describe("storage.k8s.io/v1", "StorageClass", facts.STORAGE_CLASS, **binding)]
    for node in facts.NODES:
        here = {"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}
        for number, path in enumerate(VOLUMES):
            spec = {
                "storageClassName": facts.STORAGE_CLASS,
                "capacity": {"storage": "1Ti"},
                "accessModes": ["ReadWriteOnce" if number >= 6 else "ReadWriteOncePod"],
                "local": {"path": path},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [here]}]}},
            }
            manifests.append(describe("v1", "PersistentVolume", f"{node.name}-{number}", spec=spec))
    return manifests


def describe_pod_identity(environment: Mapping[str, str]) -> list[Manifest]:
    """Return an admission policy that adds the variables to all containers, in place of Pod Identity's webhook."""

    def mutate(field: str) -> Manifest:
        kind = f"Object.spec.{field}"
        variables = ", ".join(
            f"{kind}.env{{name: {json.dumps(name)}, value: {json.dumps(value)}}}" for name, value in environment.items()
        )
        containers = f"object.spec.{field}.map(each, {kind}{{name: each.name, env: [{variables}]}})"
        expression = f"has(object.spec.{field}) ? Object{{spec: Object.spec{{{field}: {containers}}}}} : Object{{}}"
        return {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}

    pods = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    policy = {
        "matchConstraints": {"resourceRules": [pods]},
        "failurePolicy": "Fail",
        "reinvocationPolicy": "Never",
        "mutations": [mutate("initContainers"), mutate("containers")],
    }
    version, name = "admissionregistration.k8s.io/v1", "pod-identity"
    return [
        describe(version, "MutatingAdmissionPolicy", name, spec=policy),
        describe(version, "MutatingAdmissionPolicyBinding", name, spec={"policyName": name}),
    ]


def describe_cert_manager() -> list[Manifest]:
    """Return the definitions of Certificate and ClusterIssuer. They accept any field."""

    def define(kind: str, scope: str) -> Manifest:
        plural = f"{kind.lower()}s"
        ready = {"name": "Ready", "type": "string", "jsonPath": '.status.conditions[?(@.type=="Ready")].status'}
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
            "subresources": {"status": {}},
            "additionalPrinterColumns": [ready],
        }
        names = {"kind": kind, "plural": plural}
        spec = {"group": "cert-manager.io", "scope": scope, "names": names, "versions": [version]}
        return describe("apiextensions.k8s.io/v1", "CustomResourceDefinition", f"{plural}.cert-manager.io", spec=spec)

    return [define("Certificate", "Namespaced"), define("ClusterIssuer", "Cluster")]
