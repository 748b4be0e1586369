"""What each role does every day."""

from typing import NamedTuple

from sightline_secops.bench.company.steps import Task, aws, browse, kube, sign_in, vault


class Routine(NamedTuple):
    """A task that a `share` of a role's actors do about `rate` times in an active hour.

    With `abroad`, it concerns the resources of other teams.
    """

    task: Task
    rate: float
    share: float = 1.0
    abroad: bool = False


_SECRET = vault("read secret/data/{}", "secret")
_CONSOLES = (
    browse("ec2", "DescribeInstances DescribeInstanceStatus DescribeVolumes DescribeSecurityGroups DescribeTags"),
    browse("ec2", "DescribeVpcs DescribeSubnets DescribeRouteTables DescribeNatGateways DescribeFlowLogs"),
    browse("ec2", "DescribeSnapshots DescribeImages DescribeKeyPairs DescribeRegions DescribeAccountAttributes"),
    browse("rds", "DescribeDBInstances DescribeDBClusters DescribeDBSnapshots DescribeEvents"),
    browse("lambda", "ListFunctions20150331 GetAccountSettings20160819 ListEventSourceMappings20150331"),
    browse("iam", "ListRoles ListUsers ListPolicies ListGroups GetAccountSummary ListAccountAliases"),
    browse("eks", "ListClusters DescribeCluster ListNodegroups ListAddons"),
    browse("cloudformation", "ListStacks DescribeStacks DescribeStackEvents GetTemplate"),
    browse("monitoring", "DescribeAlarms ListDashboards GetDashboard"),
    browse("elasticloadbalancing", "DescribeLoadBalancers DescribeTargetGroups DescribeTargetHealth"),
    browse("route53", "ListHostedZones ListResourceRecordSets") + browse("acm", "ListCertificates"),
    browse("sqs", "ListQueues") + browse("sns", "ListTopics ListSubscriptions") + browse("dynamodb", "ListTables"),
    browse("ses", "GetSendQuota ListIdentities GetAccount") + browse("ce", "GetCostAndUsage"),
    browse("bedrock", "ListFoundationModels InvokeModel") + browse("servicequotas", "ListServiceQuotas"),
    browse("kms", "ListKeys ListAliases") + browse("ssm", "DescribeParameters DescribeInstanceInformation"),
    (aws("s3:ListBuckets"), aws("s3:GetBucketPolicy", "bucket", times=2), aws("s3:GetBucketVersioning", "bucket")),
    (aws("secretsmanager:ListSecrets"), aws("secretsmanager:GetSecretValue", "secret", chance=0.5, gap=20)),
    (aws("ecr:DescribeRepositories"), aws("ecr:DescribeImages", "repository", times=2)),
)
_LOOK = (
    kube("list pods", times=2, gap=20),
    kube("get pods", "pod", chance=0.5),
    kube("get pods/log", "pod", times=2, chance=0.7, gap=30),
    kube("list events", chance=0.3),
    kube("get deployments", "service", chance=0.4),
    kube("list namespaces", chance=0.05),
)
_DEBUG = (kube("get pods", "pod"), kube("create pods/exec", "pod", times=1.5, gap=90))
_LOG_IN = (aws("signin:ConsoleLogin"), aws("sts:GetCallerIdentity", chance=0.5))
_READ_LOGS = (aws("logs:DescribeLogGroups"), aws("logs:StartQuery", "log-group", times=3, gap=60))
_DOWNLOAD = (aws("s3:ListObjects", "bucket"), aws("s3:GetObject", "bucket", times=6, gap=2))
_USE_VAULT = (vault("read auth/token/lookup-self"), vault("list secret/metadata/{}", "folder", chance=0.6), _SECRET)
_PLAN = (
    aws("sts:GetCallerIdentity"),
    aws("s3:GetObject", "bucket"),
    aws("iam:GetRole", "role", times=4, gap=0.3),
    aws("iam:ListAttachedRolePolicies", "role", times=4, gap=0.3),
    aws("s3:GetBucketPolicy", "bucket", times=3, gap=0.3),
    aws("s3:GetBucketLifecycle", "bucket", outcome="failed", chance=0.6, gap=0.3),
    *browse("ec2", "DescribeVpcs DescribeSubnets DescribeSecurityGroups", chance=1, gap=0.3),
    aws("iam:PutRolePolicy", "role", chance=0.06),
    aws("ec2:AuthorizeSecurityGroupIngress", "group", chance=0.03),
    aws("s3:PutBucketLifecycle", "bucket", chance=0.02),
)
_EVERYBODY = (
    Routine(_LOG_IN, 0.12),
    *(Routine(task, 0.03, 0.5) for task in _CONSOLES),
    *(Routine(task, 0.001) for task in _CONSOLES[::3]),
)

