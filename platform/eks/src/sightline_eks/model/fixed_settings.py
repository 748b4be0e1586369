"""The settings that no spec changes: the generator writes them, and the rules of `sightline eks check` require them.

A rule does not notice a weaker value here, so tests/eks/test_fixed_settings.py states the secure values again.
"""

from sightline_eks.model.argocd import FOR_AGENTS
from sightline_eks.model.component import INJECTION, Json

# The stack, with CloudFormation's property names
CLUSTER_ENDPOINT: Json = {"EndpointPublicAccess": False, "EndpointPrivateAccess": True}
CLUSTER_ACCESS: Json = {"AuthenticationMode": "API", "BootstrapClusterCreatorAdminPermissions": False}
CLUSTER_LOGS = ("api", "audit", "authenticator", "controllerManager", "scheduler")
SUPPORT_TYPE = "EXTENDED"
"""With STANDARD, EKS upgrades the cluster by itself at the end of the support, and the stack no longer fits it."""
INSTANCE_METADATA: Json = {"HttpTokens": "required", "HttpPutResponseHopLimit": 1}
"""With one hop, only pods in the host's network get the node's credentials."""
ROOT_DEVICE = "/dev/xvda"
AMAZON_IMAGES = "/aws/service/ami-amazon-linux-latest/"
MANAGED_POLICIES = {
    "eks.amazonaws.com": ("AmazonEKSClusterPolicy",),
    "ec2.amazonaws.com": ("AmazonEKSWorkerNodePolicy", "AmazonEC2ContainerRegistryPullOnly"),
    "kube-system/aws-node": ("AmazonEKS_CNI_Policy",),
    "kube-system/ebs-csi-controller-sa": ("service-role/AmazonEBSCSIDriverPolicy",),
}
"""By the service or the service account that assumes the role."""

# Add-ons
NODE_CLASS_METADATA: Json = {"httpTokens": "required", "httpPutResponseHopLimit": 1}
VOLUME_PROVISIONER = "ebs.csi.aws.com"
VOLUME_BINDING_MODE = "WaitForFirstConsumer"
"""A volume is created in the zone of its pod's node."""
LOAD_BALANCER_CLASS = "service.k8s.aws/nlb"
INJECTOR_WEBHOOK: Json = {"failurePolicy": "Fail", "namespaceSelector": {"matchLabels": INJECTION}}
"""`Ignore` would start pods without their secrets. `Fail` only affects the namespaces that opt in."""
DATADOG_WEBHOOK: Json = {"failurePolicy": "Ignore", "mutateUnlabelled": False}
"""This webhook sees all namespaces."""

# Argo CD and argocd-agent
AUTOMATED_SYNC = {"prune": True, "selfHeal": True}
APPLICATION_SET_SYNC = {"preserveResourcesOnDeletion": True}
"""A revision without an environment has no components. That mistake must not empty the cluster."""
AGENT_ROUTING = {"destination-based-mapping": "true", "label-selector": "=".join(FOR_AGENTS)}
AGENT_TLS = {"creds": "mtls:", "tls-min-version": "tls1.3"}
PRINCIPAL_TLS = {"require-client-certs": "true", "client-cert-subject-match": "true", "tls-min-version": "tls1.3"}
RESOURCE_PROXY_PORT = 9090

TRAIL_SETTINGS = dict.fromkeys(
    ("IsLogging", "IsMultiRegionTrail", "IncludeGlobalServiceEvents", "EnableLogFileValidation"), True
)
