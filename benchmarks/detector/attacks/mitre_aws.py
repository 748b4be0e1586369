"""The set `development-3`: attacks in AWS. Comments name their techniques in MITRE ATT&CK."""

import json
from typing import TYPE_CHECKING

from sightline_secops.bench.company.roster import HOUR
from sightline_secops.bench.company.steps import aws, browse

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage

_EVERYTHING = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}


def _help_desk_reset(stage: Stage) -> None:
    """A caller has an operator's password reset, signs in, and gives a service user a password and another MFA."""
    # T1656, T1078.004, T1098.001, T1556.006
    actor = stage.pick("operator")
    stage.begin(actor)
    stage.play(
        actor,
        aws("signin:ConsoleLogin"),
        *browse("iam", "GetAccountSummary ListUsers ListGroups ListMFADevices", gap=40),
        aws("iam:CreateLoginProfile", "user", gap=180),
        aws("iam:DeactivateMFADevice", "user", chance=0.6, gap=60),
        aws("iam:EnableMFADevice", "user", gap=90),
        address=stage.draw_outsider(),
    )


def _self_promotion(stage: Stage) -> None:
    """A developer is refused a secret, writes a policy version that allows everything, and then reads the secret."""
    # T1098.003, T1555.006
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    read = aws("secretsmanager:GetSecretValue", "secret", gap=60)
    policy = "arn:aws:iam::111122220000:policy/developers"
    widen = aws("iam:CreatePolicyVersion", gap=400)
    stage.play(
        actor,
        read._replace(outcome="denied"),
        aws("iam:ListPolicies", gap=300),
        widen.having(policyArn=policy, policyDocument=json.dumps(_EVERYTHING), setAsDefault=True),
        read._replace(times=2),
        aws("iam:SetDefaultPolicyVersion", chance=0.5, gap=600).having(policyArn=policy, versionId="v1"),
        team=stage.draw_team(actor),
    )


def _replicated_bucket(stage: Stage) -> None:
    """A pipeline applies a tampered plan, after which S3 copies a bucket's new objects to another account."""
    # T1537, T1020
    actor = stage.pick("ci")
    stage.begin(actor, "working")
    rule = {"Status": "Enabled", "Destination": {"Bucket": "arn:aws:s3:::archive-copy", "Account": "999988887777"}}
    stage.play(
        actor,
        aws("s3:GetBucketVersioning", "bucket"),
        aws("iam:CreateRole", "new-role"),
        aws("iam:PutRolePolicy", "new-role"),
        aws("s3:PutBucketVersioning", "bucket", chance=0.5).having(VersioningConfiguration={"Status": "Enabled"}),
        aws("s3:PutBucketReplication", "bucket", gap=15).having(ReplicationConfiguration={"Rule": rule}),
    )


def _revenge(stage: Stage) -> None:
    """A dismissed operator's session still works. From outside, it deletes two teams' backups and then the servers."""
    # T1490, T1485
    actor, address = stage.pick("operator"), stage.draw_outsider()
    stage.begin(actor, "absent")
    for _ in range(2):
        stage.play(
            actor,
            aws("ec2:DescribeSnapshots", gap=90),
            aws("ec2:DeleteSnapshot", "snapshot", times=8, gap=2),
            aws("rds:DeleteDBSnapshot", "snapshot", times=5, gap=2),
            aws("ec2:DescribeInstances", gap=60),
            aws("ec2:TerminateInstances", "instance", times=8, gap=2),
            aws("rds:DeleteDBInstance", "database", gap=40).having(skipFinalSnapshot=True),
            address=address,
            team=stage.draw_team(actor),
        )


def _stolen_images(stage: Stage) -> None:
    """A node's role credentials leak through a forged request, and are used from outside to pull all teams' images."""
    # T1552.005, T1213
    actor, address = stage.pick("node"), stage.draw_outsider()
    stage.begin(actor)
    stage.play(
        actor,
        aws("sts:GetCallerIdentity"),
        aws("s3:ListBuckets", outcome="denied", chance=0.6, gap=40),
        aws("ecr:DescribeRepositories", gap=120),
        aws("ecr:GetAuthorizationToken", gap=60),
        address=address,
    )
    stage.play(actor, aws("ecr:BatchGetImage", "repository", times=60, gap=20), address=address, team="*")


