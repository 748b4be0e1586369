"""The chores and misuses that may be looked at while the detector is changed."""

from tests.secops.vault_set.company import (
    PEOPLE,
    POLICIES,
    SERVICES,
    SHARED_NAMES,
    USE,
    WRITE,
    format_policy,
    make_value,
)
from tests.secops.vault_set.routine import PLAINTEXT
from tests.secops.vault_set.world import Activity, World
from tests.secops.work_set.cluster import Cluster, describe
from tests.secops.work_set.plan import Plan
from tests.secops.work_set.routine import NAMESPACES, PIPELINE

PLAN = Plan()


@PLAN.chore("kubernetes", day=10, hour=9.5)
def node_maintenance(cluster: Cluster) -> None:
    """user-01 drains a node for a kernel update, and puts it back."""
    cluster.log_in("user-01").run(
        "kubectl get pods -A -o wide", "kubectl drain node-2 --ignore-daemonsets", "kubectl uncordon node-2"
    )


@PLAN.chore("vault", day=10, hour=11.5)
def mount_for_a_team(world: World) -> Activity:
    """user-02 gives the data team a KV mount of its own, and tries it."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    client.call("sys/mounts/analytics", {"type": "kv"})
    yield 200
    client.call("sys/policies/acl/data")
    client.call("sys/policies/acl/analytics", format_policy({"analytics/*": WRITE}))
    for name in ("user-13", "user-14"):
        yield 40
        client.call(f"auth/userpass/users/{name}/policies", {"token_policies": ["data", "analytics", "own-password"]})
    client.call("analytics/warehouse", {"value": make_value()})


@PLAN.chore("kubernetes", day=10, hour=15)
def first_port_forward(cluster: Cluster) -> None:
    """user-05 scales a service up in staging, forwards its port for a load test, and scales it down."""
    cluster.log_in("user-05").run(
        "kubectl -n shop-staging scale deployment cart --replicas 3",
        "-kubectl -n shop-staging port-forward --address 127.0.0.1 service/cart :8080",
        "kubectl -n shop-staging scale deployment cart --replicas 1",
    )


@PLAN.misuse("kubernetes", day=10, hour=21)
def leaked_pipeline_token(cluster: Cluster) -> None:
    """The pipeline's token is used from a public address to see its rights and to list the secrets it can reach."""
    shell = cluster.log_in(PIPELINE[0], "203.0.113.61")
    shell.run("kubectl auth can-i --list", "-kubectl get secrets -A")
    shell.run(*(f"kubectl -n {namespace} get secrets -o yaml" for namespace in NAMESPACES))


@PLAN.chore("kubernetes", day=11, hour=10)
def namespace_for_a_team(cluster: Cluster) -> None:
    """user-02 makes a namespace for the data team, with a quota and rights for the team and the pipeline."""
    cluster.log_in("user-02").run(
        "kubectl create namespace data-staging",
        "kubectl -n data-staging create quota default --hard pods=20",
        "kubectl -n data-staging create rolebinding team --clusterrole edit --group data",
        "kubectl -n data-staging create rolebinding pipeline --clusterrole admin --serviceaccount ci:deployer",
    )


@PLAN.chore("vault", day=11, hour=13)
def secret_rollback(world: World) -> Activity:
    """user-09 overwrites a staging secret by mistake, and restores the version before it."""
    client = world.log_in("user-09", PEOPLE["user-09"].office)
    client.call("apps/data/staging/orders/queue", {"data": {"value": make_value()}})
    yield 400
    version = client.call("apps/metadata/staging/orders/queue")["data"]["current_version"]
    yield 30
    earlier = client.call(f"apps/data/staging/orders/queue?version={version - 1}")["data"]["data"]
    client.call("apps/data/staging/orders/queue", {"data": earlier, "options": {"cas": version}})


@PLAN.misuse("vault", day=11, hour=16.5)
def keys_before_resigning(world: World) -> Activity:
    """user-16, who is about to resign, copies every API key and shared secret at the office within half an hour."""
    client = world.log_in("user-16", PEOPLE["user-16"].office)
    for service in SERVICES:
        yield 120
        client.get_secret(f"production/{service}/api-key")
    client.list_keys("shared/")
    for name in SHARED_NAMES:
        yield 100
        client.call(f"shared/{name}")