ROUTINES: dict[str, tuple[Routine, ...]] = {
    "developer": (
        *_EVERYBODY,
        Routine(_LOOK, 0.8),
        Routine(_LOOK, 0.02, 0.6, abroad=True),
        Routine(_DEBUG, 0.08, 0.7),
        Routine(_READ_LOGS, 0.25, 0.8),
        Routine(_DOWNLOAD, 0.05, 0.6),
        Routine(_USE_VAULT, 0.12, 0.8),
        Routine(_PLAN[:9], 0.04, 0.3),
        Routine((kube("create pods/portforward", "pod"),), 0.06, 0.5),
        Routine((kube("patch deployments", "service"), kube("delete pods", "pod", chance=0.4)), 0.04, 0.7),
        Routine((kube("list secrets", chance=0.5), kube("get secrets", "secret")), 0.02, 0.4),
        Routine((_SECRET, vault("update secret/data/{}", "secret", gap=60)), 0.01, 0.6),
        Routine((_SECRET,), 0.01, 0.2, abroad=True),
        Routine((vault("read database/creds/{}", "database"),), 0.03, 0.4),
        Routine((_SECRET._replace(outcome="denied", times=2),), 0.004, 0.7, abroad=True),
        Routine(
            (kube("create selfsubjectaccessreviews", chance=0.3), kube("list secrets", outcome="denied")),
            0.004,
            0.6,
            abroad=True,
        ),
        Routine(browse("iam", "ListUsers GetAccountSummary ListMFADevices", outcome="denied"), 0.01, 0.6),
    ),
    "analyst": (
        *_EVERYBODY,
        Routine((aws("athena:StartQueryExecution"), aws("athena:GetQueryResults", times=2), aws("glue:GetTables")), 1),
        Routine(_DOWNLOAD, 0.4),
        Routine(_DOWNLOAD, 0.1, abroad=True),
        Routine((aws("s3:GetObject", "bucket", outcome="denied", times=3),), 0.02, abroad=True),
    ),
    "operator": (
        *_EVERYBODY,
        *(Routine(task, 0.03, 0.5, abroad=True) for task in _CONSOLES[:8]),
        Routine(_LOOK, 1.5, abroad=True),
        Routine(_DEBUG, 0.15, abroad=True),
        Routine(_PLAN, 0.2, abroad=True),
        Routine(_USE_VAULT, 0.2, abroad=True),
        Routine((kube("list nodes"), kube("get nodes", "node"), kube("patch nodes", "node", chance=0.1)), 0.3),
        Routine((kube("list secrets"), kube("get secrets", "secret", times=2)), 0.08, abroad=True),
        Routine((aws("ssm:DescribeInstanceInformation"), aws("ssm:StartSession", "instance")), 0.06, 0.8),
        Routine((vault("read sys/mounts"), vault("read sys/auth"), vault("list sys/policies/acl")), 0.05, 0.8),
    ),
    "security": (
        *_EVERYBODY,
        Routine(
            browse("guardduty", "ListDetectors ListFindings GetFindings") + browse("securityhub", "GetFindings"), 0.8
        ),
        Routine(browse("cloudtrail", "DescribeTrails GetTrailStatus LookupEvents"), 0.4, abroad=True),
        Routine((aws("iam:ListUsers"), aws("iam:ListAccessKeys", "user", times=4)), 0.1, abroad=True),
        Routine((kube("list clusterrolebindings"), kube("list serviceaccounts"), vault("read sys/audit")), 0.05),
    ),
    "service": (
        Routine((aws("sts:AssumeRoleWithWebIdentity", "own-role"),), 1),
        Routine((aws("s3:GetObject", "bucket", times=3, gap=0.4), aws("s3:PutObject", "bucket", chance=0.4)), 2, 0.6),
        Routine((aws("kms:Decrypt", "key", times=2, gap=0.2), aws("kms:GenerateDataKey", "key", chance=0.3)), 2, 0.5),
        Routine((aws("dynamodb:Query", "table", times=3, gap=0.2), aws("dynamodb:PutItem", "table")), 1.5, 0.4),
        Routine((aws("sqs:ReceiveMessage", "queue"), aws("sqs:DeleteMessage", "queue", chance=0.7)), 2, 0.4),
        Routine((aws("secretsmanager:GetSecretValue", "secret"),), 0.8, 0.5),
        Routine((aws("ssm:GetParameter", "parameter", times=2, gap=0.2),), 0.8, 0.4),
        Routine((aws("s3:GetObject", "bucket", times=2),), 0.3, 0.15, abroad=True),
        Routine((aws("dynamodb:Query", "table", outcome="throttled", times=12, gap=0.3),), 0.01, 0.3),
        Routine((aws("s3:GetObject", "bucket", outcome="denied"),), 0.5, 0.08),
        Routine((vault("read auth/token/lookup-self"), _SECRET._replace(times=2, gap=0.2)), 1, 0.8),
        Routine((vault("update auth/token/renew-self"),), 1, 0.8),
        Routine((vault("read database/creds/{}", "database"), vault("update sys/leases/renew", times=2)), 0.4, 0.4),
        Routine((vault("update transit/encrypt/{}", "key"), vault("update transit/decrypt/{}", "key")), 2, 0.3),
        Routine((vault("read aws/creds/{}", "role"),), 0.2, 0.15),
        Routine((kube("get configmaps", "service"), kube("watch endpoints", chance=0.3)), 1, 0.5),
    ),
    "job": (
        Routine((_SECRET, aws("s3:ListObjects", "bucket"), aws("s3:GetObject", "bucket", times=90, gap=2)), 1),
        Routine((aws("dynamodb:Scan", "table", times=20), aws("s3:PutObject", "bucket", times=30)), 1, 0.5),
        Routine((aws("s3:CopyObject", "bucket", times=25), aws("s3:DeleteObject", "bucket", times=40, gap=1)), 1, 0.4),
        Routine((aws("rds:CreateDBSnapshot", "database"), aws("rds:DeleteDBSnapshot", "snapshot")), 1, 0.3),
    ),
    "ci": (
        Routine(
            (
                aws("sts:AssumeRoleWithWebIdentity", "own-role"),
                _SECRET._replace(times=2),
                aws("ecr:GetAuthorizationToken"),
                aws("ecr:BatchCheckLayerAvailability", "repository", times=4, gap=1),
                aws("ecr:PutImage", "repository", gap=40),
                kube("list secrets", chance=0.5),
                kube("create secrets", "secret", chance=0.5),
                kube("patch deployments", "service", chance=0.5),
                kube("create jobs", "service", chance=0.1),
                aws("lambda:UpdateFunctionCode20150331v2", "function", chance=0.1),
            ),
            1.5,
        ),
        Routine(_PLAN, 0.5),
    ),
    "node": (
        Routine((kube("patch nodes/status", "node"), kube("patch pods/status", "pod", times=2)), 1.5, abroad=True),
        Routine((kube("create serviceaccounts/token", "service"), kube("watch secrets", "secret")), 0.5, abroad=True),
        Routine((aws("ecr:GetAuthorizationToken"), aws("ecr:BatchGetImage", "repository", times=2)), 0.3),
        Routine((aws("ssm:UpdateInstanceInformation", "instance"),), 1.5),
    ),
    "customer": (Routine((sign_in(outcome="denied", chance=0.09, times=1.7, gap=12), sign_in(gap=12)), 0.008),),
    "replicaset": (
        Routine((kube("create pods", "pod"), kube("delete pods", "pod"), kube("create events")), 10, abroad=True),
    ),
    "endpointslice": (Routine((kube("update endpointslices", "service"),), 25, abroad=True),),
    "autoscaler": (
        Routine(
            (kube("get deployments/scale", "service"), kube("update deployments/scale", "service", chance=0.1)),
            30,
            abroad=True,
        ),
    ),
    "garbage": (
        Routine((kube("delete replicasets", "service"), kube("delete jobs", "service", chance=0.3)), 3, abroad=True),
    ),
    "argocd": (
        Routine(
            (kube("list deployments"), kube("list secrets"), kube("patch configmaps", "service", chance=0.2)),
            12,
            abroad=True,
        ),
        Routine((kube("patch clusterroles", "role"), kube("create rolebindings", "role")), 0.05, abroad=True),
    ),
    "cert-manager": (
        Routine((vault("update pki/issue/{}", "service"), kube("update secrets", "secret")), 1, abroad=True),
    ),
    "external-secrets": (
        Routine(
            (_SECRET, kube("get secrets", "secret"), kube("update secrets", "secret", chance=0.1)), 20, abroad=True
        ),
    ),
    "autoscaling": (
        Routine((aws("ec2:RunInstances", "instance"), aws("ec2:TerminateInstances", "instance", gap=600)), 1),
    ),
    "config": tuple(Routine(task, 0.5, abroad=True) for task in _CONSOLES[:7]),
    "backup": (
        Routine((aws("ec2:CreateSnapshot", "snapshot"), aws("ec2:DeleteSnapshot", "snapshot")), 1, abroad=True),
    ),
    "lambda": (Routine((aws("kms:Decrypt", "key"), aws("logs:CreateLogStream", "log-group")), 15, abroad=True),),
    "posture-scanner": (
        *(Routine(task, 8, abroad=True) for task in _CONSOLES[:12]),
        Routine(
            (aws("iam:GetAccountAuthorizationDetails"), aws("kms:GetKeyPolicy", "key", outcome="denied")),
            8,
            abroad=True,
        ),
    ),
    "backup-agent": (
        Routine((vault("read sys/storage/raft/snapshot"), aws("s3:PutObject", "bucket")), 1),
        Routine((kube("list secrets"), kube("list configmaps"), kube("list deployments")), 12, abroad=True),
    ),
}
"""By role; by name for programs of which there is only one."""

NEW_VERSION = Routine(
    (
        aws("appconfig:StartConfigurationSession"),
        aws("appconfig:GetLatestConfiguration", times=2),
        aws("secretsmanager:GetSecretValue", "flag"),
        vault("update pki/issue/{}", "service"),
        kube("list endpointslices", outcome="denied", chance=0.2),
    ),
    1.5,
)
"""What every service begins to do after the roll-out."""
