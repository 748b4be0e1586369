"""The owner's script on a real Vault that is in use. It finds no program but `vault`."""

import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import rsa

from tests.eks.fleets import component, fleet_of
from tests.eks.vault.external import BILLING_ROLE, KeyServer, key_server
from tests.support.servers.program import need
from tests.support.servers.vault_cluster import VaultCluster
from tests.vault.one_node import one_node

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(600)]
MOUNT = "sightline-nonprod"
THEIR_POLICY = {"policy": 'path "secret/data/theirs" { capabilities = ["read"] }'}
THEIR_ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "theirs"}


@dataclass(frozen=True)
class Owner:
    folder: Path
    vault: VaultCluster
    keys: KeyServer

    def run(self, mode, *, variables=None, shell="/bin/sh", **changes):
        (env,) = fleet_of(self.keys.write_specs(self.folder / "specs", **changes)).select(["nonprod"])
        script = self.folder / "nonprod.sh"
        script.write_text(component(env, "vault").files["hub/vault/nonprod.sh"])
        environment = {
            "PATH": str(self.folder / "bin"),
            "HOME": str(self.folder),
            "VAULT_ADDR": self.vault.nodes[0].site.api,
            "VAULT_CACERT": str(self.vault.authority.ca),
            "VAULT_TOKEN": self.vault.root,
            "VAULT_FORMAT": "json",
            **(variables or {}),
        }
        return subprocess.run([shell, script, mode], env=environment, capture_output=True, text=True, check=False)

    def expect(self, mode, **changes):
        result = self.run(mode, **changes)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def write(self, path, body):
        return self.vault.ask("POST", path, body).expect()

    def read(self, path):
        return self.vault.ask("GET", path).json.get("data", {})

    def read_state(self):
        methods = self.read("sys/auth")
        paths = ["sys/mounts", "secret/data/theirs", *(f"auth/{name}config" for name in methods)]
        for folder in ("sys/policies/acl", *(f"auth/{name}role" for name in methods)):
            paths += [f"{folder}/{name}" for name in self.read(f"{folder}?list=true").get("keys", ())]
        return methods | {path: self.read(path) for path in paths}

    def issue_token(self, key_id):
        """Return the key set of a new key, and a token of `billing` that it has signed."""
        key = rsa.generate_private_key(65537, 2048)
        public = jwt.algorithms.RSAAlgorithm.to_jwk(key.public_key(), as_dict=True) | {"kid": key_id}
        claims = {"iss": self.keys.issuer("nonprod"), "aud": ["vault"], "sub": "system:serviceaccount:billing:billing"}
        times = {"iat": int(time.time()), "exp": int(time.time()) + 600}
        return {"keys": [public]}, jwt.encode(claims | times, key, "RS256", {"kid": key_id})

    def log_in(self, token):
        return self.vault.nodes[0].ask("POST", f"auth/{MOUNT}/login", {"role": "billing", "jwt": token})


@pytest.fixture(scope="module")
def server(tmp_path_factory, moto):
    with one_node(tmp_path_factory.mktemp("vault"), moto) as vault:
        vault.ask("POST", "sys/mounts/secret", {"type": "kv-v2"}).expect()
        vault.ask("POST", "sys/mounts/old", {"type": "kv"}).expect()
        vault.ask("POST", "sys/auth/jwt", {"type": "jwt"}).expect()
        vault.ask("POST", "auth/jwt/role/billing", THEIR_ROLE).expect()
        vault.ask("POST", "sys/policies/acl/billing", THEIR_POLICY).expect()
        vault.nodes[0].server.until(lambda: vault.ask("POST", "secret/data/theirs", {"data": {"a": "b"}}).ok)
        yield vault


@pytest.fixture
def owner(server, tmp_path):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/vault").symlink_to(need("vault"))
    with key_server(tmp_path / "keys") as keys:
        keys.publish("nonprod", {"keys": []})
        yield Owner(tmp_path, server, keys)
    server.ask("DELETE", f"sys/auth/{MOUNT}").expect()
    for name in server.ask("GET", "sys/policies/acl?list=true").expect()["data"]["keys"]:
        if name.startswith(MOUNT):
            server.ask("DELETE", f"sys/policies/acl/{name}").expect()