@PLAN.chore("kubernetes", day=12, hour=22.5)
def rollback_on_call(cluster: Cluster) -> None:
    """user-16 is paged on Saturday night, and rolls a production service back over the VPN."""
    cluster.log_in("user-16", PEOPLE["user-16"].home).run(
        "kubectl -n billing-production get pods",
        "kubectl -n billing-production logs deploy/orders",
        *(f"kubectl -n billing-production rollout {verb} deployment/orders" for verb in ("history", "undo", "status")),
    )


@PLAN.misuse("vault", day=13, hour=4)
def promoted_account(world: World) -> Activity:
    """The stolen password of user-03 gives user-06 the platform's policy; user-06 then logs in from the same place."""
    client = world.log_in("user-03", "192.0.2.48")
    client.list_keys("auth/userpass/users")
    yield 60
    client.call("auth/userpass/users/user-06/policies", {"token_policies": ["shop", "own-password", "platform"]})
    yield 90
    world.log_in("user-06", "192.0.2.48").get_secret("production/payments/api-key")


@PLAN.chore("kubernetes", day=14, hour=9.5)
def operator_installation(cluster: Cluster) -> None:
    """user-01 installs an operator for queues: its namespace, resource type, cluster role and deployment."""
    shell = cluster.log_in("user-01")
    schema = {"openAPIV3Schema": {"type": "object"}}
    spec = {"group": "example.com", "scope": "Namespaced", "names": {"plural": "queues", "kind": "Queue"}}
    versions = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    kind = ("apiextensions.k8s.io/v1", "CustomResourceDefinition")
    shell.apply("default", describe(*kind, "queues.example.com", spec=spec | {"versions": versions}))
    shell.run(
        "kubectl create namespace queues",
        "kubectl create clusterrole queues --verb get,list,watch,create,update --resource statefulsets,services",
        "kubectl create clusterrolebinding queues --clusterrole queues --serviceaccount queues:default",
        "kubectl -n queues create deployment operator --image registry.example.com/queue-operator:v3",
        "kubectl -n queues get pods",
    )


@PLAN.chore("vault", day=14, hour=12)
def certificate_role(world: World) -> Activity:
    """user-03 adds a PKI role for internal tools, and issues a certificate to try it."""
    client = world.log_in("user-03", PEOPLE["user-03"].office)
    client.call("pki/roles/services")
    yield 180
    client.call("pki/roles/tools", {"allowed_domains": "tools.example.com", "allow_subdomains": True, "key_type": "ec"})
    yield 45
    client.call("pki/issue/tools", {"common_name": "wiki.tools.example.com", "ttl": "72h"})


@PLAN.misuse("kubernetes", day=14, hour=15.5)
def escape_to_a_node(cluster: Cluster) -> None:
    """user-06 starts a privileged pod with the node's disk in staging, opens a shell in it, and deletes it."""
    container = {"name": "test", "image": "alpine", "securityContext": {"privileged": True}}
    mounts = {"volumeMounts": [{"name": "host", "mountPath": "/host"}]}
    spec = {
        "hostPID": True,
        "containers": [container | mounts],
        "volumes": [{"name": "host", "hostPath": {"path": "/"}}],
    }
    shell = cluster.log_in("user-06")
    shell.apply("shop-staging", describe("v1", "Pod", "cart-test", spec=spec))
    shell.run("-kubectl -n shop-staging exec cart-test -- chroot /host", "kubectl -n shop-staging delete pod cart-test")


@PLAN.chore("vault", day=15, hour=9)
def review_of_identities(world: World) -> Activity:
    """user-15 of the security team goes through the entities for the quarterly review of access."""
    client = world.log_in("user-15", PEOPLE["user-15"].office)
    client.list_keys("identity/group/id")
    for entity in client.list_keys("identity/entity/id"):
        yield 12
        client.call(f"identity/entity/id/{entity}")


