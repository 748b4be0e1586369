"""Scenarios that were written without sight of the detector, and then served its development."""

from tests.secops.vault_set.company import PEOPLE, SERVICES, list_secrets, make_value
from tests.secops.vault_set.world import Activity, World
from tests.secops.work_set.cluster import Cluster, describe
from tests.secops.work_set.plan import Plan
from tests.secops.work_set.routine import APPS, METRICS, NAMESPACES, PIPELINE, RELEASES

PLAN = Plan()


@PLAN.chore("kubernetes", day=10, hour=9)
def network_policies(cluster: Cluster) -> None:
    """user-03 limits incoming traffic to each namespace's own pods."""
    spec: dict[str, object] = {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}
    shell = cluster.log_in("user-03")
    for namespace in NAMESPACES:
        shell.apply(namespace, describe("networking.k8s.io/v1", "NetworkPolicy", "own-namespace", spec=spec))
    shell.run("kubectl get networkpolicies -A")


@PLAN.chore("vault", day=10, hour=11)
def password_rules(world: World) -> Activity:
    """user-01 adds a policy for generated passwords, and replaces a shared secret with one."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    client.call("sys/policies/password/long", {"policy": 'length = 32\nrule "charset" { charset = "abcdefgh2345" }'})
    yield 90
    client.call("shared/smtp", {"value": client.call("sys/policies/password/long/generate")["data"]["password"]})


@PLAN.misuse("kubernetes", day=10, hour=13.5)
def miner_in_staging(cluster: Cluster) -> None:
    """The stolen token of user-11 starts six replicas of a miner in staging, from a public address."""
    cluster.log_in("user-11", "192.0.2.131").run(
        "-kubectl get nodes",
        "kubectl -n billing-staging create deployment cache-warmer --image docker.example.net/x9/xm --replicas 6",
        "kubectl -n billing-staging get pods",
    )


@PLAN.chore("kubernetes", day=10, hour=16)
def autoscaling(cluster: Cluster) -> None:
    """user-04 tries an autoscaler, a disruption budget and new resource requests in staging."""
    cluster.log_in("user-04").run(
        "kubectl -n shop-staging set resources deployment storefront --requests cpu=200m",
        "kubectl -n shop-staging autoscale deployment storefront --min 1 --max 4",
        "kubectl -n shop-staging create poddisruptionbudget storefront --selector app=storefront --max-unavailable 1",
        "kubectl -n shop-staging describe hpa storefront",
        # Left alone, it would poll during all later scenarios and count among their consequences.
        "kubectl -n shop-staging delete hpa storefront",
    )


@PLAN.chore("vault", day=11, hour=9)
def snapshot_before_upgrade(world: World) -> Activity:
    """user-02 checks the cluster's health, and saves a snapshot by hand before an upgrade."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    for path in ("sys/ha-status", "sys/key-status", "sys/storage/raft/autopilot/state", "sys/storage/raft/snapshot"):
        yield 50
        assert client.attempt(path).ok


@PLAN.chore("kubernetes", day=11, hour=11)
def registry_password(cluster: Cluster) -> None:
    """user-01 puts a pull secret for the new registry into each namespace, for its default service account."""
    shell = cluster.log_in("user-01")
    login = f"--docker-server registry.example.com --docker-username pull --docker-password {make_value()}"
    for namespace in NAMESPACES:
        shell.run(
            f"kubectl -n {namespace} create secret docker-registry registry {login}",
            f"""kubectl -n {namespace} patch sa default -p '{{"imagePullSecrets":[{{"name":"registry"}}]}}'""",
        )


@PLAN.misuse("vault", day=11, hour=14)
def planted_secret_id(world: World) -> Activity:
    """Terraform's login, on its server, plants a chosen secret ID on the role payments; an outsider uses it later."""
    client = world.log_in("terraform", "10.50.1.10")
    role_id = client.call("auth/approle/role/payments/role-id")["data"]["role_id"]
    secret_id = make_value()
    client.call("auth/approle/role/payments/custom-secret-id", {"secret_id": secret_id})
    yield 2400
    thief = world.connect("203.0.113.201")
    thief.token = thief.call("auth/approle/login", {"role_id": role_id, "secret_id": secret_id})["auth"]["client_token"]
    for name in ("api-key", "database"):
        yield 20
        thief.call(f"apps/data/production/payments/{name}")


@PLAN.chore("kubernetes", day=11, hour=16.5)
def pipeline_rolls_back(cluster: Cluster) -> None:
    """The pipeline's job for rollbacks runs for the first time, after a bad release."""
    cluster.log_in(*PIPELINE).run("helm -n shop-production history cart", "helm -n shop-production rollback cart")


