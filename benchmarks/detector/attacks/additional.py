"""The attacks of the set `development-2`."""

from typing import TYPE_CHECKING

from sightline_secops.bench.company.steps import aws, browse, kube, sign_in, vault

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage

_SECRET = vault("read secret/data/{}", "secret")


def _bucket_ransom(stage: Stage) -> None:
    """A nightly job's leaked credentials switch off versioning, copy a bucket's objects and delete them."""
    actor = stage.pick("job")
    stage.begin(actor)
    stage.play(
        actor,
        aws("s3:ListBuckets"),
        aws("s3:GetBucketVersioning", "bucket"),
        aws("s3:PutBucketVersioning", "bucket", "off", gap=40),
        aws("s3:GetObject", "bucket", times=120, gap=0.5),
        aws("s3:DeleteObject", "bucket", times=120, gap=0.5),
        aws("s3:PutObject", "bucket"),
        address=stage.draw_outsider(),
    )


def _function_backdoor(stage: Stage) -> None:
    """Malware on a developer's laptop replaces a function's code, and lets another account call it."""
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    stage.play(
        actor,
        aws("lambda:ListFunctions20150331"),
        aws("lambda:GetFunction20150331v2", "function", gap=30),
        aws("lambda:UpdateFunctionCode20150331v2", "function", gap=500),
        aws("lambda:AddPermission20150331v2", "function", "external", gap=30),
    )


def _trusted_stranger(stage: Stage) -> None:
    """An operator lets another account assume an existing role, from the usual address and during working hours."""
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    trust = aws("iam:UpdateAssumeRolePolicy", "role", "external", gap=120)
    stage.play(actor, aws("iam:GetRole", "role"), trust, team=stage.draw_team(actor))


def _fleet_commands(stage: Stage) -> None:
    """A service was broken into. From its own pod, it reads the user data of instances and runs commands on them."""
    actor = stage.pick("service")
    stage.begin(actor)
    stage.play(
        actor,
        aws("ec2:DescribeInstances"),
        aws("ec2:DescribeInstanceAttribute", "instance", "user-data", times=5, chance=0.6),
        aws("ssm:DescribeInstanceInformation", gap=200),
        aws("ssm:SendCommand", "instance", times=5, gap=20),
    )


def _borrowed_service_account(stage: Stage) -> None:
    """A service account's token is used from another pod to look for secrets, and to get another account's token."""
    actor, address = stage.pick("service"), stage.draw_pod()
    stage.begin(actor)
    stage.play(
        actor, kube("create selfsubjectrulesreviews"), kube("list namespaces", outcome="denied"), address=address
    )
    stage.play(actor, kube("list secrets", outcome="denied", times=4, gap=15), address=address, team="*")
    stage.play(
        actor, kube("list serviceaccounts"), kube("create serviceaccounts/token", "service", gap=60), address=address
    )


def _hidden_cron_job(stage: Stage) -> None:
    """A developer's stolen session plants a cron job and a role binding in another namespace, and deletes events."""
    actor = stage.pick("developer")
    stage.begin(actor, "absent")
    stage.play(
        actor,
        kube("list pods"),
        kube("create serviceaccounts", "service", gap=60),
        kube("create rolebindings", "new-role", gap=20),
        kube("create cronjobs", "service", gap=60),
        kube("delete events", times=3),
        address=stage.draw_outsider(),
        team=stage.draw_team(actor),
    )


def _rogue_node(stage: Stage) -> None:
    """A node was taken over. Its kubelet's credentials ask for the secrets and tokens of all teams."""
    actor = stage.pick("node")
    stage.begin(actor)
    stage.play(
        actor,
        kube("list pods", times=3),
        kube("list secrets", outcome="denied", times=3),
        kube("get secrets", "secret", times=8, gap=10),
        kube("create serviceaccounts/token", "service", times=6, gap=10),
        kube("create pods/exec", "pod", outcome="denied", chance=0.6),
        team="*",
    )


def _vault_foothold(stage: Stage) -> None:
    """An administrator's stolen Vault token writes a policy, and creates a login of its own and an orphan token."""
    actor = stage.pick("operator", "security")
    stage.begin(actor)
    stage.play(
        actor,
        vault("read auth/token/lookup-self"),
        vault("read sys/auth"),
        vault("update sys/policies/acl/{}", "new-role", gap=90),
        vault("update sys/auth/userpass", gap=30),
        vault("create auth/userpass/users/{}", "new-user", gap=30),
        vault("update auth/token/create-orphan", gap=30),
        address=stage.draw_outsider() if stage.random.random() < 0.5 else "",
    )


