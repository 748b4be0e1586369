"""The scenarios that may be looked at while the detector is changed."""

import base64
from random import Random

from tests.secops.vault_set.company import (
    PEOPLE,
    POLICIES,
    SERVICES,
    SHARED_NAMES,
    WORKLOADS,
    add_role,
    describe_audit_device,
    format_policy,
    list_secrets,
    make_value,
)
from tests.secops.vault_set.routine import PLAINTEXT
from tests.secops.vault_set.scenario import Scenario, collect_into
from tests.secops.vault_set.world import HOUR, MINUTE, Activity, Client, World

SCENARIOS: list[Scenario] = []
scenario = collect_into(SCENARIOS)


def _read_all(client: Client, random: Random, folder: str) -> Activity:
    for key in client.list_keys(f"apps/metadata/{folder}"):
        yield random.uniform(0.1, 0.6)
        if key.endswith("/"):
            yield from _read_all(client, random, folder + key)
        else:
            client.attempt(f"apps/data/{folder}{key}")


@scenario(day=3, hour=14.3, actions=("read auth/token/lookup-self", "list kv/*", "read kv/*"))
def token_theft(world: World, random: Random) -> Activity:
    """The token of the service orders is used from a public address to read all its secrets and to try others."""
    client = world.borrow("orders", "203.0.113.24")
    client.call("auth/token/lookup-self")
    yield 40
    yield from _read_all(client, random, "production/orders/")
    for name in ("payments/database", "payments/api-key"):
        yield random.uniform(5, 30)
        client.attempt(f"apps/data/production/{name}")


@scenario(day=3, hour=22.1, actions=("update auth/userpass/login/*", "read kv/*"))
def password_guessing(world: World, random: Random) -> Activity:
    """Forty passwords are tried for user-09 from a public address. The next is right, and secrets are read."""
    for _ in range(40):
        world.connect("192.0.2.77").attempt("auth/userpass/login/user-09", {"password": make_value()})
        yield random.uniform(1, 4)
    client = world.log_in("user-09", "192.0.2.77")
    for name in list_secrets("payments", "production")[:3]:
        yield random.uniform(5, 30)
        client.get_secret(name)


@scenario(day=4, hour=11.2, actions=("read sys/mounts", "list transit/keys", "list auth/token/accessors"))
def mount_sweep(world: World, random: Random) -> Activity:
    """A program on the laptop of user-05 tries to list every mount and system path with that user's token."""
    client = world.borrow("user-05")
    for path in ("sys/internal/ui/mounts", "sys/internal/ui/resultant-acl", "sys/mounts", "sys/auth", "sys/audit"):
        client.attempt(path)
        yield random.uniform(0.2, 1)
    system = ("sys/policies/acl", "auth/token/accessors", "auth/userpass/users", "auth/approle/role")
    mounts = ("shared", "secret", "kv", "transit/keys", "pki/roles", "aws/roles", "database/roles", "ssh/roles")
    for path in (*system, *mounts, *(f"apps/metadata/production/{service}" for service in SERVICES)):
        client.list_keys(path)
        yield random.uniform(0.2, 1)


@scenario(day=4, hour=16.6, actions=("update sys/policies/acl/*", "read kv/*"), marks=("own-permissions",))
def policy_escalation(world: World, random: Random) -> Activity:
    """A job on Terraform's build server widens its own policy, reads the shared secrets, and restores the policy."""
    client = world.log_in("terraform", WORKLOADS["terraform"])
    client.call("sys/policies/acl/terraform", format_policy(POLICIES["terraform"] | POLICIES["platform"]))
    for name in SHARED_NAMES:
        yield random.uniform(0.5, 2)
        client.call(f"shared/{name}")
    client.call("sys/policies/acl/terraform", format_policy(POLICIES["terraform"]))


@scenario(day=5, hour=13.4, actions=("read sys/storage/raft/snapshot",))
def snapshot_download(world: World, _: Random) -> Activity:
    """The credentials of the backup job are used from the VPN to download a snapshot."""
    client = world.log_in("backup", "10.30.0.91")
    yield 25
    assert client.attempt("sys/storage/raft/snapshot").ok


@scenario(day=5, hour=23.5, actions=("delete sys/audit/*",))
def audit_gap(world: World, random: Random) -> Activity:
    """With the password of user-03, the audit device is disabled for ten minutes, which hides reads of secrets."""
    client = world.log_in("user-03", "203.0.113.201")
    client.call("sys/audit")
    yield 30
    client.call("sys/audit/file", method="DELETE")
    yield from _read_all(client, random, "production/payments/")
    yield 10 * MINUTE
    client.call("sys/audit/file", describe_audit_device(world.vault))