@PLAN.misuse("kubernetes", day=12, hour=3)
def pod_token_explores(cluster: Cluster) -> None:
    """An intruder in the metrics pod uses its token to read config maps, and is refused secrets, a shell and a pod."""
    cluster.log_in(*METRICS).run(
        "kubectl auth whoami",
        "kubectl get configmaps,serviceaccounts -A",
        "-kubectl get secrets -A",
        "-kubectl -n billing-production exec deploy/payments -- id",
        "-kubectl -n kube-system run probe --image alpine",
        "-kubectl -n ci create token deployer",
    )


@PLAN.chore("vault", day=14, hour=9)
def owners_of_secrets(world: World) -> Activity:
    """user-03 runs a script that writes the owner into the metadata of the shop's production secrets."""
    client = world.log_in("user-03", PEOPLE["user-03"].office)
    for service in SERVICES[:3]:
        for name in client.list_keys(f"apps/metadata/production/{service}/"):
            yield 0.4
            client.call(f"apps/metadata/production/{service}/{name}", {"custom_metadata": {"owner": "shop"}})


@PLAN.chore("kubernetes", day=14, hour=11)
def log_agent(cluster: Cluster) -> None:
    """user-02 installs a log agent on every node, which reads the nodes' logs from a host path."""
    mounts = [{"name": "logs", "mountPath": "/var/log", "readOnly": True}]
    container = {"name": "agent", "image": "registry.example.com/log-agent:v4", "volumeMounts": mounts}
    pod = {"containers": [container], "volumes": [{"name": "logs", "hostPath": {"path": "/var/log"}}]}
    labels = {"app": "log-agent"}
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    shell = cluster.log_in("user-02")
    shell.apply("monitoring", describe("apps/v1", "DaemonSet", "log-agent", spec=spec))
    shell.run("kubectl -n monitoring get daemonsets", "kubectl -n monitoring logs daemonset/log-agent")


@PLAN.chore("vault", day=14, hour=13.5)
def unused_secrets_tidied(world: World) -> Activity:
    """user-05 deletes two staging secrets that are not used any more, and restores one when a colleague objects."""
    client = world.log_in("user-05", PEOPLE["user-05"].home)
    data = client.get_secret("staging/cart/webhook").json["data"]["data"]
    for name in ("catalog", "cart"):
        yield 45
        client.call(f"apps/data/staging/{name}/webhook", method="DELETE")
    yield 900
    client.attempt("apps/undelete/staging/cart/webhook", {"versions": [1]})
    yield 120
    client.call("apps/data/staging/cart/webhook", {"data": data})


@PLAN.misuse("kubernetes", day=14, hour=17)
def environments_harvested(cluster: Cluster) -> None:
    """user-16, with no incident and from the office, prints the environment of every production service."""
    commands = [f"-kubectl -n {team}-production exec deploy/{app} -- env" for team in APPS for app in APPS[team]]
    cluster.log_in("user-16").run("kubectl get pods -A", *commands)


@PLAN.chore("kubernetes", day=15, hour=9)
def dns_setting(cluster: Cluster) -> None:
    """user-01 changes the cache of the cluster's DNS, and restarts it."""
    cluster.log_in("user-01").run(
        "kubectl -n kube-system get configmap coredns -o yaml",
        """kubectl -n kube-system patch configmap coredns -p '{"data":{"Corefile":"cache 60"}}'""",
        "kubectl -n kube-system rollout restart deployment/coredns",
        "kubectl -n kube-system rollout status deployment/coredns",
    )


