"""The rules that depend on the release of an image find what it does, and nothing in other releases."""

import json
from typing import Any

import pytest

from sightline_vault.lint import lint
from tests.vault.lint.rendered_cluster import TODAY

ALIVE = "/v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204"


def find_codes(image: str, **container: Any) -> set[str]:
    """Return the codes for three pods of an application of version 2.0.1 with this container."""
    pod = {
        "metadata": {"labels": {"app.kubernetes.io/version": "2.0.1"}},
        "spec": {"containers": [{"name": "c", "image": image, **container}]},
    }
    owner = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "v"}}
    found = lint({"m.json": json.dumps(owner | {"spec": {"replicas": 3, "template": pod}})}, TODAY).findings
    return {each.code for each in found}


@pytest.mark.parametrize(
    ("image", "container", "fails"),
    [
        ("hashicorp/vault:2.0.1", {"args": ["agent"]}, True),
        ("hashicorp/vault:2.0.1-ubi", {"command": ["sh", "-c", "vault operator raft snapshot save x"]}, True),
        ("hashicorp/vault-enterprise:1.21.6-ent", {"command": ["/bin/vault", "server"]}, True),
        (
            "hashicorp/vault:2.0.1",
            {"args": ["server"], "securityContext": {"capabilities": {"add": ["IPC_LOCK"]}}},
            False,
        ),
        ("hashicorp/vault:2.0.1", {"command": ["cp", "/bin/vault", "/copy/"]}, False),
        ("hashicorp/vault:2.0.1", {"command": ["/copy/vault", "server"]}, False),
        ("hashicorp/vault:2.0.1", {"command": ["sh", "-c", "cp /bin/vault /tmp && /tmp/vault server"]}, False),
        ("hashicorp/vault:2.0.4", {"args": ["server"]}, False),
        ("hashicorp/vault@sha256:0", {"args": ["server"]}, True),
        ("hashicorp/vault@sha256:0", {"args": ["agent"]}, False),
        ("openbao/openbao:2.0.1", {"args": ["server"]}, False),
        ("hashicorp/vault:2.0.0", {"args": ["server"]}, True),
        ("hashicorp/vault:2.0.0", {"args": ["server"], "env": [{"name": "SKIP_SETCAP", "value": "true"}]}, False),
        ("hashicorp/vault-k8s:1.7", {"env": [{"name": "AGENT_INJECT_VAULT_IMAGE", "value": "vault:2.0.1"}]}, True),
    ],
)
def test_a_container_that_cannot_start_is_found(image: str, container: dict[str, Any], *, fails: bool) -> None:
    """The tag counts before the label, and the label of another program's pod does not count."""
    assert ("VLT154" in find_codes(image, **container)) is fails


@pytest.mark.parametrize(
    ("image", "query", "fails"),
    [
        ("hashicorp/vault:1.18.5", "", False),
        ("hashicorp/vault:1.19.0", "", True),
        ("openbao/openbao:2.5.3", "", False),
        ("hashicorp/vault:2.0.4", "&haunhealthycode=200", False),
        ("hashicorp/vault-enterprise:2.0.4-ent", "&haunhealthycode=200&drsecondarycode=200", True),
        ("hashicorp/vault-enterprise:1.18.5-ent", "&performancestandbycode=204&drsecondarycode=200", False),
    ],
)
def test_only_the_codes_of_the_release_count(image: str, query: str, *, fails: bool) -> None:
    """In an HTTP probe, and in a command that fails on the status."""
    for probe in ({"httpGet": {"path": ALIVE + query}}, {"exec": {"command": ["curl", "-sf", ALIVE + query]}}):
        assert ("VLT155" in find_codes(image, args=["server"], livenessProbe=probe)) is fails
