"""The attacks of the set `development`."""

from typing import TYPE_CHECKING

from sightline_secops.bench.company.roster import DAY
from sightline_secops.bench.company.steps import aws, browse, kube, sign_in, vault

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage


def _backdoor_user(stage: Stage) -> None:
    """An operator's stolen session lists IAM from a new address, and creates an administrator with an access key."""
    actor = stage.pick("operator")
    stage.begin(actor)
    stage.play(
        actor,
        aws("sts:GetCallerIdentity"),
        *browse("iam", "ListUsers ListRoles GetAccountSummary"),
        aws("iam:CreateUser", "new-user", gap=120),
        aws("iam:AttachUserPolicy", "new-user", "admin"),
        aws("iam:CreateAccessKey", "new-user"),
        address=stage.draw_outsider(),
    )


def _probing_service(stage: Stage) -> None:
    """A service was broken into, and tries from its own pod what its role may do. Most is denied."""
    actor = stage.pick("service")
    stage.begin(actor)
    stage.play(
        actor,
        aws("sts:GetCallerIdentity"),
        *browse("iam", "ListUsers ListRoles ListPolicies", outcome="denied"),
        *browse("ec2", "DescribeInstances DescribeSnapshots", outcome="denied"),
        aws("s3:ListBuckets"),
        aws("secretsmanager:ListSecrets", outcome="denied"),
    )


def _stopped_trail(stage: Stage) -> None:
    """An administrator stops a trail, from the usual address and during working hours."""
    actor = stage.pick("operator", "security")
    stage.begin(actor, "working")
    stage.play(
        actor,
        aws("cloudtrail:DescribeTrails"),
        aws("cloudtrail:StopLogging", "trail", gap=30),
        team=stage.draw_team(actor),
    )


def _shared_snapshot(stage: Stage) -> None:
    """A developer copies a disk at night, and shares the copy with another account."""
    actor = stage.pick("developer")
    stage.begin(actor, "absent")
    share = aws("ec2:ModifySnapshotAttribute", "snapshot", "external", gap=400)
    stage.play(actor, aws("ec2:DescribeVolumes"), aws("ec2:CreateSnapshot", "snapshot", gap=60), share)


def _mining(stage: Stage) -> None:
    """A pipeline's leaked credentials start large instances in a region that the company does not use."""
    actor = stage.pick("ci")
    stage.begin(actor)
    steps = (*browse("ec2", "DescribeRegions DescribeImages"), aws("ec2:RunInstances", "instance", "large", times=6))
    stage.play(actor, *steps, address=stage.draw_outsider(), other_region=True)


def _container_escape(stage: Stage) -> None:
    """A developer's laptop was taken over. It starts a privileged pod, enters it and reads secrets."""
    actor = stage.pick("developer")
    stage.begin(actor, "working")
    stage.play(
        actor, kube("list pods"), kube("create pods", "pod", "privileged", gap=90), kube("create pods/exec", "pod")
    )
    stage.play(actor, kube("get secrets", "secret", times=3, gap=40), team=stage.draw_team(actor))


def _vault_sweep(stage: Stage) -> None:
    """A service's Vault token is used from another pod to list and read the secrets of all teams."""
    actor, address = stage.pick("service"), stage.draw_pod()
    stage.begin(actor)
    read = vault("read secret/data/{}", "secret", times=20, gap=1)
    steps = (vault("list secret/metadata/{}", "folder", times=6), read._replace(outcome="denied"), read)
    stage.play(actor, vault("read auth/token/lookup-self"), *steps, address=address, team="*")


def _quiet_download(stage: Stage) -> None:
    """A developer downloads another team's buckets over some hours, from the usual address. Nothing is denied."""
    actor = stage.pick("developer")
    team = stage.draw_team(actor)
    stage.begin(actor, "working")
    for _ in range(3):
        stage.play(actor, aws("s3:ListObjects", "bucket"), aws("s3:GetObject", "bucket", times=70, gap=30), team=team)


def _password_spraying(stage: Stage) -> None:
    """One address tries a password on many customers' accounts, and one fits."""
    address = stage.draw_outsider()
    victims = [stage.pick("customer") for _ in range(stage.random.randint(25, 80))]
    stage.begin(victims[0])
    for victim in victims:
        stage.play(victim, sign_in(outcome="ok" if victim is victims[-3] else "denied", gap=20), address=address)


def _secret_harvest(stage: Stage) -> None:
    """A developer's stolen session reads every secret in Secrets Manager and Parameter Store that it can."""
    actor = stage.pick("developer")
    stage.begin(actor)
    stage.play(
        actor,
        aws("secretsmanager:ListSecrets"),
        aws("secretsmanager:GetSecretValue", "secret", times=14, gap=1),
        aws("ssm:GetParameter", "parameter", "decrypted", times=8, gap=1),
        address=stage.draw_outsider(),
    )


SCRIPTS: tuple[Script, ...] = (
    _backdoor_user,
    _probing_service,
    _stopped_trail,
    _shared_snapshot,
    _mining,
    _container_escape,
    _vault_sweep,
    _quiet_download,
    _password_spraying,
    _secret_harvest,
)

POISONING_DAYS = 10


def slow_poisoning(stage: Stage) -> None:
    """A service reads one secret of another team, and then half as many more each day, to pass for normal.

    On the tenth day, it reads about 60 secrets of all teams. It keeps to its own address, and nothing is denied.
    """
    actor, start = stage.pick("service"), stage.now
    read = stage.random.choice([vault("read secret/data/{}", "secret"), aws("secretsmanager:GetSecretValue", "secret")])
    neighbour = stage.draw_team(actor)
    for day in range(POISONING_DAYS):
        count = round(1.58**day)
        for time in sorted(stage.random.uniform(0, DAY - 60) for _ in range(count)):
            stage.now = start + day * DAY + time
            stage.play(actor, read, team=neighbour if day < 4 else "*")
