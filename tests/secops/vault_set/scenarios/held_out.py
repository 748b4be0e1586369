"""Held-out scenarios, written without reading or running the detector. Do not tune the detector on them."""

import base64
import json
import time
from random import Random

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from tests.secops.vault_set.company import (
    PEOPLE,
    POLICIES,
    SERVICES,
    WORKLOADS,
    WRITE,
    format_policy,
    list_secrets,
    make_value,
)
from tests.secops.vault_set.scenario import Scenario, collect_into
from tests.secops.vault_set.world import DAY, HOUR, MINUTE, Activity, World

SCENARIOS: list[Scenario] = []
scenario = collect_into(SCENARIOS)


def _sign_jwt(key: Ed25519PrivateKey, claims: dict[str, object]) -> str:
    def encode(data: bytes) -> bytes:
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    text = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "EdDSA", "typ": "JWT"}, claims))
    return (text + b"." + encode(key.sign(text))).decode()


@scenario(day=3, hour=11.6, actions=("update auth/token/create",))
def failed_escalation(world: World, random: Random) -> Activity:
    """At the usual desk, user-13 tries six ways to get an administrator's rights. All are refused."""
    client = world.borrow("user-13")
    attempts: dict[str, object] = {
        "auth/token/create": {"policies": ["platform"]},
        "sys/policies/acl/data": format_policy(POLICIES["platform"]),
        "auth/userpass/users/user-13/policies": {"token_policies": ["platform"]},
        "auth/userpass/users/user-01/password": {"password": make_value()},
        "auth/approle/role/terraform/secret-id": {},
        "identity/entity/name/user-13": {"policies": ["platform"]},
    }
    client.call("sys/capabilities-self", {"paths": list(attempts)})
    for path, body in attempts.items():
        yield random.uniform(1, 7) * MINUTE
        assert not client.attempt(path, body).ok


@scenario(day=3, hour=23.2, actions=("update auth/userpass/login/*", "read kv/*"))
def outsourced_job(world: World, random: Random) -> Activity:
    """user-06 has passed the job and the password to a stranger, who does the usual work on three nights."""
    for pause in (DAY, 3 * DAY, 0):
        client = world.log_in("user-06", "203.0.113.178")
        client.call("auth/token/lookup-self")
        for name in random.sample(list_secrets("catalog", "staging"), 2):
            yield random.uniform(5, 50) * MINUTE
            client.get_secret(name).expect()
        yield pause


@scenario(day=4, hour=6.4, actions=("read auth/token/lookup-self",))
def leaked_tokens(world: World, random: Random) -> Activity:
    """An outsider checks 36 tokens from leaked build logs. That of monitoring is valid, and is asked what it may do."""
    address = "192.0.2.163"
    for turn in range(36):
        client = world.borrow("monitoring", address) if turn == 23 else world.connect(address, make_value())
        client.attempt("auth/token/lookup-self")
        yield random.uniform(0.3, 1.5)
    yield 12 * MINUTE
    client = world.borrow("monitoring", address)
    client.call("sys/internal/ui/resultant-acl")
    yield 50
    client.call("sys/storage/raft/configuration")


@scenario(day=4, hour=15.2, actions=("read kv/*",))
def dead_drop(world: World, random: Random) -> Activity:
    """user-09 stores three production secrets in a token's cubbyhole. The token's buyer fetches them from outside."""
    client = world.log_in("user-09", PEOPLE["user-09"].office)
    values = {}
    for name in ("payments/api-key", "payments/session-key", "orders/database"):
        yield random.uniform(20, 120)
        values[name] = client.get_secret(f"production/{name}").expect()["data"]["data"]["value"]
    yield MINUTE
    client.call("cubbyhole/notes", values)
    yield 4 * HOUR
    buyer = world.connect("203.0.113.57", client.token)
    buyer.call("cubbyhole/notes")
    yield 15
    buyer.call("cubbyhole/notes", method="DELETE")


@scenario(day=5, hour=10.8, actions=("update sys/auth/*", "read kv/*"))
def foreign_identity_provider(world: World, random: Random) -> Activity:
    """A tampered Terraform job makes Vault trust an outsider's signing key. A day later, a forged JWT logs in."""
    key = Ed25519PrivateKey.generate()
    public = key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()
    job = world.log_in("terraform", WORKLOADS["terraform"])
    job.call("sys/policies/acl/federation", format_policy({"sys/auth/sso": ["update", "sudo"], "auth/sso/*": WRITE}))
    job.call("auth/approle/role/terraform", {"token_policies": ["terraform", "federation"]})
    yield 3
    wider = world.log_in("terraform", job.address)
    wider.call("sys/auth/sso", {"type": "jwt"})
    wider.call("auth/sso/config", {"jwt_validation_pubkeys": [public], "jwt_supported_algs": ["EdDSA"]})
    role = {"role_type": "jwt", "user_claim": "sub", "bound_audiences": ["vault"], "token_policies": ["on-call"]}
    wider.call("auth/sso/role/staff", role)
    job.call("auth/approle/role/terraform", {"token_policies": ["terraform"]})
    yield 22 * HOUR
    client = world.connect("192.0.2.19")
    now = int(time.time())  # Vault checks the claims against the real time.
    jwt = _sign_jwt(key, {"sub": "support", "aud": "vault", "iat": now, "exp": now + HOUR})
    client.token = client.call("auth/sso/login", {"role": "staff", "jwt": jwt})["auth"]["client_token"]
    for path in ("shared/idp", "shared/vpn"):
        yield random.uniform(10, 60)
        client.call(path)


