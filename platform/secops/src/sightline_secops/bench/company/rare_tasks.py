"""Harmless work that is rare and looks like an attack. It is what a detector's false alerts should be made of."""

from typing import NamedTuple

from sightline_secops.bench.company.steps import Task, aws, browse, kube, vault


class RareTask(NamedTuple):
    """A task that somebody with one of the `roles` does `rate` times on a working day, in a company of 12 teams."""

    rate: float
    roles: tuple[str, ...]
    task: Task
    other_region: bool = False


_OPERATOR, _ADMINS, _ENGINEERS = ("operator",), ("operator", "security"), ("developer", "operator")
_SECRET = vault("read secret/data/{}", "secret")

RARE_TASKS = (
    RareTask(0.5, _ADMINS, (
        aws("iam:CreateUser", "new-user"), aws("iam:AttachUserPolicy", "new-user"),
        aws("iam:CreateAccessKey", "new-user"),
    )),
    RareTask(0.6, _ADMINS, (
        aws("iam:ListAccessKeys", "user"), aws("iam:CreateAccessKey", "user"),
        aws("iam:DeleteAccessKey", "user", gap=600),
    )),
    RareTask(0.15, _ADMINS, (
        aws("iam:CreateLoginProfile", "user"), aws("iam:DeactivateMFADevice", "user", chance=0.3),
    )),
    RareTask(1.5, ("operator", "ci"), (
        aws("iam:CreateRole", "new-role"), aws("iam:AttachRolePolicy", "new-role"),
        aws("iam:CreatePolicyVersion", chance=0.4),
    )),
    RareTask(0.15, _OPERATOR, (aws("iam:GetRole", "role"), aws("iam:AttachRolePolicy", "role", "admin"))),
    RareTask(0.6, _OPERATOR, (aws("iam:GetRole", "role"), aws("iam:UpdateAssumeRolePolicy", "role"))),
    RareTask(0.1, _ADMINS, (aws("iam:CreateRole", "new-role", "external"), aws("iam:AttachRolePolicy", "new-role"))),
    RareTask(0.3, _ENGINEERS, (
        aws("ec2:DescribeSecurityGroups"), aws("ec2:AuthorizeSecurityGroupIngress", "group", "public"),
    )),
    RareTask(0.12, _ENGINEERS, (
        aws("s3:CreateBucket", "new-bucket"), aws("s3:DeleteBucketPublicAccessBlock", "new-bucket"),
        aws("s3:PutBucketPolicy", "new-bucket", "public"),
    )),
    RareTask(0.8, _ENGINEERS, (
        aws("s3:PutBucketPolicy", "bucket"), aws("s3:PutBucketVersioning", "bucket", chance=0.4),
        aws("s3:PutBucketLifecycle", "bucket", chance=0.5),
    )),
    RareTask(0.12, _OPERATOR, (
        aws("ec2:CreateSnapshot", "snapshot"), aws("ec2:ModifySnapshotAttribute", "snapshot", "external", gap=300),
    )),
    RareTask(0.5, _ENGINEERS, (
        aws("rds:CreateDBSnapshot", "database"), aws("rds:RestoreDBInstanceFromDBSnapshot", "database", gap=400),
        aws("rds:StartExportTask", "snapshot", chance=0.3),
    )),
    RareTask(0.6, _ENGINEERS, (aws("rds:DescribeDBInstances"), aws("rds:ModifyDBInstance", "database"))),
    RareTask(0.15, _ENGINEERS, (aws("rds:ModifyDBInstance", "database", "password"),)),
    RareTask(0.2, ("developer", "analyst"), (aws("ec2:RunInstances", "instance", "large"),)),
    RareTask(0.8, _ENGINEERS, (
        aws("ssm:DescribeParameters"), aws("ssm:GetParameter", "parameter", "decrypted", times=3),
    )),
    RareTask(0.25, _ADMINS, (
        aws("cloudtrail:DescribeTrails"), aws("cloudtrail:UpdateTrail", "trail"),
        aws("cloudtrail:PutEventSelectors", "trail", chance=0.5),
    )),
    RareTask(0.06, _ADMINS, (
        aws("cloudtrail:CreateTrail", "trail"), aws("cloudtrail:StartLogging", "trail"),
        aws("cloudtrail:StopLogging", "trail", gap=300),
    )),
    RareTask(0.3, ("security",), (
        aws("guardduty:ListDetectors"), *browse("guardduty", "UpdateDetector CreateFilter CreateIPSet", chance=0.5),
    )),
    RareTask(0.15, _ADMINS, (
        *browse("ec2", "CreateFlowLogs DeleteFlowLogs", chance=1),
        *browse("config", "StopConfigurationRecorder StartConfigurationRecorder", chance=0.4),
    )),
    RareTask(0.2, ("security",), (
        aws("iam:GetAccountAuthorizationDetails"), aws("iam:ListAttachedRolePolicies", "role", times=40, gap=1),
        aws("s3:GetBucketPolicy", "bucket", times=30, gap=1),
    )),
    RareTask(0.5, _ENGINEERS, (
        aws("ec2:DescribeImages"), aws("ec2:CreateKeyPair", chance=0.4), aws("ec2:RunInstances", "instance", times=2),
    ), other_region=True),
    RareTask(0.5, _OPERATOR, (aws("ssm:DescribeInstanceInformation"), aws("ssm:SendCommand", "instance", times=5))),
    RareTask(0.15, _OPERATOR, (
        aws("ec2:DescribeInstanceAttribute", "instance", "user-data", times=2),
        aws("ec2:GetPasswordData", "instance", chance=0.4),
    )),
    RareTask(0.6, _ENGINEERS, (
        aws("ec2:TerminateInstances", "instance", times=3), aws("ec2:DeleteSnapshot", "snapshot", times=8),
        aws("logs:DeleteLogGroup", "log-group", chance=0.4), aws("s3:DeleteBucket", "new-bucket", chance=0.3),
    )),
    RareTask(0.9, ("developer",), (
        aws("lambda:GetFunction20150331v2", "function"), aws("lambda:UpdateFunctionCode20150331v2", "function"),
        aws("lambda:AddPermission20150331v2", "function", chance=0.3),
        aws("lambda:CreateFunctionUrlConfig", "function", chance=0.15),
    )),
    RareTask(0.6, ("developer", "analyst"), (
        aws("s3:ListObjects", "bucket"), aws("s3:GetObject", "bucket", times=150, gap=0.5),
    )),
    RareTask(0.3, _ENGINEERS, (
        aws("s3:CopyObject", "bucket", times=60, gap=0.5), aws("s3:DeleteObject", "bucket", times=60, gap=0.5),
    )),
    RareTask(0.3, _ENGINEERS, (
        aws("secretsmanager:ListSecrets"), aws("secretsmanager:GetSecretValue", "secret", times=8),
        aws("secretsmanager:PutSecretValue", "secret", times=6),
    )),
    RareTask(0.2, ("developer",), browse("ses", "GetSendQuota VerifyEmailIdentity CreateEmailIdentity")),
    RareTask(1.0, ("developer",), (
        aws("iam:CreateRole", "new-role", outcome="denied", times=2, gap=60),
        aws("iam:PutRolePolicy", "role", outcome="denied", chance=0.4),
    )),
    RareTask(0.5, ("service", "ci"), (
        aws("secretsmanager:GetSecretValue", "secret", outcome="denied", times=40, gap=20),
    )),
    RareTask(0.4, ("service",), (_SECRET._replace(outcome="denied", times=30, gap=30),)),
    RareTask(0.5, _OPERATOR, (
        kube("create pods", "pod", "privileged"), kube("create pods/exec", "pod"), kube("delete pods", "pod", gap=400),
    )),
    RareTask(0.12, _OPERATOR, (
        kube("create clusterrolebindings", "new-role", "admin"),
        kube("delete clusterrolebindings", "new-role", gap=1800),
    )),
    RareTask(0.4, _OPERATOR, (
        kube("create serviceaccounts", "service"), kube("create clusterroles", "new-role"),
        kube("create clusterrolebindings", "new-role"), kube("create daemonsets", "service", "privileged", chance=0.4),
        kube("create mutatingwebhookconfigurations", "service", chance=0.4),
    )),
    RareTask(1.2, _ENGINEERS, (
        kube("create cronjobs", "service", chance=0.5), kube("create pods", "pod"),
        kube("patch pods/ephemeralcontainers", "pod", chance=0.3),
    )),
    RareTask(0.5, _ENGINEERS, (
        kube("create selfsubjectrulesreviews"), kube("create serviceaccounts/token", "service", chance=0.6),
    )),
    RareTask(0.4, _OPERATOR, (
        kube("get nodes/proxy", "node"), kube("create pods/eviction", "pod", times=12),
        kube("delete events", chance=0.15),
    )),
    RareTask(0.6, ("node",), (kube("create certificatesigningrequests", "node"),)),
    RareTask(1.2, _ADMINS, (
        vault("read sys/policies/acl/{}", "role"), vault("update sys/policies/acl/{}", "role"),
        vault("update auth/kubernetes/role/{}", "role", chance=0.6),
    )),
    RareTask(0.4, _ADMINS, (vault("update auth/token/create"), vault("update auth/token/create-orphan", chance=0.3))),
    RareTask(0.2, _OPERATOR, (
        vault("update sys/auth/approle"), vault("update auth/approle/role/{}", "new-role"),
        vault("update auth/approle/role/{}/secret-id", "new-role"),
    )),
    RareTask(0.06, _OPERATOR, (vault("update sys/audit/socket"), vault("delete sys/audit/file", gap=120))),
    RareTask(0.15, _OPERATOR, (vault("read sys/storage/raft/snapshot"), vault("update sys/step-down", chance=0.5))),
    RareTask(0.3, _ENGINEERS, (
        vault("list secret/metadata/{}", "folder", times=2), _SECRET._replace(times=20, gap=1),
        vault("update secret/data/{}", "secret", times=10, gap=1),
    )),
)  # fmt: skip

PREPARE_ROLL_OUT = (
    aws("iam:PutRolePolicy", "role", times=4),
    aws("iam:CreateRole", "new-role"),
    aws("iam:AttachRolePolicy", "new-role"),
    aws("secretsmanager:CreateSecret", "flag"),
    kube("create serviceaccounts", "service"),
    kube("create rolebindings", "new-role"),
    kube("create deployments", "service"),
    kube("patch deployments", "service", times=4, gap=40),
)
"""What the pipeline of every team does for the roll-out."""