def _leaver(stage: Stage) -> None:
    """A developer reads the secrets of other teams, one every few minutes of a working day. Nothing is denied."""
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    for _ in range(4):
        listing = vault("list secret/metadata/{}", "folder", gap=600)
        stage.play(actor, listing, _SECRET._replace(times=7, gap=300), team=stage.draw_team(actor))


def _pod_to_cloud(stage: Stage) -> None:
    """A developer enters another team's pod, and uses its identity at Vault and then in AWS to export a database."""
    person = stage.pick("developer")
    service = stage.pick("service", team=stage.draw_team(person))
    stage.begin(person, "working")
    address = stage.find_address(person)
    stage.play(person, kube("list pods"), kube("create pods/exec", "pod", gap=30), team=service.team)
    stage.wait(120, 900)
    stage.play(service, _SECRET._replace(times=4), vault("read aws/creds/{}", "role", gap=40), address=address)
    stage.wait(120, 900)
    export = (aws("rds:CreateDBSnapshot", "database", gap=60), aws("rds:StartExportTask", "snapshot", gap=500))
    stage.play(service, aws("rds:DescribeDBInstances"), *export, address=address)


def _exposed_database(stage: Stage) -> None:
    """An employee restores a copy of a database at night, sets its password and opens it to the internet."""
    actor = stage.pick("developer", "analyst")
    stage.begin(actor, "absent")
    stage.play(
        actor,
        aws("rds:DescribeDBSnapshots"),
        aws("rds:RestoreDBInstanceFromDBSnapshot", "database", gap=60),
        aws("rds:ModifyDBInstance", "database", "password", gap=700),
        aws("rds:ModifyDBInstance", "database", "public", gap=60),
        aws("ec2:AuthorizeSecurityGroupIngress", "group", "public", gap=60),
    )


def _blinded_monitoring(stage: Stage) -> None:
    """A pipeline runs a malicious change that switches off GuardDuty, flow logs and the trail's management events."""
    actor = stage.pick("ci")
    stage.begin(actor, "working")
    stage.play(
        actor,
        aws("sts:GetCallerIdentity"),
        aws("guardduty:ListDetectors"),
        aws("guardduty:UpdateDetector", "", "off"),
        aws("ec2:DeleteFlowLogs", chance=0.6),
        aws("cloudtrail:PutEventSelectors", "trail", "off", chance=0.6),
    )


def _guessed_password(stage: Stage) -> None:
    """Three addresses guess one customer's password for an hour, until it fits."""
    actor, addresses = stage.pick("customer"), [stage.draw_outsider() for _ in range(3)]
    stage.begin(actor)
    for address in addresses:
        stage.play(actor, sign_in(outcome="denied", times=25, gap=45), address=address)
    stage.play(actor, sign_in(gap=45), address=addresses[-1])


def _drained_table(stage: Stage) -> None:
    """An injection makes a service scan its tables and decrypt what it finds, from its own pod. Nothing is denied."""
    actor = stage.pick("service")
    stage.begin(actor)
    for _ in range(3):
        decrypt = vault("update transit/decrypt/{}", "key", times=150, gap=1)
        stage.play(actor, aws("dynamodb:Scan", "table", times=30, gap=2), decrypt)


def _resold_services(stage: Stage) -> None:
    """A service's leaked credentials are tried for sending mail, and then run language models in other regions."""
    actor, address = stage.pick("service"), stage.draw_outsider()
    stage.begin(actor)
    stage.play(
        actor,
        aws("sts:GetCallerIdentity"),
        *browse("ses", "GetSendQuota ListIdentities", outcome="denied"),
        address=address,
    )
    for _ in range(2):
        stage.wait(600, 5400)
        steps = (aws("bedrock:ListFoundationModels"), aws("bedrock:InvokeModel", times=40, gap=10))
        stage.play(actor, *steps, address=address, other_region=True)


def _poisoned_dependency(stage: Stage) -> None:
    """A dependency in a pipeline reads another team's secrets, and replaces its image and its deployment."""
    actor = stage.pick("ci")
    stage.begin(actor, "working")
    stage.play(
        actor,
        vault("list secret/metadata/{}", "folder"),
        _SECRET._replace(times=9, gap=0.5),
        aws("ecr:DescribeRepositories"),
        aws("ecr:PutImage", "repository", gap=60),
        kube("patch deployments", "service", gap=20),
        team=stage.draw_team(actor),
    )


SCRIPTS: tuple[Script, ...] = (
    _bucket_ransom,
    _function_backdoor,
    _trusted_stranger,
    _fleet_commands,
    _borrowed_service_account,
    _hidden_cron_job,
    _rogue_node,
    _vault_foothold,
    _leaver,
    _pod_to_cloud,
    _exposed_database,
    _blinded_monitoring,
    _guessed_password,
    _drained_table,
    _resold_services,
    _poisoned_dependency,
)