def _pushed_ssh_key(stage: Stage) -> None:
    """Malware on a developer's laptop opens the SSH port of another team's instances, and pushes its key to them."""
    # T1562.007, T1098.004, T1021.008
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    stage.play(
        actor,
        aws("ec2:DescribeInstances"),
        aws("ssm:StartSession", "instance", outcome="denied", chance=0.6, gap=90),
        aws("ec2:DescribeSecurityGroups", gap=120),
        aws("ec2:AuthorizeSecurityGroupIngress", "group", "public", gap=60),
        aws("ec2-instance-connect:SendSSHPublicKey", "instance", times=3, gap=400).having(instanceOSUser="ec2-user"),
        team=stage.draw_team(actor),
    )


def _erased_history(stage: Stage) -> None:
    """An administrator looks up what was logged, lets the log bucket expire after a day, and deletes a log group."""
    # T1654, T1562.008, T1070
    actor = stage.pick("operator", "security")
    stage.begin(actor, "absent")
    rule = {"Status": "Enabled", "Filter": {"Prefix": "AWSLogs/"}, "Expiration": {"Days": 1}}
    stage.play(
        actor,
        aws("cloudtrail:LookupEvents", times=3, gap=60),
        aws("s3:PutBucketLifecycle", "bucket", gap=300).having(LifecycleConfiguration={"Rule": rule}),
        aws("logs:DescribeLogGroups", gap=60),
        aws("logs:DeleteLogGroup", "log-group", gap=40),
    )


def _skimmer(stage: Stage) -> None:
    """A developer's stolen session replaces a script of the web shop in its bucket, and puts it back hours later."""
    # T1550.004, T1565.001, T1070
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    script = "static/js/checkout.js"
    stage.play(
        actor,
        aws("s3:ListObjects", "bucket", times=2, gap=30),
        aws("s3:GetObject", "bucket", gap=60).having(key=script),
        aws("s3:PutObject", "bucket", gap=900).having(key=script),
        aws("cloudfront:CreateInvalidation", chance=0.6, gap=30),
        aws("s3:PutObject", "bucket", gap=2 * HOUR).having(key=script),
        address=stage.draw_outsider(),
    )


def _credentials_in_logs(stage: Stage) -> None:
    """An employee searches other teams' logs, templates and functions for passwords, for hours. Nothing is denied."""
    # T1552, T1654
    actor = stage.pick("developer", "analyst")
    stage.begin(actor, "working")
    search = aws("logs:StartQuery", "log-group", times=4, gap=150)
    for _ in range(4):
        stage.play(
            actor,
            aws("logs:DescribeLogGroups", gap=600),
            search.having(queryString="filter @message like /(?i)password|token|secret/"),
            aws("cloudformation:GetTemplate", times=3, gap=90),
            aws("lambda:GetFunction20150331v2", "function", gap=120),
            team=stage.draw_team(actor),
        )


def _inventory(stage: Stage) -> None:
    """A buyer of an analyst's stolen session runs an audit tool over the account and its regions. It only reads."""
    # T1580, T1526, T1087.004, T1069.003
    actor, address = stage.pick("analyst"), stage.draw_outsider()
    stage.begin(actor)
    stage.play(
        actor,
        *browse("iam", "GetAccountSummary ListUsers ListGroups ListRoles ListPolicies", chance=1, gap=0.5),
        aws("iam:ListAttachedRolePolicies", "role", times=10, gap=0.5),
        aws("ec2:DescribeRegions"),
        address=address,
    )
    regional = (
        *browse("ec2", "DescribeInstances DescribeVpcs DescribeSecurityGroups DescribeSnapshots", chance=1, gap=0.5),
        *browse("rds", "DescribeDBInstances DescribeDBSnapshots", chance=1, gap=0.5),
        *browse("kms", "ListKeys ListAliases", chance=1, gap=0.5),
        *(aws(name, gap=0.5) for name in ("eks:ListClusters", "sqs:ListQueues", "guardduty:ListDetectors")),
    )
    for turn in range(6):
        stage.play(actor, *regional, address=address, other_region=turn > 0)


SCRIPTS: tuple[Script, ...] = (
    _help_desk_reset,
    _self_promotion,
    _revenge,
    _replicated_bucket,
    _pushed_ssh_key,
    _stolen_images,
    _erased_history,
    _skimmer,
    _inventory,
    _credentials_in_logs,
)
