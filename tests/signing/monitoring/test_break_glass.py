"""The runbook's commands against a real Kyverno, whose webhooks are limited as in the EKS clusters."""

import json
import re
import shlex

import pytest

from sightline_eks.components.kyverno.values import select_namespaces
from tests.signing.admission.stage import SETUPS, VALIDATING_WEBHOOKS, serve
from tests.signing.monitoring.test_files import RUNBOOKS

pytestmark = [pytest.mark.real_servers, pytest.mark.long, pytest.mark.timeout(600)]


def run_commands(stage, verb):
    page = (RUNBOOKS / "bad-signature.md").read_text()
    page = page.replace("$POLICIES", str(stage.folder / "rendered/admission/policies.yaml"))
    for line in re.findall(rf"(?m)^ +kubectl ({verb} .*)", page):
        done = stage.kyverno.kubectl.run(*shlex.split(line))
        assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("setup", SETUPS)
def test_the_glass_is_broken_while_kyverno_is_down_and_restored(tmp_path, sigstore, setup):
    """Other namespaces never wait for Kyverno, and a revoked image stays refused."""
    program, kind = setup
    with serve(tmp_path, program, sigstore, kind) as stage:
        unsigned, revoked = (stage.registry.push("shop/web", tag, {"tag": tag.encode()}) for tag in ("1", "2"))
        rules = [{"name": "shop", "images": [f"{stage.registry.host}/shop/*"], "signers": ["ci"]}]
        enforced, audited = stage.install(rules, revoked=[revoked.partition("@")[2]])
        webhooks = json.dumps({"namespaceSelector": select_namespaces([enforced, audited])})
        settings = {"metadata": {"name": "kyverno"}, "data": {"webhooks": webhooks}}
        stage.cluster.ask("POST", "/api/v1/namespaces/kyverno/configmaps", settings).expect()
        stage.until(lambda: all(audited in str(webhook) for webhook in json.loads(stage.read_webhooks())["webhooks"]))
        assert "sightline-images-enforce" in stage.refuse(enforced, unsigned)

        stage.kyverno.server.kill()
        assert "failed calling webhook" in stage.refuse(enforced, unsigned)
        assert stage.debug(stage.create_pod(stage.create_namespace(), unsigned).expect(), unsigned).ok
        run_commands(stage, "delete")
        stage.cluster.server.until(lambda: not stage.refuse(enforced, unsigned))
        stage.kyverno.start()
        stage.until(lambda: not stage.refuse(enforced, unsigned))
        assert "revokes" in stage.refuse(enforced, revoked)

        stage.until(
            lambda: audited in stage.read_webhooks() + stage.cluster.ask("GET", VALIDATING_WEBHOOKS).body.decode()
        )
        run_commands(stage, "apply")
        stage.until(lambda: "sightline-images-enforce" in stage.refuse(enforced, unsigned))
