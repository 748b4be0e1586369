"""The audit logs of a real API server and a real Vault."""

import json

import pytest

from sightline_vault.observability.audit.scrubber import Scrubber
from sightline_vault.observability.audit.vocabulary import Vocabulary, words
from tests.secops.events.kit import Run, lines
from tests.secops.vault_set.server import start_vault
from tests.support.servers import program
from tests.support.servers.json_requests import ask
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.waiting import DEADLINE_S

pytestmark = pytest.mark.real_servers
NO_KUBERNETES = program.missing("kube-apiserver", "etcd")
NO_VAULT = program.missing("vault")


def read(path):
    return Run(path, clock=lambda: path.stat().st_mtime)


@pytest.mark.costly
@pytest.mark.skipif(bool(NO_KUBERNETES), reason=NO_KUBERNETES)
def test_the_log_of_an_api_server(tmp_path):
    """Each request is one event. A client can neither hide behind an audit ID nor choose its address."""
    log, policy = tmp_path / "audit.log", tmp_path / "policy.json"
    policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Request"}]}))
    arguments = [f"--audit-policy-file={policy}", f"--audit-log-path={log}"]
    with kube_apiserver(tmp_path / "cluster", arguments=arguments) as cluster:
        cluster.namespace("shop")
        cluster.service_account("shop", "cart")
        secrets, admin = "/api/v1/namespaces/shop/secrets", {"Authorization": f"Bearer {cluster.token}"}
        for path, headers in [
            (secrets, {"Authorization": f"Bearer {cluster.token_of('shop', 'cart')}"}),
            (secrets, admin | {"Impersonate-User": "user-17"}),
            (f"{secrets}/db", admin | {"X-Forwarded-For": "192.0.2.1"}),
            (f"{secrets}/db", admin),
            (f"{secrets}?watch=1&timeoutSeconds=1", admin),
            (secrets, {"Authorization": "Bearer wrong"}),
        ]:
            ask(
                "GET",
                cluster.url + path,
                None,
                headers=headers | {"Audit-ID": "chosen"},
                ca=cluster.ca,
                timeout=DEADLINE_S,
            )
    run = read(log)
    chosen = [event for event in run.events if event.id == "chosen"]
    assert [(each.actor, each.via, each.action, each.outcome) for each in chosen] == [
        ("system:serviceaccount:shop:cart", (), "list secrets", "denied"),
        ("admin", ("user-17",), "list secrets", "denied"),
        ("admin", (), "get secrets", "failed"),
        ("admin", (), "get secrets", "failed"),
        ("admin", (), "watch secrets", "ok"),
        ("anonymous:127.0.0.1", (), "list secrets", "denied"),
    ]
    assert {(each.address, each.place) for each in chosen} == {("127.0.0.1", "shop")}
    requests = {
        (each["auditID"], each["requestReceivedTimestamp"]) for each in map(json.loads, log.read_text().splitlines())
    }
    assert (len(run.events), run.rejected, run.counts.double, run.counts.late) == (len(requests), [], 0, 0)
    assert {event.kind for event in run.events if event.actor == "system:apiserver"} == {"service"}


@pytest.mark.costly
@pytest.mark.skipif(bool(NO_VAULT), reason=NO_VAULT)
def test_the_log_of_vault_and_its_scrubbed_form(tmp_path):
    """A token that a person creates stays theirs, whatever they call it. The last request has no response."""
    with start_vault(tmp_path) as vault:

        def send(method, path, body=None, token=None):
            return vault.send(method, path, body, token=vault.root if token is None else token)

        send("PUT", "sys/mounts/team", {"type": "kv"}).expect()
        send("PUT", "sys/auth/staff", {"type": "userpass"}).expect()
        rules = 'path "team/*" { capabilities = ["create"] }\npath "auth/token/create" { capabilities = ["update"] }'
        send("PUT", "sys/policies/acl/shop", {"policy": rules}).expect()
        send("PUT", "auth/staff/users/user-17", {"password": "right", "token_policies": "shop"}).expect()
        send("PUT", "sys/audit/file", {"type": "file", "options": {"file_path": str(vault.audit_log)}}).expect()
        send("PUT", "auth/staff/login/user-17", {"password": "wrong"}, "")
        token = send("PUT", "auth/staff/login/user-17", {"password": "right"}, "").expect()["auth"]["client_token"]
        pose = {"display_name": "user-18", "meta": {"username": "user-18"}}
        child = send("PUT", "auth/token/create", pose, token).expect()["auth"]["client_token"]
        send("PUT", "team/db", {"a": "b"}, child).expect()
        send("GET", "team/db", None, child)
        send("GET", "team/db", None, "wrong")
        send("DELETE", "sys/audit/file").expect()
    expected = [
        ("vault:root", "update sys/audit/*", "ok"),
        ("anonymous:127.0.0.1", "update auth/userpass/login/*", "denied"),
        ("user-17", "update auth/userpass/login/*", "ok"),
        ("user-17", "update auth/token/create", "ok"),
        ("user-17", "create kv/*", "ok"),
        ("user-17", "read kv/*", "denied"),
        ("anonymous:127.0.0.1", "read kv/*", "denied"),
        ("vault:root", "delete sys/audit/*", "ok"),
    ]
    raw = read(vault.audit_log)
    assert ([(event.actor, event.action, event.outcome) for event in raw.events], raw.rejected) == (expected, [])
    scrubber = Scrubber(Vocabulary(frozenset({*words()["segments"], "team", "staff"}), frozenset({"root", "shop"})), ())
    (tmp_path / "shipped").write_bytes(lines(map(scrubber.line, vault.audit_log.read_bytes().splitlines())))
    shipped = read(tmp_path / "shipped")
    entity = shipped.events[2].actor
    assert entity.startswith("vault:entity/")
    assert [(each.actor.replace(entity, "user-17"), each.action, each.outcome) for each in shipped.events] == expected
