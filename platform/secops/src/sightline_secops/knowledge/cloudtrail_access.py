"""Rules for calls to AWS that give somebody access: policies, credentials, sharing and open ports."""

import ipaddress
import re
from collections.abc import Iterator

from sightline_core.typed_values import pick, pick_text
from sightline_secops.knowledge.cloudtrail_rules import Call, Rules
from sightline_secops.knowledge.policies import find_policy_marks, is_foreign
from sightline_secops.knowledge.typed_values import as_list, find, find_numbers, find_texts, is_on

RULES = Rules()

_ADMIN_POLICY = re.compile(
    r"arn:[a-z-]+:iam::aws:policy/(?:AdministratorAccess|IAMFullAccess|PowerUserAccess|AWSOrganizationsFullAccess)"
)
_CLUSTER_ADMIN = re.compile(r"arn:[a-z-]+:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy")
_PUBLIC_GROUPS = ("/groups/global/AllUsers", "/groups/global/AuthenticatedUsers")
_PUBLIC_ACLS = {"public-read", "public-read-write", "authenticated-read"}
_WEB_PORTS = {80, 443}
_WIDE_PREFIX = 7  # fc00::/7 is the largest private block.


@RULES.apply_to(
    r"(?!organizations:)[^:]+:(Put|Set|Create|Update)\w*(Policy|PolicyVersion|PolicyToPermissionSet)"
    r"|iam:CreateRole|kms:CreateKey|sqs:(CreateQueue|SetQueueAttributes)|sns:SetTopicAttributes"
    r"|es:(Create|Update)\w*Domain(Config)?|events:PutPermission|sts:GetFederationToken"
)
def _mark_documents(call: Call) -> Iterator[str]:
    names = ("policydocument", "assumerolepolicydocument", "bucketpolicy", "policy", "policytext", "resourcepolicy")
    for document in find(call.parameters, *names, "inlinepolicy", "accesspolicies", "accesspolicy", "attributevalue"):
        yield from find_policy_marks(document, call.account)


@RULES.apply_to(r"iam:Attach\w+Policy|sso:AttachManagedPolicyToPermissionSet|sts:GetFederationToken|eks:Associate\w+")
def _mark_managed_policies(call: Call) -> Iterator[str]:
    for arn in find_texts(call.parameters, "policyarn", "managedpolicyarn", "arn"):
        if _ADMIN_POLICY.fullmatch(arn):
            yield "admin-policy"
        elif _CLUSTER_ADMIN.fullmatch(arn):
            yield "cluster-admin"


@RULES.apply_to(r"iam:((Attach|Put)(User|Role)Policy|AddUserToGroup|(Put|Delete)(User|Role)PermissionsBoundary)")
def _mark_own_permissions(call: Call) -> Iterator[str]:
    own = {
        "userName": pick_text(call.identity, "userName"),
        "roleName": pick_text(call.identity, "sessionContext", "sessionIssuer", "userName"),
    }
    if any(name and name.lower() == pick_text(call.parameters, key).lower() for key, name in own.items()):
        yield "own-permissions"


@RULES.apply_to(
    r"iam:(CreateAccessKey|(Create|Update)LoginProfile|(Create|Reset)ServiceSpecificCredential"
    r"|Upload(SSHPublicKey|SigningCertificate)|(Enable|Deactivate)MFADevice)"
)
def _mark_other_user(call: Call) -> Iterator[str]:
    if pick_text(call.parameters, "userName").lower() not in {"", pick_text(call.identity, "userName").lower()}:
        yield "other-user"


@RULES.apply_to(
    r"ec2:Modify(Snapshot|Image|FpgaImage)Attribute|rds:ModifyDB\w*SnapshotAttribute|ssm:Modify\w+Permission"
)
def _mark_sharing(call: Call) -> Iterator[str]:
    added = list(find(call.parameters, "add", "valuestoadd", "accountidstoadd"))
    names = [name for item in added for name in as_list(item) if isinstance(name, str)]
    yield from _mark_grantees([*names, *find_texts(added, "group", "userid")], call.account)