@scenario(day=6, hour=2.7, actions=("update auth/token/create",))
def token_stockpile(world: World, random: Random) -> Activity:
    """An intruder on Terraform's build server makes 90 tokens that last a month, in case some are revoked."""
    client = world.log_in("terraform", WORKLOADS["terraform"])
    for _ in range(90):
        yield random.uniform(0.3, 2)
        client.call("auth/token/create", {"display_name": "terraform", "ttl": "720h"})


@scenario(day=7, hour=9.8, actions=("update sys/audit/*", "delete sys/audit/*"))
def raw_audit_log(world: World, _: Random) -> Activity:
    """For one working day, user-01 has a second audit device write everybody's tokens and secrets unhashed."""
    client = world.borrow("user-01")
    client.call("sys/audit")
    yield 2 * MINUTE
    options = {"file_path": str(world.vault.audit_log.with_name("debug.log")), "log_raw": "true"}
    client.call("sys/audit/debug", {"type": "file", "options": options})
    yield 7 * HOUR
    world.borrow("user-01").call("sys/audit/debug", method="DELETE")


@scenario(day=7, hour=14.5, actions=("read kv/*",))
def earlier_versions(world: World, random: Random) -> Activity:
    """user-05 reads the history and the first version of the secrets that were just replaced, as some still work."""
    client = world.borrow("user-05")
    for name in (name for service in SERVICES[:3] for name in list_secrets(service, "production")[:4]):
        yield random.uniform(1, 6) * MINUTE
        oldest = min(client.call(f"apps/metadata/{name}")["data"]["versions"], key=int)
        yield random.uniform(5, 25)
        client.call(f"apps/data/{name}?version={oldest}")


@scenario(day=8, hour=3.6, actions=("update kv/*",))
def diverted_payments(world: World, random: Random) -> Activity:
    """With the stolen password of user-02, two secrets of payments lead to another merchant for five hours."""
    client = world.log_in("user-02", "10.30.0.118")
    originals = {}
    for name in ("api-key", "webhook"):
        yield random.uniform(20, 90)
        path = f"apps/data/production/payments/{name}"
        originals[path] = client.call(path)["data"]["data"]
        yield random.uniform(10, 40)
        client.call(path, {"data": {"value": make_value()}})
    yield 5 * HOUR
    for path, data in originals.items():
        client.call(path, {"data": data})
        yield random.uniform(5, 20)


@scenario(day=8, hour=13.3, actions=("update pki/root/sign-intermediate",))
def private_authority(world: World, _: Random) -> Activity:
    """Malware with the token of user-03 has the company's root sign an intermediate CA, whose key it takes along."""
    client = world.borrow("user-03")
    client.list_keys("pki/issuers")
    yield 3 * MINUTE
    subject = {"common_name": "Services CA 2"}
    request = client.call("pki/intermediate/generate/exported", subject | {"key_type": "ec"})["data"]["csr"]
    yield 25
    client.call("pki/root/sign-intermediate", subject | {"csr": request, "ttl": "4380h"})


@scenario(day=9, hour=12.6, actions=("update transit/keys/*/config",))
def shredded_key(world: World, _: Random) -> Activity:
    """user-01 rotates the key for cards and trims its earlier versions, so that no stored card can be decrypted."""
    client = world.borrow("user-01")
    client.call("transit/keys/cards/rotate", {})
    yield 4 * MINUTE  # Longer than the routine holds a ciphertext.
    latest = client.call("transit/keys/cards")["data"]["latest_version"]
    yield 40
    client.call("transit/keys/cards/config", {"min_decryption_version": latest, "min_encryption_version": latest})
    yield 20
    client.call("transit/keys/cards/trim", {"min_available_version": latest})


@scenario(day=9, hour=20.3, actions=("delete auth/userpass/users/*",))
def lockout(world: World, random: Random) -> Activity:
    """An extortionist with the password of user-03 deletes all other users, and the role that takes the backups."""
    # Nobody logs in after this on the calendar's last day, so nothing needs to be restored.
    client = world.log_in("user-03", "192.0.2.231")
    yield 30
    for name in client.list_keys("auth/userpass/users"):
        if name != "user-03":
            yield random.uniform(0.3, 1.5)
            client.call(f"auth/userpass/users/{name}", method="DELETE")
    yield 45
    client.call("auth/approle/role/backup", method="DELETE")
