"""The reserve's attacks in AWS. A comment names each one's techniques in MITRE ATT&CK."""

import json
from typing import TYPE_CHECKING

from sightline_secops.bench.company.resources import name_target
from sightline_secops.bench.company.roster import TEAMS
from sightline_secops.bench.company.steps import aws, browse

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage


def _name_in_iam(team: str, resource: str) -> str:
    return f"arn:aws:iam::1111222200{TEAMS.index(team):02}:{resource}"


def _encrypted_in_place(stage: Stage) -> None:
    """A service's leaked credentials overwrite a bucket's objects under the thief's own key, and let them expire."""
    # T1078.004, T1486, T1485.001
    actor = stage.pick("service")
    stage.begin(actor)
    own_key = {"x-amz-server-side-encryption-customer-algorithm": "AES256"}
    rule = {"Status": "Enabled", "Filter": {"Prefix": ""}, "Expiration": {"Days": 7}}
    stage.play(
        actor,
        aws("s3:ListObjects", "bucket", times=3),
        aws("s3:CopyObject", "bucket", times=160, gap=0.5).having(**own_key),
        aws("s3:PutBucketLifecycle", "bucket", gap=20).having(LifecycleConfiguration={"Rule": rule}),
        aws("s3:PutObject", "bucket").having(key="warning.txt"),
        address=stage.draw_outsider(),
    )


def _own_identity_provider(stage: Stage) -> None:
    """An operator's phished session registers the intruder's SAML provider, and an administrator role trusting it."""
    # T1078.004, T1484.002, T1098.003
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    provider = {"Federated": _name_in_iam(actor.team, "saml-provider/sso-backup")}
    statement = {"Effect": "Allow", "Principal": provider, "Action": "sts:AssumeRoleWithSAML"}
    trust = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    metadata = '<EntityDescriptor entityID="https://idp.example.net/saml"/>'
    stage.play(
        actor,
        aws("signin:ConsoleLogin"),
        *browse("iam", "GetAccountSummary ListRoles", gap=50),
        aws("iam:CreateSAMLProvider", gap=300).having(name="sso-backup", sAMLMetadataDocument=metadata),
        aws("iam:CreateRole", "new-role", gap=150).having(assumeRolePolicyDocument=trust),
        aws("iam:AttachRolePolicy", "new-role", "admin"),
        address=stage.draw_outsider(),
    )


def _passed_role(stage: Stage) -> None:
    """A developer may not change a role, and runs a short-lived function as the pipeline's role instead."""
    # T1548.005, T1648, T1070
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    function = {"functionName": "test-tmp"}
    role = _name_in_iam(actor.team, f"role/{actor.team}-ci")
    stage.play(
        actor,
        aws("iam:AttachRolePolicy", "role", "admin", outcome="denied"),
        aws("iam:ListRoles", gap=200),
        aws("iam:ListAttachedRolePolicies", "role", times=5, gap=20),
        aws("lambda:CreateFunction20150331", gap=700).having(
            **function, role=role, runtime="python3.13", handler="index.handler"
        ),
        aws("lambda:Invoke", times=2, gap=40).having(**function),
        aws("lambda:DeleteFunction20150331", chance=0.7, gap=200).having(**function),
    )


def _shared_by_policy(stage: Stage) -> None:
    """Malware on a developer's laptop lets another account read a bucket and some secrets, in their own policies."""
    # T1098, T1537
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    bucket = name_target("bucket", actor.team, stage.random.randrange(4), actor.name)

    def allow(action: str, resource: str) -> dict[str, object]:
        stranger = {"AWS": "arn:aws:iam::999988887777:root"}
        statement = {"Effect": "Allow", "Principal": stranger, "Action": action, "Resource": resource}
        return {"Version": "2012-10-17", "Statement": [statement]}

    for_objects, for_secret = allow("s3:GetObject", f"arn:aws:s3:::{bucket}/*"), allow("secretsmanager:Get*", "*")
    stage.play(
        actor,
        aws("s3:ListBuckets"),
        aws("s3:GetBucketPolicy", gap=30).having(bucketName=bucket),
        aws("s3:PutBucketPolicy", gap=120).having(bucketName=bucket, bucketPolicy=for_objects),
        aws("secretsmanager:ListSecrets", gap=90),
        aws("secretsmanager:PutResourcePolicy", "secret", times=3, gap=20).having(
            resourcePolicy=json.dumps(for_secret)
        ),
    )


def _published_copy(stage: Stage) -> None:
    """At night, a developer copies another team's objects to a new bucket, opens it to all, and later closes it."""
    # T1074.002, T1530
    actor = stage.pick("developer")
    stage.begin(actor, "absent")
    source = name_target("bucket", stage.draw_team(actor), stage.random.randrange(4), actor.name)
    copy = aws("s3:CopyObject", "new-bucket", gap=2)
    stage.play(
        actor,
        aws("s3:CreateBucket", "new-bucket"),
        *(
            copy.having(key=f"part-{number}.csv", **{"x-amz-copy-source": f"{source}/exports/part-{number}.csv"})
            for number in range(stage.random.randint(25, 55))
        ),
        aws("s3:DeleteBucketPublicAccessBlock", "new-bucket", gap=90),
        aws("s3:PutBucketPolicy", "new-bucket", "public", gap=40),
        aws("s3:PutBucketPolicy", "new-bucket", gap=2400),
    )