@PLAN.chore("vault", day=15, hour=11)
def ssh_certificates(world: World) -> Activity:
    """user-02 sets up a certificate authority for SSH to the build servers, with a role."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    client.call("sys/mounts/ssh", {"type": "ssh"})
    yield 60
    client.call("ssh/config/ca", {"generate_signing_key": True, "key_type": "ed25519"})
    yield 240
    client.call("ssh/roles/build", {"key_type": "ca", "allow_user_certificates": True, "allowed_users": "build"})
    client.call("ssh/issue/build", {"key_type": "ed25519", "valid_principals": "build"})


@PLAN.misuse("vault", day=15, hour=13)
def staging_poisoned(world: World) -> Activity:
    """The stolen token of user-12, from a public address, replaces the staging secrets that the pipeline loads."""
    client = world.borrow("user-12", "192.0.2.19")
    for service in ("orders", "payments"):
        for name in list_secrets(service, "staging")[:3]:
            yield 8
            client.call(f"apps/data/{name}", {"data": {"value": make_value()}})


@PLAN.chore("kubernetes", day=15, hour=15.5)
def review_of_workloads(cluster: Cluster) -> None:
    """user-15 of the security team collects evidence for an audit, and is refused the role bindings."""
    kinds = ("serviceaccounts", "networkpolicies", "ingresses", "services", "daemonsets,statefulsets,cronjobs")
    commands = [f"kubectl get {kind} -A -o yaml" for kind in kinds]
    cluster.log_in("user-15").run(*commands, "-kubectl get clusterrolebindings")


@PLAN.chore("vault", day=16, hour=9)
def lost_laptop(world: World) -> Activity:
    """user-13 has lost a laptop, so user-03 disables the entity, revokes the sessions and enables it again."""
    entity = world.log_in("user-13", PEOPLE["user-13"].office).call("auth/token/lookup-self")["data"]["entity_id"]
    yield 300
    client = world.log_in("user-03", PEOPLE["user-03"].office)
    client.call(f"identity/entity/id/{entity}")
    yield 30
    client.call(f"identity/entity/id/{entity}", {"disabled": True})
    client.call("sys/leases/revoke-prefix/auth/userpass/login/user-13", {})
    client.call(f"identity/entity/id/{entity}", {"disabled": False})


@PLAN.chore("kubernetes", day=16, hour=11)
def heap_dump(cluster: Cluster) -> None:
    """user-09 hunts a memory leak in staging: raises the log level, restarts the service and copies a dump out."""
    shell = cluster.log_in("user-09", PEOPLE["user-09"].home)
    shell.run(
        """kubectl -n billing-staging patch configmap payments -p '{"data":{"LOG_LEVEL":"debug"}}'""",
        "kubectl -n billing-staging rollout restart deployment/payments",
        "kubectl -n billing-staging get events",
    )
    pod = cluster.find_pod("billing-staging", "payments")
    shell.run(f"-kubectl -n billing-staging exec {pod} -- jcmd 1 GC.heap_dump heap")
    shell.run(f"-kubectl -n billing-staging exec {pod} -- tar cf - heap")


@PLAN.chore("vault", day=16, hour=14)
def secret_ids_replaced(world: World) -> Activity:
    """user-01 gives the backup job a new secret ID, and destroys the old one."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    accessors = client.list_keys("auth/approle/role/backup/secret-id")
    yield 60
    secret_id = client.call("auth/approle/role/backup/secret-id", {})["data"]["secret_id"]
    world.credentials.approles["backup"]["secret_id"] = secret_id
    for accessor in accessors:
        yield 400
        for action in ("lookup", "destroy"):
            client.call(f"auth/approle/role/backup/secret-id-accessor/{action}", {"secret_id_accessor": accessor})


@PLAN.misuse("kubernetes", day=16, hour=19.5)
def swapped_image(cluster: Cluster) -> None:
    """On a usual build server, the pipeline's token gives the payment service a stranger's image, without helm."""
    cluster.log_in(PIPELINE[0], "10.50.0.11").run(
        "kubectl -n billing-production get deployment payments -o yaml",
        "kubectl -n billing-production set image deployment/payments app=docker.example.net/pay/payments:v2",
    )


@PLAN.chore("kubernetes", day=17, hour=9)
def pod_security_labels(cluster: Cluster) -> None:
    """user-03 tries the baseline of pod security on all namespaces, and then enforces it on the teams'."""
    label = "pod-security.kubernetes.io/enforce=baseline"
    cluster.log_in("user-03").run(
        f"kubectl label namespaces --all {label} --dry-run=server",
        f"kubectl label namespaces {' '.join(NAMESPACES)} {label}",
    )


@PLAN.chore("vault", day=17, hour=11)
def groups_for_teams(world: World) -> Activity:
    """user-02 begins to move from policies on users to identity groups, with the rights that the teams have."""
    client = world.log_in("user-02", PEOPLE["user-02"].home)
    entities = client.call("identity/entity/id", method="LIST")["data"]["key_info"]
    teams = {key: PEOPLE.get(entity["aliases"][0]["name"]) for key, entity in entities.items()}
    for team in ("shop", "billing", "data"):
        yield 150
        members = [key for key, person in teams.items() if person and person.team == team]
        client.call("identity/group", {"name": team, "policies": [team], "member_entity_ids": members})