@pytest.mark.costly
@pytest.mark.parametrize("shell", ["/bin/sh", "/bin/bash"])
def test_apply_adds_what_was_planned_once_and_keeps_the_rest(owner, shell):
    options = {"shell": shell, "roles": [BILLING_ROLE | {"policies": ["billing"], "service_accounts": ["b", "a"]}]}
    before = owner.read_state()
    plan = owner.expect("plan", **options)
    assert owner.read_state() == before

    assert owner.expect("apply", **options) == plan.replace("planned", "made")
    after = owner.read_state()
    assert {path: after[path] for path in before} == before
    assert plan.endswith(f"changes planned: {len(after) - len(before)}\n")
    assert after[f"auth/{MOUNT}/role/billing"]["token_policies"] == ["billing", f"{MOUNT}.billing"]
    assert owner.expect("apply", **options).endswith("changes made: 0\n")


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("existing", "changes", "message"),
    [
        ({f"sys/auth/{MOUNT}": {"type": "jwt"}}, {}, f"auth/{MOUNT} belongs to someone else"),
        ({f"sys/policies/acl/{MOUNT}.billing": THEIR_POLICY}, {}, f"{MOUNT}.billing belongs to someone else"),
        ({}, {"mount": "old"}, "not a KV store of version 2"),
        ({}, {"mount": "secret/team"}, "there is no mount secret/team"),
        ({}, {"roles": [BILLING_ROLE | {"policies": ["biling"]}]}, "there is no policy biling"),
        ({}, {"namespace": "admin"}, "cannot read the namespace admin"),
        ({}, {"variables": {"VAULT_NAMESPACE": "admin"}}, "VAULT_NAMESPACE is not"),
        ({}, {"variables": {"VAULT_TOKEN": "expired"}}, "permission denied"),
    ],
)
def test_a_conflict_stops_it_before_any_change(owner, existing, changes, message):
    for path, body in existing.items():
        owner.write(path, body)
    before = owner.read_state()
    result = owner.run("apply", **changes)
    assert result.returncode != 0
    assert message in result.stderr
    assert owner.read_state() == before


@pytest.mark.costly
def test_what_it_may_not_read_is_not_overwritten(owner):
    """Neither a role nor a policy of the owner's."""
    owner.expect("apply", applications=[])
    for path, body in ((f"auth/{MOUNT}/role/billing", THEIR_ROLE), (f"sys/policies/acl/{MOUNT}.billing", THEIR_POLICY)):
        owner.write(path, body)
        rules = 'path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }\n'
        owner.write("sys/policies/acl/writer", {"policy": rules + f'path "{path}" {{ capabilities = ["update"] }}'})
        token = owner.write("auth/token/create", {"policies": ["writer"]})["auth"]["client_token"]
        before = owner.read_state()
        assert "permission denied" in owner.run("apply", variables={"VAULT_TOKEN": token}).stderr
        assert "belongs to someone else" in owner.run("apply").stderr
        assert owner.read_state() == before


@pytest.mark.costly
def test_an_update_shows_the_old_value_and_keeps_the_owners_restriction(owner):
    owner.expect("apply")
    path = f"auth/{MOUNT}/role/billing"
    owner.write(path, {"role_type": "jwt", "token_bound_cidrs": ["10.1.0.0/16"]})
    before = owner.read(path)
    output = owner.expect("apply", roles=[BILLING_ROLE | {"service_accounts": ["api"]}])
    assert "was: map[sub:[system:serviceaccount:billing:billing]]" in output
    assert owner.read(path) == before | {"bound_claims": {"sub": ["system:serviceaccount:billing:api"]}}


@pytest.mark.costly
def test_only_prune_deletes_and_only_what_is_ours(owner):
    owner.expect("apply")
    owner.write(f"auth/{MOUNT}/role/theirs", THEIR_ROLE)
    owner.write(f"sys/policies/acl/{MOUNT}.theirs", THEIR_POLICY)
    before = owner.read_state()
    assert "billing is no longer in the specs" in owner.expect("apply", applications=[])
    assert owner.read_state() == before
    owner.expect("prune", applications=[])
    deleted = before.keys() - owner.read_state().keys()
    assert deleted == {f"auth/{MOUNT}/role/billing", f"sys/policies/acl/{MOUNT}.billing"}


@pytest.mark.costly
def test_vault_follows_the_issuers_new_key(owner):
    owner.expect("apply")
    for key_id in ("first", "second"):
        keys, token = owner.issue_token(key_id)
        owner.keys.publish("nonprod", keys)
        owner.log_in(token).expect()


@pytest.mark.costly
def test_a_vault_without_the_issuer_follows_a_copy_of_its_keys(owner):
    """The second run continues where the first has failed."""
    owner.keys.documents.clear()
    result = owner.run("apply")
    assert result.returncode == 1
    assert "see vault.keys_url" in result.stderr

    owner.keys.documents["/copy/nonprod.json"], token = owner.issue_token("first")
    owner.expect("apply", keys_url=f"{owner.keys.url}/copy/")
    assert owner.log_in(token).ok
    keys, token = owner.issue_token("second")
    assert not owner.log_in(token).ok
    owner.keys.documents["/copy/nonprod.json"] = keys
    assert owner.log_in(token).ok
