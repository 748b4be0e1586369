"""What the cluster holds, and what is done in it every day. Each task is recorded once and then repeated."""

from collections.abc import Iterator
from random import Random

from tests.secops.vault_set.company import PEOPLE, WORKLOADS, make_value
from tests.secops.vault_set.routine import is_workday
from tests.secops.vault_set.world import DAY, HOUR, MINUTE
from tests.secops.work_set.cluster import Cluster, Step, describe

APPS = {"shop": ("storefront", "cart"), "billing": ("orders", "payments")}
RELEASES = [(f"{team}-{stage}", app) for team in APPS for stage in ("staging", "production") for app in APPS[team]]
NAMESPACES = list(dict(RELEASES))
USERS = [f"user-{number:02}" for number in (1, 2, 3, 4, 5, 6, 9, 10, 11, 15, 16)]
PIPELINE = ("ci:deployer", WORKLOADS["deploy"])
METRICS = ("monitoring:metrics", WORKLOADS["monitoring"])
ISSUER = ("ci:cert-issuer", WORKLOADS["cert-issuer"])
_DEVELOPER = (
    ("kubectl -n {team}-staging get pods", "kubectl -n {team}-staging logs deploy/{app}"),
    ("kubectl -n {team}-production get deployments,pods", "kubectl -n {team}-production logs deploy/{app}"),
    ("kubectl -n {team}-staging describe deployment {app}", "kubectl -n {team}-staging get configmap {app} -o yaml"),
    ("-kubectl -n {team}-staging exec deploy/{app} -- sh",),
)
_TASKS = {
    "shop": (*_DEVELOPER, ("kubectl -n {team}-staging get secret {app}-database -o yaml",)),
    "billing": _DEVELOPER,
    "platform": (
        ("kubectl get nodes", "kubectl get pods -A"),
        ("kubectl describe node node-1",),
        ("kubectl get namespaces", "kubectl -n kube-system get deployments,configmaps"),
        ("helm -n {team}-production list", "kubectl -n {team}-production logs deploy/{app}"),
        ("kubectl -n monitoring set env deployment/metrics REVISION={name}",),
    ),
    "on-call": (("kubectl get pods -A",), _DEVELOPER[1]),
    "security": (("kubectl get namespaces", "kubectl get pods -A -o json"),),
}


def set_up(cluster: Cluster) -> None:
    """Developers edit staging and view production. Whoever is on call edits both, and the platform team everything."""

    def bind(namespace: str, role: str, *subjects: dict[str, str]) -> None:
        scope = f"namespaces/{namespace}/rolebindings" if namespace else "clusterrolebindings"
        binding = {"metadata": {"name": f"company-{role}"}, "roleRef": {"kind": "ClusterRole", "name": role}}
        cluster.api.ask(
            "POST", f"/apis/rbac.authorization.k8s.io/v1/{scope}", binding | {"subjects": subjects}
        ).expect()

    def subject(name: str) -> dict[str, str]:
        namespace, colon, account = name.partition(":")
        if colon:
            return {"kind": "ServiceAccount", "namespace": namespace, "name": account}
        return {"kind": "Group", "name": name}

    for namespace in (*NAMESPACES, "ci", "monitoring", "prototype"):
        cluster.api.ask("POST", "/api/v1/namespaces", describe("v1", "Namespace", namespace)).expect()
    for name, _ in (PIPELINE, METRICS, ISSUER):
        cluster.api.service_account(*name.split(":"))
    bind("", "cluster-admin", subject("platform"))
    bind("", "view", *map(subject, ("security", "on-call", METRICS[0])))
    for namespace in NAMESPACES:
        team, _, stage = namespace.partition("-")
        bind(namespace, "admin", subject(PIPELINE[0]))
        bind(namespace, "edit", *map(subject, ("on-call", ISSUER[0], *([team] if stage == "staging" else []))))
        bind(namespace, "view", subject(team))
    shell = cluster.log_in("admin", "10.20.1.1")
    for namespace, app in RELEASES:
        for name in (f"{app}-database", f"{app}-api-key", f"{app}-tls"):
            secret = describe("v1", "Secret", name, stringData={"value": make_value()})
            cluster.api.ask("POST", f"/api/v1/namespaces/{namespace}/secrets", secret).expect()
        shell.run(f"helm -n {namespace} install {app} ./chart --set tag=v1")
    for namespace, app in (("monitoring", "metrics"), ("prototype", "wishlist"), ("kube-system", "coredns")):
        shell.run(f"kubectl -n {namespace} create deployment {app} --image registry.example.com/{app}:v1")
    shell.run("kubectl -n kube-system create configmap coredns --from-literal Corefile=cache")
    cluster.take(quiet=1.5)


def record_tasks(cluster: Cluster) -> dict[str, list[list[Step]]]:
    """Let everybody do each of their tasks once."""
    tasks: dict[str, list[list[Step]]] = {name: [] for name in (*USERS, PIPELINE[0])}
    for number, name in enumerate(USERS):
        team = PEOPLE[name].team if PEOPLE[name].team in APPS else list(APPS)[number % 2]
        for index, commands in enumerate(_TASKS[PEOPLE[name].team]):
            app = APPS[team][(number + index) % 2]
            cluster.log_in(name).run(*(command.format(team=team, app=app, name=name) for command in commands))
            tasks[name].append(cluster.take())
    for name, namespace, app in (("user-04", *RELEASES[1]), ("user-09", *RELEASES[4])):
        cluster.log_in(name).run(f"kubectl -n {namespace} delete pod {cluster.find_pod(namespace, app)}")
        tasks[name].append(cluster.take())
    for namespace, app in RELEASES:
        cluster.log_in(*PIPELINE).run(f"helm -n {namespace} upgrade --install {app} ./chart --set tag=v2")
        tasks[PIPELINE[0]].append(cluster.take())
    cluster.log_in(*METRICS).call(
        "metrics/v2.1", "GET", "/api/v1/pods", "/api/v1/services", "/apis/apps/v1/deployments"
    )
    tasks[METRICS[0]] = [cluster.take()]
    paths = [f"/api/v1/namespaces/{namespace}/secrets/{app}-tls" for namespace, app in RELEASES]
    cluster.log_in(*ISSUER).call("cert-issuer/v1.4", "PATCH", *paths, body={"stringData": {"value": make_value()}})
    tasks[ISSUER[0]] = [cluster.take()]
    return tasks


def schedule_day(day: int, random: Random) -> Iterator[tuple[float, str, str]]:
    """Give the time, the actor and the address of each of a day's tasks."""
    yield day * DAY + 2 * HOUR + random.uniform(0, MINUTE), *ISSUER
    for hour in range(0, 24, 4):
        yield day * DAY + (hour + random.random()) * HOUR, *METRICS
    for _ in range(random.randint(1, 3) if is_workday(day) else 0):
        yield day * DAY + random.uniform(8, 18) * HOUR, PIPELINE[0], f"10.50.0.{random.randint(10, 13)}"
    for person in map(PEOPLE.__getitem__, USERS):
        if random.random() < (0.85 if is_workday(day) else 0.05):
            address = person.office if random.random() < 0.6 else person.home
            for _ in range(random.randint(1, 4)):
                yield day * DAY + (person.starts + random.uniform(0, 9)) * HOUR, person.name, address
