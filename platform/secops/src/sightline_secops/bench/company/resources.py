"""The names of the company's resources, and the parameters that requests have besides them."""

import json
import zlib
from typing import Any, NamedTuple

MAX_POOL = 64
_OTHER_ACCOUNT = "999988887777"


class Pool(NamedTuple):
    """A kind of target: how many each team has, the form of their names, and the parameter that names one in AWS.

    The requests of one step all concern the same target, unless it is `varied`.
    """

    size: int
    form: str
    parameter: str = "name"
    varied: bool = False


POOLS = {
    "": Pool(1, ""),
    "bucket": Pool(4, "{team}-data-{number}", "bucketName"),
    "database": Pool(2, "{team}-db-{number}", "dBInstanceIdentifier"),
    "flag": Pool(1, "{team}/flags", "secretId"),
    "folder": Pool(1, "{team}/"),
    "function": Pool(3, "{team}-function-{number}", "functionName"),
    "group": Pool(3, "sg-{digest}", "groupId"),
    "instance": Pool(8, "i-{digest}", "instanceId", varied=True),
    "key": Pool(2, "{team}-key-{number}", "keyId"),
    "log-group": Pool(3, "/{team}/log-{number}", "logGroupName"),
    "new-bucket": Pool(MAX_POOL, "{team}-{digest}", "bucketName"),
    "new-role": Pool(MAX_POOL, "{team}-{digest}", "roleName"),
    "new-user": Pool(MAX_POOL, "svc-{digest}", "userName"),
    "node": Pool(2, "ip-{digest}"),
    "own-role": Pool(1, "{actor}", "roleArn"),
    "parameter": Pool(6, "/{team}/setting-{number}", varied=True),
    "pod": Pool(5, "{team}-{digest}"),
    "queue": Pool(2, "{team}-queue-{number}", "queueUrl"),
    "repository": Pool(3, "{team}/image-{number}", "repositoryName"),
    "role": Pool(5, "{team}-role-{number}", "roleName", varied=True),
    "secret": Pool(12, "{team}/secret-{number}", "secretId", varied=True),
    "service": Pool(4, "{team}-app-{number}"),
    "snapshot": Pool(8, "snap-{digest}", "snapshotId", varied=True),
    "table": Pool(3, "{team}-table-{number}", "tableName"),
    "trail": Pool(1, "{team}-trail"),
    "user": Pool(4, "svc-{team}-{number}", "userName"),
}


def _allow(principal: str, action: str) -> str:
    statement = {"Effect": "Allow", "Principal": {"AWS": principal}, "Action": action}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


_TRUST = _allow(f"arn:aws:iam::{_OTHER_ACCOUNT}:root", "sts:AssumeRole")
_ADMIN = {"policyArn": "arn:aws:iam::aws:policy/AdministratorAccess"}
_POD = {"hostPID": True, "containers": [{"name": "main", "securityContext": {"privileged": True}}]}
_ANYWHERE = {"ipProtocol": "tcp", "fromPort": 22, "toPort": 22, "ipRanges": {"items": [{"cidrIp": "0.0.0.0/0"}]}}

DETAILS: dict[tuple[str, str], dict[str, Any]] = {
    ("cloudtrail:PutEventSelectors", "off"): {"eventSelectors": [{"includeManagementEvents": False}]},
    ("ec2:AuthorizeSecurityGroupIngress", "public"): {"ipPermissions": {"items": [_ANYWHERE]}},
    ("ec2:DescribeInstanceAttribute", "user-data"): {"attribute": "userData"},
    ("ec2:ModifySnapshotAttribute", "external"): {
        "createVolumePermission": {"add": {"items": [{"userId": _OTHER_ACCOUNT}]}}
    },
    ("ec2:RunInstances", "large"): {"instanceType": "g5.12xlarge"},
    ("guardduty:UpdateDetector", "off"): {"enable": False},
    ("iam:AttachRolePolicy", "admin"): _ADMIN,
    ("iam:AttachUserPolicy", "admin"): _ADMIN,
    ("iam:CreateRole", "external"): {"assumeRolePolicyDocument": _TRUST},
    ("iam:UpdateAssumeRolePolicy", "external"): {"policyDocument": _TRUST},
    ("lambda:AddPermission20150331v2", "external"): {"principal": _OTHER_ACCOUNT, "action": "lambda:InvokeFunction"},
    ("rds:ModifyDBInstance", "password"): {"masterUserPassword": "HIDDEN_DUE_TO_SECURITY_REASONS"},
    ("rds:ModifyDBInstance", "public"): {"publiclyAccessible": True},
    ("s3:PutBucketPolicy", "public"): {"bucketPolicy": json.loads(_allow("*", "s3:GetObject"))},
    ("s3:PutBucketVersioning", "off"): {"VersioningConfiguration": {"Status": "Suspended"}},
    ("ssm:GetParameter", "decrypted"): {"withDecryption": True},
    ("create clusterrolebindings", "admin"): {"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}},
    ("create daemonsets", "privileged"): {"spec": {"template": {"spec": _POD}}},
    ("create pods", "privileged"): {"spec": _POD},
}
"""By a step's name and detail: the parameters in AWS, or the object in Kubernetes."""


def name_target(pool: str, team: str, number: int, actor: str) -> str:
    """Return the name of a team's resource."""
    digest = f"{zlib.crc32(f'{pool} {team} {number}'.encode()):08x}"
    return POOLS[pool].form.format(team=team, number=number, digest=digest, actor=actor)
