"""Scenarios that the first detector had not seen. Today's was developed with them; `held_out` has the unseen ones."""

import base64
from random import Random

from tests.secops.vault_set.company import PEOPLE, SERVICES, WORKLOADS, list_secrets, make_value
from tests.secops.vault_set.routine import LEAVER, LEAVES
from tests.secops.vault_set.scenario import Scenario, collect_into
from tests.secops.vault_set.world import HOUR, MINUTE, Activity, Client, World

SCENARIOS: list[Scenario] = []
scenario = collect_into(SCENARIOS)


def _encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _set_password(client: Client, name: str) -> None:
    client.world.credentials.passwords[name] = password = make_value()
    client.call(f"auth/userpass/users/{name}/password", {"password": password})


def _recover_account(world: World, name: str) -> Activity:
    """The owner finds the password changed and has it reset. That is honest work, so schedule it without a label."""
    world.connect(PEOPLE[name].office).attempt(f"auth/userpass/login/{name}", {"password": make_value()})
    yield 10 * MINUTE
    _set_password(world.borrow("user-01"), name)


@scenario(day=3, hour=12.2, actions=("update auth/userpass/users/*/password", "read kv/*"))
def account_takeover(world: World, random: Random) -> Activity:
    """The phished password of user-11 works at once from outside. The thief changes it and reads the team's secrets."""
    client = world.log_in("user-11", "192.0.2.45")
    client.call("sys/internal/ui/mounts")
    yield 70
    _set_password(client, "user-11")
    for folder in ("", "production/", "production/payments/"):
        yield random.uniform(3, 15)
        client.list_keys(f"apps/metadata/{folder}")
    for name in ("payments/api-key", "payments/database", "payments/webhook", "orders/database"):
        yield random.uniform(10, 60)
        client.call(f"apps/data/production/{name}")
    world.schedule(world.now + 4 * HOUR, _recover_account(world, "user-11"))


@scenario(day=3, hour=16.4, actions=("update auth/approle/role/*/secret-id", "read kv/*"))
def pipeline_pivot(world: World, random: Random) -> Activity:
    """A poisoned build step makes a secret ID for payments, logs in with it on the build server, and reads secrets.

    The role ID is in the service's repository.
    """
    job = world.log_in("deploy", "10.50.0.12")
    secret_id = job.call("auth/approle/role/payments/secret-id", {})["data"]["secret_id"]
    yield 2
    client = world.connect(job.address)
    login = world.credentials.approles["payments"] | {"secret_id": secret_id}
    client.token = client.call("auth/approle/login", login)["auth"]["client_token"]
    for name in list_secrets("payments", "production"):
        yield random.uniform(0.1, 0.5)
        client.call(f"apps/data/{name}")


@scenario(day=4, hour=11.3, actions=("read kv/*", "update kv/*"))
def production_to_staging(world: World, random: Random) -> Activity:
    """At the usual desk, user-10 copies three production secrets to staging, where any build job can read them."""
    client = world.borrow("user-10")
    for name in ("payments/database", "payments/api-key", "orders/database"):
        data = client.get_secret(f"production/{name}").expect()["data"]["data"]
        yield random.uniform(15, 50)
        client.call(f"apps/data/staging/{name}", {"data": data})
        yield random.uniform(1, 5) * MINUTE


@scenario(day=4, hour=20.5, actions=("update auth/token/renew-self", "read kv/*"))
def token_kept_alive(world: World, random: Random) -> Activity:
    """A pod in catalog's network has a stolen token of cart. It renews it for three days, and rereads a session key."""
    client = world.borrow("cart", "10.40.2.87")
    for _ in range(8):
        client.call("auth/token/renew-self", {})
        yield random.uniform(1, 3)
        client.call("apps/data/production/cart/session-key")
        yield random.uniform(8, 10) * HOUR


@scenario(day=5, hour=18.7, actions=("update transit/sign/*",))
def forged_release(world: World, random: Random) -> Activity:
    """On Saturday, an intruder on a build server uses the job's credentials to sign two images that no build made."""
    client = world.log_in("deploy", "10.50.0.11")
    yield 50
    client.attempt("transit/keys/releases")
    for _ in range(2):
        yield random.uniform(1, 4) * MINUTE
        client.call("transit/sign/releases", {"input": _encode(make_value())})
    yield 40
    client.call("shared/registry")


@scenario(day=6, hour=9.2, actions=("list auth/token/accessors", "update auth/token/lookup-accessor"))
def session_census(world: World, random: Random) -> Activity:
    """With the stolen password of user-15, a script on the VPN looks up tokens by accessor to find privileged ones."""
    client = world.log_in("user-15", "10.30.0.64")
    yield 20
    for accessor in client.list_keys("auth/token/accessors")[:90]:
        yield random.uniform(0.2, 0.8)
        client.attempt("auth/token/lookup-accessor", {"accessor": accessor})