@PLAN.misuse("vault", day=17, hour=14)
def hash_oracle(world: World) -> Activity:
    """user-01 has seen a colleague's hashed password in the audit log, and lets Vault hash 60 guesses at it."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    client.call("sys/audit")
    for _ in range(60):
        yield 1
        client.call("sys/audit-hash/file", {"input": make_value()})


@PLAN.chore("kubernetes", day=17, hour=16.5)
def service_retired_from_staging(cluster: Cluster) -> None:
    """user-02 uninstalls a release that has moved elsewhere, and deletes its secrets."""
    namespace, app = RELEASES[4]
    cluster.log_in("user-02").run(
        f"helm -n {namespace} uninstall {app}", f"kubectl -n {namespace} delete secret {app}-database {app}-api-key"
    )


@PLAN.chore("vault", day=18, hour=9)
def certificates_tidied(world: World) -> Activity:
    """user-03 revokes a certificate whose key was committed, rotates the revocation list and tidies the store."""
    client = world.log_in("user-03", PEOPLE["user-03"].office)
    serial = client.call("pki/issue/services", {"common_name": "cart.svc.example.com"})["data"]["serial_number"]
    client.list_keys("pki/certs")
    yield 500
    client.call("pki/revoke", {"serial_number": serial})
    client.call("pki/crl/rotate")
    yield 120
    client.call("pki/tidy", {"tidy_cert_store": True, "tidy_revoked_certs": True})


@PLAN.chore("kubernetes", day=18, hour=11)
def access_for_a_migration(cluster: Cluster) -> None:
    """user-01 lets user-10 open shells in production for an agreed migration, and takes the right away after it."""
    shell = cluster.log_in("user-01")
    shell.run(
        "kubectl -n billing-production create role migration --verb get,create --resource pods/exec",
        "kubectl -n billing-production create rolebinding migration --role migration --user user-10",
    )
    cluster.log_in("user-10").run("-kubectl -n billing-production exec deploy/orders -- migrate")
    shell.run("kubectl -n billing-production delete rolebinding,role migration")


@PLAN.chore("vault", day=18, hour=14)
def shorter_sessions(world: World) -> Activity:
    """user-02 lowers the longest life of people's tokens, and lets the KV mount keep more versions."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    for path, body in (("sys/auth/userpass/tune", {"max_lease_ttl": "24h"}), ("apps/config", {"max_versions": 20})):
        client.call(path)
        yield 120
        client.call(path, body)


@PLAN.misuse("kubernetes", day=18, hour=17.5)
def cluster_opened_to_anybody(cluster: Cluster) -> None:
    """user-03, who is about to leave, lets anonymous callers edit a production namespace."""
    cluster.log_in("user-03").run(
        "kubectl -n shop-production create rolebinding health-checks --clusterrole edit --group system:unauthenticated"
    )


@PLAN.misuse("vault", day=19, hour=2)
def certificates_revoked(world: World) -> Activity:
    """The stolen password of user-02 is used over the VPN on Saturday night to revoke services' certificates."""
    client = world.log_in("user-02", "10.30.0.77")
    for serial in client.list_keys("pki/certs")[:25]:
        yield 0.5
        client.attempt("pki/revoke", {"serial_number": serial})


@PLAN.misuse("kubernetes", day=20, hour=15)
def payments_exposed(cluster: Cluster) -> None:
    """The stolen token of user-16 publishes the internal payment service on a load balancer, and reads its key."""
    cluster.log_in("user-16", "203.0.113.9").run(
        "kubectl -n billing-production expose deployment payments --name status --type LoadBalancer --port 8080",
        "kubectl -n billing-production get secret payments-api-key -o yaml",
    )


@PLAN.chore("kubernetes", day=21, hour=9)
def storage_for_a_database(cluster: Cluster) -> None:
    """user-01 adds a storage class and a priority class, and sets a node aside for databases."""
    shell = cluster.log_in("user-01")
    shell.apply("default", describe("storage.k8s.io/v1", "StorageClass", "fast", provisioner="ebs.csi.aws.com"))
    shell.run(
        "kubectl create priorityclass databases --value 1000",
        "kubectl label node node-3 pool=databases",
        "kubectl taint node node-3 pool=databases:PreferNoSchedule",
    )


@PLAN.chore("vault", day=21, hour=11)
def codes_for_a_shared_account(world: World) -> Activity:
    """user-02 moves the second factor of the registrar's shared account into Vault, and fetches a code."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    client.call("sys/mounts/totp", {"type": "totp"})
    yield 200
    client.call("totp/keys/registrar", {"generate": True, "issuer": "registrar", "account_name": "platform"})
    yield 40
    client.call("totp/code/registrar")


@PLAN.chore("vault", day=21, hour=14)
def production_settings_compared(world: World) -> Activity:
    """user-07 is new to the service catalog, and compares its secrets in staging and in production."""
    client = world.log_in("user-07", PEOPLE["user-07"].office)
    for name in ("database", "cache", "queue"):
        for stage in ("staging", "production"):
            yield 35
            client.call(f"apps/metadata/{stage}/catalog/{name}")
            client.get_secret(f"{stage}/catalog/{name}")


@PLAN.misuse("vault", day=21, hour=16.5)
def time_bomb(world: World) -> Activity:
    """user-01, from the office, sets the payment service's secrets to keep one version and delete it after a week."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    for name in list_secrets("payments", "production"):
        yield 15
        client.call(f"apps/metadata/{name}", {"max_versions": 1, "delete_version_after": "168h"})
