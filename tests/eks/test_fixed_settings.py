"""The secure values, stated apart from the table that the generator and the rules share.

test_render.py proves that the samples are what the generator writes.
"""

import json

import pytest
import yaml

from tests.eks.fleets import RENDERED
from tests.support import fast_yaml


def properties_of(kind):
    resources = json.loads((RENDERED / "prod/aws/template.json").read_text())["Resources"]
    return {name: resource["Properties"] for name, resource in resources.items() if resource["Type"] == f"AWS::{kind}"}


def find_object(component, kind, env="prod"):
    files = sorted((RENDERED / env / "kubernetes" / component / "manifests").iterdir())
    manifests = (manifest for file in files for manifest in fast_yaml.safe_load_all(file.read_text()))
    return next(manifest for manifest in manifests if manifest["kind"] == kind)


def test_the_control_plane_is_private_and_logged():
    cluster = properties_of("EKS::Cluster")["Cluster"]
    assert cluster["ResourcesVpcConfig"]["EndpointPublicAccess"] is False
    assert cluster["ResourcesVpcConfig"]["EndpointPrivateAccess"] is True
    assert cluster["AccessConfig"] == {"AuthenticationMode": "API", "BootstrapClusterCreatorAdminPermissions": False}
    assert cluster["UpgradePolicy"] == {"SupportType": "EXTENDED"}
    logs = {log["Type"] for log in cluster["Logging"]["ClusterLogging"]["EnabledTypes"]}
    assert logs == {"api", "audit", "authenticator", "controllerManager", "scheduler"}


def test_instances_have_imdsv2_with_one_hop_and_an_encrypted_root_volume():
    nodes = properties_of("EC2::LaunchTemplate")["SystemLaunchTemplate"]["LaunchTemplateData"]
    for machine in (nodes, properties_of("EC2::Instance")["AccessHost"]):
        metadata, (disk,) = machine["MetadataOptions"], machine["BlockDeviceMappings"]
        assert (metadata["HttpTokens"], metadata["HttpPutResponseHopLimit"]) == ("required", 1)
        assert (disk["DeviceName"], disk["Ebs"]["Encrypted"]) == ("/dev/xvda", True)
    metadata = find_object("karpenter", "EC2NodeClass")["spec"]["metadataOptions"]
    assert (metadata["httpTokens"], metadata["httpPutResponseHopLimit"]) == ("required", 1)


def test_roles_have_only_the_managed_policies_that_they_need():
    attached = {
        name: [arn.removeprefix("arn:aws:iam::aws:policy/") for arn in role["ManagedPolicyArns"]]
        for name, role in properties_of("IAM::Role").items()
        if "ManagedPolicyArns" in role
    }
    assert attached == {
        "ClusterRole": ["AmazonEKSClusterPolicy"],
        "EbsCsiRole": ["service-role/AmazonEBSCSIDriverPolicy"],
        "NodeRole": ["AmazonEKSWorkerNodePolicy", "AmazonEC2ContainerRegistryPullOnly"],
        "NodeGroupRole": ["AmazonEKSWorkerNodePolicy", "AmazonEC2ContainerRegistryPullOnly"],
        "VpcCniRole": ["AmazonEKS_CNI_Policy"],
    }


def test_only_the_webhook_that_namespaces_opt_into_blocks_pods():
    values = yaml.safe_load((RENDERED / "prod/kubernetes/vault-injector/values.yaml").read_text())
    assert values["injector"]["webhook"]["failurePolicy"] == "Fail"
    assert values["injector"]["webhook"]["namespaceSelector"]["matchLabels"]
    webhook = find_object("datadog", "DatadogAgent")["spec"]["features"]["admissionController"]
    assert (webhook["failurePolicy"], webhook["mutateUnlabelled"]) == ("Ignore", False)


def test_applications_heal_themselves_and_keep_their_resources():
    spec = find_object("gitops", "ApplicationSet", "hub")["spec"]
    assert spec["syncPolicy"] == {"preserveResourcesOnDeletion": True}
    assert spec["template"]["spec"]["syncPolicy"]["automated"] == {"prune": True, "selfHeal": True}


@pytest.mark.parametrize(
    ("env", "arguments"),
    [("hub", {"--require-client-certs=true", "--client-cert-subject-match=true"}), ("prod", {"--creds=mtls:"})],
)
def test_agents_use_mutual_tls_and_get_only_their_own_applications(env, arguments):
    (container,) = find_object("argocd-agent", "Deployment", env)["spec"]["template"]["spec"]["containers"]
    routing = {"--destination-based-mapping=true", "--label-selector=sightline.dev/argocd-agent=true"}
    assert {*arguments, *routing, "--tls-min-version=tls1.3"} <= set(container["args"])