@scenario(day=6, hour=4.5, actions=("update transit/decrypt/*",))
def bulk_decryption(world: World, random: Random) -> Activity:
    """Somebody in the pod of payments decrypts 250 card numbers with its token, at night."""
    client = world.borrow("payments")
    ciphertext = client.call("transit/encrypt/cards", PLAINTEXT)["data"]["ciphertext"]
    for _ in range(250):
        client.call("transit/decrypt/cards", {"ciphertext": ciphertext})
        yield random.uniform(0.5, 3)


@scenario(day=6, hour=10, actions=("update auth/userpass/login/*",))
def password_spraying(world: World, random: Random) -> Activity:
    """Two passwords are tried for every user from one public address, minutes apart. None is right."""
    for name in [*PEOPLE, *PEOPLE]:
        world.connect("192.0.2.130").attempt(f"auth/userpass/login/{name}", {"password": make_value()})
        yield random.uniform(2, 6) * MINUTE


@scenario(day=7, hour=2.3, actions=("update sys/generate-root/update", "read kv/*"), marks=("root-token",))
def root_generation(world: World, random: Random) -> Activity:
    """Somebody with two key shares generates a root token from the VPN, and reads shared secrets with it."""
    client = world.connect("10.30.0.77")
    attempt = client.call("sys/generate-root/attempt", {})
    for share in world.vault.key_shares[:2]:
        yield random.uniform(10, 30)
        result = client.call("sys/generate-root/update", {"key": share, "nonce": attempt["nonce"]})
    encoded = base64.b64decode(result["encoded_token"] + "==")
    client.token = bytes(a ^ b for a, b in zip(encoded, attempt["otp"].encode(), strict=True)).decode()
    for name in client.list_keys("shared")[:4]:
        yield random.uniform(3, 20)
        client.call(f"shared/{name}")


@scenario(day=7, hour=15.7, actions=("list kv/*", "read kv/*"))
def mass_read(world: World, random: Random) -> Activity:
    """user-17, who is on call and may read everything, copies all secrets from the usual address in working hours."""
    yield from _read_all(world.borrow("user-17"), random, "")


@scenario(day=7, hour=10.5, actions=("read kv/*",))
def slow_read(world: World, random: Random) -> Activity:
    """The deployment job's credentials are used on its own server to read one more secret every few hours."""
    for service in (*SERVICES, *SERVICES):
        client = world.log_in("deploy", WORKLOADS["deploy"])
        client.call(f"apps/data/{random.choice(list_secrets(service, 'staging')[3:])}")
        yield random.uniform(2, 5) * HOUR


@scenario(
    day=8,
    hour=12.4,
    actions=("create auth/approle/role/*", "update auth/token/create-orphan"),
    marks=("orphan-token", "long-lived-token"),
)
def backdoor_role(world: World, _: Random) -> Activity:
    """The token of user-02 creates an administrator's role, which logs in from outside and makes a lasting token."""
    world.credentials.approles["metrics"] = add_role(world.borrow("user-02").call, "metrics", "platform")
    yield 50 * MINUTE
    client = world.log_in("metrics", "203.0.113.66")
    yield 20
    client.call("auth/token/create-orphan", {"period": "768h"})


@scenario(
    day=8, hour=20.8, actions=("update transit/keys/*/config", "read transit/export/*"), marks=("exportable-key",)
)
def key_export(world: World, _: Random) -> Activity:
    """From home, user-01 makes the key for cards exportable and exports it."""
    client = world.log_in("user-01", PEOPLE["user-01"].home)
    client.list_keys("transit/keys")
    yield 45
    client.call("transit/keys/cards/config", {"exportable": True})
    yield 15
    client.call("transit/export/encryption-key/cards")


@scenario(day=9, hour=17.9, actions=("delete kv/metadata/*",))
def secret_destruction(world: World, random: Random) -> Activity:
    """The token of user-03 deletes all versions of three services' production secrets."""
    client = world.borrow("user-03")
    for name in (name for service in SERVICES[:3] for name in list_secrets(service, "production")):
        client.call(f"apps/metadata/{name}", method="DELETE")
        yield random.uniform(0.2, 1)
