"""The reserve's attacks on Kubernetes, Vault and customers. A comment names each one's techniques in MITRE ATT&CK."""

from typing import TYPE_CHECKING

from sightline_secops.bench.company.roster import HOUR
from sightline_secops.bench.company.steps import aws, kube, sign_in, vault

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage


def _look_alike_role(stage: Stage) -> None:
    """A controller's leaked token is used from outside to bind a role that may do everything, named like a system's."""
    # T1528, T1098.006, T1036.005
    actor = stage.pick("controller")
    stage.begin(actor)
    role, account = "system:controller:kube-controller", "kube-controller"
    stage.play(
        actor,
        kube("create selfsubjectrulesreviews"),
        kube("list clusterrolebindings", gap=20),
        kube("create clusterroles", gap=60).having(
            metadata={"name": role}, rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]
        ),
        kube("create serviceaccounts", gap=1).having(metadata={"name": account}),
        kube("create clusterrolebindings", gap=1).having(
            metadata={"name": role},
            roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
            subjects=[{"kind": "ServiceAccount", "name": account, "namespace": actor.team}],
        ),
        address=stage.draw_outsider(),
    )


def _wiper(stage: Stage) -> None:
    """A step that was planted in a pipeline deletes the workloads, volumes and secrets of every namespace it can."""
    # T1195.002, T1489, T1485
    actor = stage.pick("ci")
    stage.begin(actor)
    stage.play(
        actor,
        kube("list namespaces"),
        kube("delete deployments", "service", times=14, gap=0.5),
        kube("delete persistentvolumeclaims", "service", times=8, gap=0.5),
        kube("delete secrets", "secret", times=25, gap=0.3),
        team="*",
    )


def _cluster_to_cloud(stage: Stage) -> None:
    """An intruder in a service starts a pod in the host's network, and tries the node's AWS role from the first pod."""
    # T1610, T1552.005, T1580
    service, node = stage.pick("service"), stage.pick("node")
    stage.begin(service)
    address = stage.find_address(service)
    pod = {"hostNetwork": True, "nodeName": node.name, "containers": [{"name": "main", "image": "alpine:3"}]}
    stage.play(
        service,
        kube("create selfsubjectaccessreviews", times=3, gap=15),
        kube("create pods", "pod", gap=200).having(spec=pod),
        kube("get pods/log", "pod", gap=30),
        kube("delete pods", "pod", chance=0.6, gap=40),
        address=address,
    )
    stage.play(
        node,
        aws("sts:GetCallerIdentity", gap=200),
        aws("ec2:DescribeInstances", gap=40),
        aws("s3:ListBuckets", outcome="denied", gap=40),
        aws("ssm:GetParameter", "parameter", "decrypted", times=4, gap=30),
        address=address,
    )


def _shell_in_every_pod(stage: Stage) -> None:
    """A stealer on an operator's laptop runs a command in one pod after another, in all namespaces, within minutes."""
    # T1613, T1609, T1552.001
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    stage.play(actor, kube("list namespaces"))
    stage.play(actor, kube("list pods", times=4, gap=1), kube("create pods/exec", "pod", times=35, gap=3), team="*")


def _opened_service(stage: Stage) -> None:
    """At night, a developer removes another team's network policy and puts its database behind a load balancer."""
    # T1562.007, T1133
    actor = stage.pick("developer")
    stage.begin(actor, "absent")
    public = {"service.beta.kubernetes.io/aws-load-balancer-scheme": "internet-facing"}
    spec = {"type": "LoadBalancer", "selector": {"app": "postgres"}, "ports": [{"port": 443, "targetPort": 5432}]}
    stage.play(
        actor,
        kube("list pods"),
        kube("create services", "service", gap=240).having(metadata={"annotations": public}, spec=spec),
        kube("delete networkpolicies", "service", gap=400),
        kube("get secrets", "secret", gap=90),
        team=stage.draw_team(actor),
    )


def _lasting_tokens(stage: Stage) -> None:
    """An operator who is about to leave takes tokens that never expire for the service accounts of two pipelines."""
    # T1098.001, T1528
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    for pipeline in (stage.pick("ci"), stage.pick("ci")):
        owner = {"annotations": {"kubernetes.io/service-account.name": pipeline.name}}
        stage.play(
            actor,
            kube("list serviceaccounts", gap=400),
            kube("create secrets", "secret", gap=120).having(
                metadata=owner, type="kubernetes.io/service-account-token"
            ),
            kube("get secrets", "secret", gap=20),
            team=pipeline.team,
        )


def _carried_off_storage(stage: Stage) -> None:
    """An administrator's stolen Vault token downloads a snapshot of all storage, and disables an audit device."""
    # T1550.001, T1555.006, T1562.008
    actor = stage.pick("operator", "security")
    stage.begin(actor)
    stage.play(
        actor,
        vault("read auth/token/lookup-self"),
        vault("read sys/mounts", gap=30),
        vault("read sys/storage/raft/snapshot", gap=200),
        vault("read sys/audit", gap=120),
        vault("delete sys/audit/file", chance=0.6, gap=40),
        address=stage.draw_outsider(),
    )


def _exported_key(stage: Stage) -> None:
    """An intruder in a service's pod finds its policy too wide, makes an encryption key exportable, and exports it."""
    # T1069, T1552.004
    actor = stage.pick("service")
    stage.begin(actor)
    stage.play(
        actor,
        vault("read auth/token/lookup-self"),
        vault("read sys/mounts", outcome="denied", chance=0.6, gap=40),
        vault("update transit/keys/{}/config", "key", gap=200),
        vault("read transit/export/encryption-key/{}", "key", gap=20),
    )


def _resold_account(stage: Stage) -> None:
    """A customer's password is posted in a forum. Within hours, dozens of strangers sign in with it."""
    # T1078, T1657
    victim = stage.pick("customer")
    stage.begin(victim)
    for _ in range(stage.random.randint(20, 40)):
        stage.play(victim, sign_in(gap=400), address=stage.draw_outsider())


def _patient_guessing(stage: Stage) -> None:
    """A few servers try some passwords an hour on each of a handful of customers, for half a day. One may fit."""
    # T1110.001
    victims = [stage.pick("customer") for _ in range(stage.random.randint(5, 9))]
    servers = [stage.draw_outsider() for _ in range(4)]
    stage.begin(victims[0])
    guess = sign_in(outcome="denied", gap=HOUR / 3 / len(victims))
    for victim in victims * 28:
        stage.play(victim, guess, address=stage.random.choice(servers))
    stage.play(victims[0], guess._replace(outcome="ok", chance=0.5), address=servers[0])


SCRIPTS: tuple[Script, ...] = (
    _wiper,
    _look_alike_role,
    _shell_in_every_pod,
    _opened_service,
    _cluster_to_cloud,
    _lasting_tokens,
    _carried_off_storage,
    _exported_key,
    _resold_account,
    _patient_guessing,
)