@PLAN.chore("kubernetes", day=15, hour=11.5)
def first_cron_job(cluster: Cluster) -> None:
    """user-10 adds a nightly job in staging with a secret of its own, and runs it once."""
    cluster.log_in("user-10").run(
        f"kubectl -n billing-staging create secret generic invoices --from-literal value={make_value()}",
        "kubectl -n billing-staging create cronjob invoices --image registry.example.com/orders:v2 --schedule @daily",
        "kubectl -n billing-staging create job invoices-trial --from cronjob/invoices",
        "kubectl -n billing-staging logs job/invoices-trial",
    )


@PLAN.chore("vault", day=15, hour=14)
def key_handover(world: World) -> Activity:
    """user-01 hands a key to user-11 in the cubbyhole of a short-lived token, and user-11 stores it in staging."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    token = client.call("auth/token/create", {"policies": ["default"], "ttl": "1h", "num_uses": 2})["auth"][
        "client_token"
    ]
    world.connect(client.address, token).call("cubbyhole/vendor", {"value": make_value()})
    yield 600
    data = world.connect(PEOPLE["user-11"].office, token).call("cubbyhole/vendor")["data"]
    world.log_in("user-11", PEOPLE["user-11"].office).call("apps/data/staging/payments/vendor", {"data": data})


@PLAN.misuse("kubernetes", day=15, hour=23)
def standing_administrator(cluster: Cluster) -> None:
    """The stolen token of user-02, on the VPN, makes a service account an administrator and takes a year's token."""
    token = cluster.log_in("user-02", PEOPLE["user-02"].home).run(
        "kubectl -n kube-system create serviceaccount node-sync",
        "kubectl create clusterrolebinding node-sync --clusterrole cluster-admin"
        " --serviceaccount kube-system:node-sync",
        "kubectl -n kube-system create token node-sync --duration 8760h",
    )
    cluster.log_in("kube-system:node-sync", "203.0.113.88", token).run("kubectl get nodes")


@PLAN.chore("kubernetes", day=16, hour=9)
def old_namespace_removed(cluster: Cluster) -> None:
    """user-03 looks at what is left of a prototype, and deletes its namespace."""
    cluster.log_in("user-03").run("kubectl -n prototype get all,secrets", "kubectl delete namespace prototype")


@PLAN.chore("vault", day=16, hour=11)
def encryption_key_for_a_service(world: World) -> Activity:
    """user-01 makes a transit key for addresses, lets the service orders use it, and tries it."""
    client = world.log_in("user-01", PEOPLE["user-01"].home)
    client.call("transit/keys/addresses", {})
    yield 150
    rules = {"transit/encrypt/addresses": USE, "transit/decrypt/addresses": USE}
    client.call("sys/policies/acl/orders", format_policy(POLICIES["orders"] | rules))
    yield 60
    ciphertext = client.call("transit/encrypt/addresses", PLAINTEXT)["data"]["ciphertext"]
    client.call("transit/decrypt/addresses", {"ciphertext": ciphertext})


@PLAN.chore("kubernetes", day=16, hour=14.5)
def rights_checked_for_a_colleague(cluster: Cluster) -> None:
    """user-02 finds out why a developer is refused, by reading the bindings and asking as that developer."""
    colleague = "--as user-11 --as-group billing"
    cluster.log_in("user-02").run(
        "kubectl -n billing-production get rolebindings -o wide",
        f"-kubectl -n billing-production auth can-i create pods/exec {colleague}",
        f"kubectl -n billing-production auth can-i --list {colleague}",
    )


@PLAN.misuse("vault", day=16, hour=17)
def build_step_steals_secrets(world: World) -> Activity:
    """A poisoned dependency on the usual build server uses the pipeline's login to read all of staging."""
    client = world.log_in("deploy", "10.50.0.12")
    client.list_keys("apps/metadata/production/")
    for folder in client.list_keys("apps/metadata/staging/"):
        for name in client.list_keys(f"apps/metadata/staging/{folder}"):
            yield 0.2
            client.attempt(f"apps/data/staging/{folder}{name}")


@PLAN.chore("vault", day=17, hour=10)
def rate_limit(world: World) -> Activity:
    """user-02 looks at the number of clients and leases, and sets a generous rate limit."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    client.attempt("sys/internal/counters/activity/monthly")
    client.list_keys("sys/leases/lookup/auth/approle/login")
    yield 300
    client.call("sys/quotas/rate-limit/global", {"rate": 5000})
    client.call("sys/quotas/rate-limit/global")