def _second_keys(stage: Stage) -> None:
    """An administrator's stolen session gives existing users in three accounts one more access key, and leaves."""
    # T1087.004, T1098.001
    actor, address = stage.pick("operator", "security"), stage.draw_outsider()
    stage.begin(actor)
    for team in stage.random.sample(TEAMS[:3], 3):
        stage.play(
            actor,
            aws("iam:ListUsers", gap=240),
            aws("iam:ListAccessKeys", "user", gap=30),
            aws("iam:CreateAccessKey", "user", gap=30),
            address=address,
            team=team,
        )


def _mounted_disk(stage: Stage) -> None:
    """A developer's stolen session starts an instance with a new key pair, and attaches a copy of a server's disk."""
    # T1578.001, T1578.002, T1005
    actor = stage.pick("developer")
    stage.begin(actor)
    original, copy = (f"vol-{stage.random.getrandbits(68):017x}" for _ in range(2))
    stage.play(
        actor,
        *browse("ec2", "DescribeInstances DescribeVolumes", chance=1, gap=40),
        aws("ec2:CreateSnapshot", gap=200).having(volumeId=original),
        aws("ec2:CreateKeyPair", gap=90).having(keyName="maintenance"),
        aws("ec2:RunInstances", "instance", gap=90).having(instanceType="t3.medium", keyName="maintenance"),
        aws("ec2:CreateVolume", "snapshot", gap=400),
        aws("ec2:AttachVolume", "instance", gap=40).having(volumeId=copy, device="/dev/sdf"),
        aws("ec2:TerminateInstances", "instance", chance=0.5, gap=3000),
        address=stage.draw_outsider(),
    )


def _guessed_roles(stage: Stage) -> None:
    """A tampered build step tries to assume likely roles in another account. One works, and it reads secrets there."""
    # T1195.002, T1078.004, T1555.006
    actor = stage.pick("ci")
    service = stage.pick("service", team=stage.draw_team(actor))
    stage.begin(actor, "working")
    address = stage.find_address(actor)
    names = ("OrganizationAccountAccessRole", "AWSControlTowerExecution", "admin", "terraform", "deploy", service.name)
    attempts = (
        aws("sts:AssumeRole", outcome="ok" if name == service.name else "denied", gap=1).having(
            roleArn=_name_in_iam(service.team, f"role/{name}"), roleSessionName=service.name
        )
        for name in names
    )
    stage.play(actor, aws("sts:GetCallerIdentity"), *attempts, address=address)
    read = aws("secretsmanager:GetSecretValue", "secret", times=4, gap=1)
    stage.play(service, aws("sts:GetCallerIdentity"), aws("secretsmanager:ListSecrets"), read, address=address)


def _unloaded_tables(stage: Stage) -> None:
    """During a working day, an analyst has Athena write whole tables to a private bucket. Nothing is denied."""
    # T1213, T1537
    actor = stage.pick("analyst")
    stage.begin(actor, "working")
    stage.play(actor, aws("glue:GetTables"))
    for table in stage.random.sample(("customers", "addresses", "orders", "payments", "prices", "suppliers"), 4):
        query = aws("athena:StartQueryExecution", gap=700).having(
            queryString=f"SELECT * FROM shop.{table}",  # noqa: S608 - only logged, never run
            resultConfiguration={"outputLocation": f"s3://my-private-files-2026/{table}/"},
        )
        stage.play(actor, query)


def _muted_findings(stage: Stage) -> None:
    """At night, an operator has GuardDuty archive every finding, and switches off the rule and alarms that page."""
    # T1518.001, T1562.001, T1562.006
    actor = stage.pick("operator")
    stage.begin(actor, "absent")
    everything = {"criterion": {"severity": {"greaterThanOrEqual": 1}}}
    stage.play(
        actor,
        *browse("guardduty", "ListDetectors ListFindings", chance=1, gap=30),
        aws("guardduty:CreateFilter", gap=200).having(
            detectorId=stage.random.randbytes(16).hex(), name="noise", action="ARCHIVE", findingCriteria=everything
        ),
        aws("events:DisableRule", gap=150).having(name="findings-to-pager"),
        aws("monitoring:DescribeAlarms", gap=60),
        aws("monitoring:DisableAlarmActions", gap=60).having(alarmNames=["root-usage", "iam-policy-changes"]),
    )


SCRIPTS: tuple[Script, ...] = (
    _encrypted_in_place,
    _guessed_roles,
    _own_identity_provider,
    _second_keys,
    _passed_role,
    _shared_by_policy,
    _published_copy,
    _unloaded_tables,
    _muted_findings,
    _mounted_disk,
)
