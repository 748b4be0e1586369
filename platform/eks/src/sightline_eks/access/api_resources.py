"""The resources of a cluster, named as kubectl does: `pods`, `pods/log`, `deployments.apps/scale`."""

import re
from collections.abc import Iterator

Right = tuple[str, str]
"""A resource and a verb."""
READ, WRITE, REMOVE = ("get", "list", "watch"), ("create", "update", "patch"), ("delete", "deletecollection")
VERBS = (*READ, *WRITE, *REMOVE, "bind", "escalate", "impersonate", "approve", "sign", "attest")

# By API group; `pods/log,exec` is a resource with two subresources. Those of Kubernetes are complete for 1.36.
_NAMESPACED = {
    "": "bindings configmaps endpoints events limitranges persistentvolumeclaims/status podtemplates secrets "
    "pods/attach,binding,ephemeralcontainers,eviction,exec,log,portforward,proxy,resize,status "
    "replicationcontrollers/scale,status resourcequotas/status serviceaccounts/token services/proxy,status",
    "apps": "controllerrevisions daemonsets/status deployments/scale,status replicasets/scale,status "
    "statefulsets/scale,status",
    "authorization.k8s.io": "localsubjectaccessreviews",
    "autoscaling": "horizontalpodautoscalers/status",
    "batch": "cronjobs/status jobs/status",
    "coordination.k8s.io": "leases",
    "discovery.k8s.io": "endpointslices",
    "events.k8s.io": "events",
    "metrics.k8s.io": "pods",
    "networking.k8s.io": "ingresses/status networkpolicies",
    "policy": "poddisruptionbudgets/status",
    "rbac.authorization.k8s.io": "rolebindings roles",
    "resource.k8s.io": "resourceclaims/status resourceclaimtemplates",
    "storage.k8s.io": "csistoragecapacities",
    "argoproj.io": "applications applicationsets appprojects",
    "cert-manager.io": "certificaterequests certificates issuers",
    "datadoghq.com": "datadogagentprofiles datadogagents",
    "elbv2.k8s.aws": "targetgroupbindings",
    "kyverno.io": "policies policyexceptions",
    "networking.k8s.aws": "policyendpoints",
    "policies.kyverno.io": "policyexceptions",
    "velero.io": "backups backupstoragelocations deletebackuprequests downloadrequests restores schedules "
    "volumesnapshotlocations",
    "wgpolicyk8s.io": "policyreports",
}
_CLUSTER = {
    "": "componentstatuses namespaces/finalize,status nodes/proxy,status persistentvolumes/status",
    "admissionregistration.k8s.io": "mutatingadmissionpolicies mutatingadmissionpolicybindings "
    "mutatingwebhookconfigurations validatingadmissionpolicies/status validatingadmissionpolicybindings "
    "validatingwebhookconfigurations",
    "apiextensions.k8s.io": "customresourcedefinitions/status",
    "apiregistration.k8s.io": "apiservices/status",
    "authentication.k8s.io": "selfsubjectreviews tokenreviews",
    "authorization.k8s.io": "selfsubjectaccessreviews selfsubjectrulesreviews subjectaccessreviews",
    "certificates.k8s.io": "certificatesigningrequests/approval,status",
    "flowcontrol.apiserver.k8s.io": "flowschemas/status prioritylevelconfigurations/status",
    "metrics.k8s.io": "nodes",
    "networking.k8s.io": "ingressclasses ipaddresses servicecidrs/status",
    "node.k8s.io": "runtimeclasses",
    "rbac.authorization.k8s.io": "clusterrolebindings clusterroles",
    "resource.k8s.io": "deviceclasses resourceslices",
    "scheduling.k8s.io": "priorityclasses",
    "storage.k8s.io": "csidrivers csinodes storageclasses volumeattachments/status volumeattributesclasses",
    "cert-manager.io": "clusterissuers",
    "elbv2.k8s.aws": "ingressclassparams",
    "karpenter.k8s.aws": "ec2nodeclasses",
    "karpenter.sh": "nodeclaims nodepools",
    "kyverno.io": "clusterpolicies",
    "policies.kyverno.io": "imagevalidatingpolicies mutatingpolicies validatingpolicies",
}
AUTHORIZED_ONLY = ("users", "groups", "signers.certificates.k8s.io", "nodes/log", "nodes/metrics", "nodes/stats")
"""Resources that occur in rules, but that the API server does not list."""


def join(group: str, resource: str) -> str:
    """Return the name of a resource as a rule has it, such as `apps` and `deployments/scale`."""
    plural, slash, subresource = resource.partition("/")
    return f"{plural}.{group}{slash}{subresource}" if group else resource


def split(name: str) -> tuple[str, str]:
    """Return the API group and the resource for a rule."""
    main, slash, subresource = name.partition("/")
    plural, _, group = main.partition(".")
    return group, f"{plural}{slash}{subresource}"


def name_plural(kind: str) -> str:
    """Return the resource of `GROUP/KIND`, by the rules of English that most makers follow."""
    group, _, name = kind.lower().partition("/")
    plural = re.sub("(?<![aeiou])y$", "ie", name).replace("endpoints", "endpoint")
    return join(group, plural + ("es" if plural.endswith(("s", "x", "ch", "sh")) else "s"))


def _list_names(table: dict[str, str]) -> Iterator[str]:
    for group, words in table.items():
        for word in words.split():
            plural, _, subresources = word.partition("/")
            yield join(group, plural)
            yield from (join(group, f"{plural}/{name}") for name in subresources.split(",") if name)


CLUSTER_SCOPED = frozenset((*_list_names(_CLUSTER), *AUTHORIZED_ONLY))
KNOWN = CLUSTER_SCOPED | frozenset(_list_names(_NAMESPACED))
"""All resources of Kubernetes, and the main ones of the add-ons."""
GROUPS = frozenset(_NAMESPACED | _CLUSTER)


def is_built_in(group: str) -> bool:
    """Whether a custom resource cannot be in an API group: Kubernetes has it, or it is no domain."""
    return "." not in group or (group in GROUPS and group.endswith(".k8s.io"))
