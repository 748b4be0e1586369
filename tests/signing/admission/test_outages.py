"""What happens to pods while the registry or Kyverno is away is what the page says."""

import signal

import pytest

from sightline_signing.admission.versions import CLUSTER_POLICY
from tests.support.servers.registry import registry

pytestmark = [pytest.mark.real_servers, pytest.mark.long, pytest.mark.timeout(600)]


@pytest.mark.parametrize("on_failure", ["deny", "allow"])
def test_only_enforced_namespaces_that_deny_are_blocked(stage, on_failure, tmp_path):
    """A verdict that comes with the pod counts for nothing, and unknown or revoked images stay refused."""
    admits, revoked = on_failure == "allow", "sha256:" + "0" * 64
    with registry(tmp_path) as failing:
        rule = {
            "name": "shop",
            "images": [f"{each.host}/shop/*" for each in (stage.registry, failing)],
            "signers": ["ci"],
        }
        enforced, audited = stage.install([rule], on_failure=on_failure, revoked=[revoked])
        unchecked, seen, new = stage.create_namespace(), stage.sign(failing.push("shop/web")), failing.push("shop/new")
        pod = stage.create_pod(enforced, seen).expect()
        other = stage.create_pod(enforced, seen).expect()
        forged = {"kyverno.io/verify-images": f'{{"{new}":"pass"}}'}

        failing.server.signal(signal.SIGSTOP)
        try:
            assert stage.create_pod(enforced, new, annotations=forged).ok == admits
            assert stage.debug(other, new).ok == admits
        finally:
            failing.server.kill()

    def check(admits):
        assert stage.create_pod(enforced, new, annotations=forged).ok == admits
        assert stage.create_pod(enforced, f"{failing.host}/shop/web:latest").ok == admits
        assert stage.debug(pod, new).ok == admits
        assert not stage.refuse(audited, new)
        assert not stage.refuse(unchecked, new)
        assert stage.update(pod, metadata={"labels": {"a": "b"}}).ok
        assert stage.refuse(enforced, "unknown.test/web")
        assert stage.refuse(enforced, f"{failing.host}/shop/web@{revoked}")

    is_old = stage.kind == CLUSTER_POLICY
    check(admits and is_old)
    assert stage.create_pod(enforced, seen).ok == is_old
    spare = stage.create_pod(audited, new).expect()
    stage.kyverno.server.kill()
    try:
        check(admits)
        assert stage.create_pod(enforced, seen).ok == admits
        assert stage.debug(spare, new).ok == (admits or not is_old)
    finally:
        stage.kyverno.start()