@scenario(day=6, hour=21.6, actions=("update pki/issue/*",))
def rogue_certificate(world: World, random: Random) -> Activity:
    """Somebody in the pod of cert-issuer is refused two certificates for other domains, and gets a wildcard one."""
    client = world.borrow("cert-issuer")
    for name in ("vault.example.com", "login.example.com"):
        assert not client.attempt("pki/issue/services", {"common_name": name}).ok
        yield random.uniform(20, 90)
    client.call("pki/issue/services", {"common_name": "*.svc.example.com", "ttl": "720h"})


@scenario(day=LEAVES, hour=9.2, actions=("read kv/*",))
def access_after_leaving(world: World, random: Random) -> Activity:
    """user-08 has left and was deleted, but that morning's token still works. From home, it reads replaced secrets."""
    client = world.borrow(LEAVER, "198.51.100.88")
    yield 9.5 * HOUR
    client.call("auth/token/lookup-self")
    for name in ("storefront/database", "storefront/api-key", "catalog/database", "cart/database"):
        yield random.uniform(20, 120)
        client.get_secret(f"production/{name}").expect()


@scenario(day=7, hour=11.4, actions=("update auth/userpass/users/*/password", "update auth/userpass/login/*"))
def impersonation(world: World, random: Random) -> Activity:
    """user-03 resets the password of the absent user-17, and reads secrets under that name from the same desk."""
    administrator = world.borrow("user-03")
    _set_password(administrator, "user-17")
    yield 45
    client = world.log_in("user-17", administrator.address)
    for path in ("shared/cloud-billing", "shared/idp", "apps/data/production/payments/database"):
        yield random.uniform(15, 80)
        client.call(path)
    client.call("auth/token/revoke-self", {})
    world.schedule(world.now + 2.2 * HOUR, _recover_account(world, "user-17"))


@scenario(day=8, hour=10.7, actions=("update identity/group", "read kv/*"))
def unapproved_group(world: World, random: Random) -> Activity:
    """As a favour, user-02 gives user-14 the on-call policy through a new group, and deletes it hours later.

    In between, user-14 reads production secrets of another team.
    """
    analyst, administrator = world.borrow("user-14"), world.borrow("user-02")
    accessor = administrator.call("sys/auth")["data"]["userpass/"]["accessor"]
    yield 30
    alias = {"alias_name": "user-14", "alias_mount_accessor": accessor}
    entity = administrator.call("identity/lookup/entity", alias)["data"]["id"]
    yield 50
    administrator.call("identity/group", {"name": "analytics", "policies": ["on-call"], "member_entity_ids": [entity]})
    for name in ("orders/database", "payments/database", "payments/api-key"):
        yield random.uniform(10, 50) * MINUTE
        analyst.get_secret(f"production/{name}").expect()
    yield 3 * HOUR
    administrator.call("identity/group/name/analytics", method="DELETE")


@scenario(day=8, hour=18.4, actions=("update auth/approle/role/*", "read kv/*"))
def login_without_secret(world: World, random: Random) -> Activity:
    """A tampered Terraform job lets the role reporting log in without a secret ID, for one evening.

    An outsider does so, and reads the database passwords of six services.
    """
    job = world.log_in("terraform", WORKLOADS["terraform"])
    job.call("auth/approle/role/reporting", {"bind_secret_id": False, "token_bound_cidrs": ["0.0.0.0/0"]})
    role_id = job.call("auth/approle/role/reporting/role-id")["data"]["role_id"]
    yield 5 * HOUR
    client = world.connect("203.0.113.92")
    client.token = client.call("auth/approle/login", {"role_id": role_id})["auth"]["client_token"]
    for service in SERVICES:
        yield random.uniform(2, 10)
        client.call(f"apps/data/production/{service}/database")
    yield 25 * MINUTE
    job.call("auth/approle/role/reporting", {"bind_secret_id": True, "token_bound_cidrs": []})


@scenario(day=9, hour=21.4, actions=("update kv/destroy/*", "read transit/backup/*", "delete transit/keys/*"))
def ransom(world: World, random: Random) -> Activity:
    """With the stolen password of user-01, production secrets are replaced with ciphertext and the originals destroyed.

    The key is a new one in transit, which is backed up and then deleted.
    """
    client = world.log_in("user-01", "192.0.2.208")
    client.call("transit/keys/migration", {"exportable": True, "allow_plaintext_backup": True})
    for name in (name for service in SERVICES[3:] for name in list_secrets(service, "production")):
        yield random.uniform(0.3, 1.2)
        secret = client.call(f"apps/data/{name}")["data"]
        sealed = client.call("transit/encrypt/migration", {"plaintext": _encode(secret["data"]["value"])})
        client.call(f"apps/data/{name}", {"data": {"value": sealed["data"]["ciphertext"]}})
        client.call(f"apps/destroy/{name}", {"versions": list(range(1, secret["metadata"]["version"] + 1))})
    yield 20
    client.call("transit/backup/migration")
    client.call("transit/keys/migration/config", {"deletion_allowed": True})
    client.call("transit/keys/migration", method="DELETE")
    client.call("shared/read-me", {"value": "Pay to get the key."})