@RULES.apply_to(
    r"lambda:Add(LayerVersion)?Permission|(sns|sqs):AddPermission|events:PutPermission"
    r"|redshift:Authorize(SnapshotAccess|DataShare)|ram:(Create|Associate)ResourceShare|eks:CreateAccessEntry"
    r"|ec2:(CreateVpcPeeringConnection|ModifyVpcEndpointServicePermissions)|s3:PutBucketReplication"
    r"|dynamodb:ExportTableToPointInTime|backup:StartCopyJob|logs:PutSubscriptionFilter|sns:Subscribe"
    r"|ecr:PutReplicationConfiguration"
)
def _mark_recipients(call: Call) -> Iterator[str]:
    keys = (
        *("principal", "principals", "principalarn", "awsaccountid", "awsaccountids", "account"),
        *("accountwithrestoreaccess", "consumeridentifier", "peerownerid", "addallowedprincipals", "s3bucketowner"),
        *("destinationbackupvaultarn", "destinationarn", "endpoint", "registryid"),
    )
    limits = find_texts(call.parameters, "sourcearn", "sourceaccount", "principalorgid", "organizationid", "value")
    names = [name for name in find_texts(call.parameters, *keys) if name != "*" or not limits]
    yield from _mark_grantees(names, call.account)


@RULES.apply_to(r"kms:CreateGrant")
def _mark_grant(call: Call) -> Iterator[str]:
    # A service that encrypts a resource may grant the key to an account of AWS.
    if not pick(call.identity, "invokedBy"):
        yield from _mark_grantees(find_texts(call.parameters, "granteeprincipal"), call.account)


def _mark_grantees(names: list[str], account: str) -> Iterator[str]:
    if any(name in {"*", "all", "All"} for name in names):
        yield "public"
    if any(is_foreign(name, account) for name in names):
        yield "other-account"


@RULES.apply_to(r"s3:(PutBucketAcl|PutObjectAcl|CreateBucket)")
def _mark_acl(call: Call) -> Iterator[str]:
    grants = ("x-amz-grant-read", "x-amz-grant-write", "x-amz-grant-full-control", "x-amz-grant-write-acp")
    grantees = find_texts(call.parameters, "uri", *grants)
    canned = find_texts(call.parameters, "x-amz-acl")
    if any(group in grantee for grantee in grantees for group in _PUBLIC_GROUPS) or not _PUBLIC_ACLS.isdisjoint(canned):
        yield "public"


@RULES.apply_to(r"lambda:(Create|Update)FunctionUrlConfig")
def _mark_function_url(call: Call) -> Iterator[str]:
    if "NONE" in find_texts(call.parameters, "authtype"):
        yield "public"


@RULES.apply_to(r"ec2:(AuthorizeSecurityGroupIngress|ModifySecurityGroupRules)|lightsail:\w+InstancePublicPorts")
def _mark_ingress(call: Call) -> Iterator[str]:
    nested = find(call.parameters, "ippermissions", "securitygrouprule", "portinfo", "portinfos")
    rules = [rule for item in nested for rule in as_list(pick(item, "items") or item) if rule] or [call.parameters]
    for rule in rules:
        ports = set(find_numbers(rule, "fromport", "toport"))
        protocols = set(find_texts(rule, "ipprotocol", "protocol"))
        harmless = (len(ports) == 1 and ports <= _WEB_PORTS and "-1" not in protocols) or protocols & {"icmp", "icmpv6"}
        if not harmless and any(map(_is_wide, find_texts(rule, "cidrip", "cidripv4", "cidripv6", "cidrs"))):
            yield "open-to-internet"


def _is_wide(block: str) -> bool:
    """Whether a block is a large part of the internet; two halves open as much as 0.0.0.0/0."""
    try:
        return ipaddress.ip_network(block[:64], strict=False).prefixlen < _WIDE_PREFIX
    except ValueError:
        return False


@RULES.apply_to(r"(rds|redshift):(Create|Modify|Restore)\w*(Instance|Cluster)\w*|eks:UpdateClusterConfig")
def _mark_endpoint(call: Call) -> Iterator[str]:
    if is_on(call.parameters, "publiclyaccessible") or (
        is_on(call.parameters, "endpointpublicaccess")
        and any(map(_is_wide, find_texts(call.parameters, "publicaccesscidrs") or ["0.0.0.0/0"]))
    ):
        yield "open-to-internet"
