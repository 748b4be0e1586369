"""The set `development-3`: attacks on Kubernetes, Vault and customers. Comments name their MITRE ATT&CK techniques."""

from typing import TYPE_CHECKING

from sightline_secops.bench.company.roster import HOUR
from sightline_secops.bench.company.steps import aws, kube, sign_in, vault

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script, Stage


def _miner_on_every_node(stage: Stage) -> None:
    """A controller was broken into. From its own pod, it starts a miner on every node, under a harmless name."""
    # T1190, T1610, T1036, T1496
    actor = stage.pick("controller")
    stage.begin(actor)
    miner = {"name": "pause", "image": "registry.example.net/pause:latest", "resources": {"requests": {"cpu": "4"}}}
    pod = {"containers": [miner], "tolerations": [{"operator": "Exists"}]}
    stage.play(
        actor,
        kube("list nodes"),
        kube("create selfsubjectaccessreviews", times=2, chance=0.6),
        kube("create daemonsets", "service", gap=45).having(spec={"template": {"spec": pod}}),
        kube("list pods", times=2, gap=60),
    )


def _listening_webhook(stage: Stage) -> None:
    """Malware on an operator's laptop deploys an admission webhook, to which the cluster sends every new secret."""
    # T1546, T1557
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["secrets"]}
    webhook = {"name": "labels.example.com", "rules": [rule], "failurePolicy": "Ignore"}
    stage.play(
        actor,
        kube("create secrets", "secret"),
        kube("create deployments", "service", gap=2),
        kube("create mutatingwebhookconfigurations", "service", gap=90).having(webhooks=[webhook]),
        kube("get pods/log", "pod", times=3, gap=1200),
    )


def _spare_certificate(stage: Stage) -> None:
    """An operator approves a client certificate of their own for a year, and makes its subject an administrator."""
    # T1649, T1098.006
    actor = stage.pick("operator")
    stage.begin(actor, "working")
    wanted = {
        "signerName": "kubernetes.io/kube-apiserver-client",
        "usages": ["client auth"],
        "expirationSeconds": 31_536_000,
    }
    stage.play(
        actor,
        kube("create certificatesigningrequests", "user").having(spec=wanted),
        kube("update certificatesigningrequests/approval", "user", gap=20),
        kube("create clusterrolebindings", "new-role", "admin", gap=120),
        kube("delete certificatesigningrequests", "user", chance=0.5, gap=60),
    )


def _tunnel(stage: Stage) -> None:
    """At night, a developer takes a password from another team's pod and keeps a tunnel open to its database."""
    # T1552.001, T1572
    actor = stage.pick("developer")
    stage.begin(actor, "absent")
    stage.play(
        actor,
        kube("list pods"),
        kube("get configmaps", "service", times=2, gap=40),
        kube("patch pods/ephemeralcontainers", "pod", gap=120),
        kube("create pods/attach", "pod"),
        kube("create pods/portforward", "pod", times=5, gap=900),
        team=stage.draw_team(actor),
    )


def _through_the_kubelet(stage: Stage) -> None:
    """A service was broken into. It is refused a shell in other pods, and runs its commands through the kubelets."""
    # T1613, T1609
    actor = stage.pick("service")
    stage.begin(actor)
    refused = kube("create pods/exec", "pod", outcome="denied", times=2, gap=30)
    stage.play(actor, refused, team=stage.draw_team(actor))
    stage.play(actor, kube("list nodes", gap=200))
    stage.play(actor, kube("get nodes/proxy", "node", times=25, gap=25), team="*")


def _cloud_to_cluster(stage: Stage) -> None:
    """A pipeline's leaked AWS credentials grant themselves access to the cluster, and change a workload in it."""
    # T1078.004, T1098.006, T1610
    actor, address = stage.pick("ci"), stage.draw_outsider()
    stage.begin(actor)
    policy = "arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy"
    stage.play(
        actor,
        aws("eks:ListClusters"),
        aws("eks:DescribeCluster", gap=20),
        kube("list namespaces", outcome="denied", gap=60),
        aws("eks:AssociateAccessPolicy", gap=300).having(policyArn=policy, accessScope={"type": "cluster"}),
        kube("list namespaces", gap=60),
        address=address,
    )
    steps = (kube("list deployments", gap=60), kube("patch deployments", "service", gap=400))
    stage.play(actor, *steps, address=address, team=stage.draw_team(actor))


def _hoarded_leases(stage: Stage) -> None:
    """An intruder in a service's pod has Vault create many database users, and renews their leases for hours."""
    # T1136, T1555.006
    actor = stage.pick("service")
    stage.begin(actor)
    stage.play(actor, vault("read database/creds/{}", "database", times=25, gap=3))
    for _ in range(3):
        stage.wait(HOUR, 2 * HOUR)
        stage.play(actor, vault("update sys/leases/renew", times=25, gap=0.5))


def _widened_role(stage: Stage) -> None:
    """An administrator widens a job's role in Vault for some hours. The job then copies out another team's secrets."""
    # T1098, T1555.006, T1074.002
    administrator, job = stage.pick("operator", "security"), stage.pick("job")
    stage.begin(administrator, "working")
    change = vault(f"update auth/kubernetes/role/{job.name}", gap=90)
    stage.play(administrator, vault("list sys/policies/acl"), change, kube("create jobs", "service"), team=job.team)
    stage.wait(20, 90)
    address, read = stage.draw_pod(), vault("read secret/data/{}", "secret", times=6, gap=0.5)
    stage.play(job, read, address=address, team=stage.draw_team(job))
    stage.play(job, aws("s3:PutObject", "bucket"), address=address)
    stage.wait(HOUR, 3 * HOUR)
    stage.play(administrator, change, team=job.team)


def _credential_stuffing(stage: Stage) -> None:
    """A botnet tries one leaked password for each of many customers, from an address that changes. A few fit."""
    # T1110.004, T1090.002
    victims = [stage.pick("customer") for _ in range(stage.random.randint(120, 240))]
    proxies = [stage.draw_outsider() for _ in range(60)]
    stage.begin(victims[0])
    for victim in victims:
        attempt = sign_in(outcome="ok" if stage.random.random() < 0.02 else "denied", gap=6)
        stage.play(victim, attempt, address=stage.random.choice(proxies))


def _bought_accounts(stage: Stage) -> None:
    """A fraudster signs in to one customer's account after another from one address, with passwords that were sold."""
    # T1078, T1657
    victims, address = [stage.pick("customer") for _ in range(stage.random.randint(8, 16))], stage.draw_outsider()
    stage.begin(victims[0])
    for victim in victims:
        stage.play(
            victim, sign_in(outcome="ok" if stage.random.random() < 0.85 else "denied", gap=420), address=address
        )


SCRIPTS: tuple[Script, ...] = (
    _miner_on_every_node,
    _listening_webhook,
    _tunnel,
    _spare_certificate,
    _cloud_to_cluster,
    _through_the_kubelet,
    _widened_role,
    _hoarded_leases,
    _bought_accounts,
    _credential_stuffing,
)
