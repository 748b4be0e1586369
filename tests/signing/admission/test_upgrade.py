"""A real cluster changes the kind of its policies, and never admits an unsigned image."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from threading import Event

import pytest

from sightline_signing.admission.versions import IMAGE_POLICY
from tests.signing.admission.stage import VALIDATING_WEBHOOKS, read_command, serve
from tests.signing.admission.test_cluster import write_rule

pytestmark = [pytest.mark.real_servers, pytest.mark.long, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def stage(tmp_path_factory, sigstore):
    with serve(tmp_path_factory.mktemp("upgrade"), "kyverno-next", sigstore) as made:
        yield made


@contextmanager
def keep_trying(stage, namespace, image):
    """Create pods until the block ends, and yield the list of refusals: empty for each that was admitted."""
    refusals, stop = [], Event()

    def create_pods():
        while not stop.wait(0.05):
            refusals.append(stage.refuse(namespace, image))

    with ThreadPoolExecutor() as pool:
        future = pool.submit(create_pods)
        try:
            yield refusals
        finally:
            stop.set()
        future.result()


@pytest.mark.parametrize(("on_failure", "steps"), [("deny", ["both"]), ("allow", ["both"]), ("deny", [])])
def test_no_unsigned_image_is_admitted_during_the_upgrade(stage, on_failure, steps):
    """With `deny`, that holds even if the step `both` is left out."""
    rules = [write_rule(stage)]
    enforced, _ = stage.install(rules, on_failure=on_failure)
    good, bad = stage.sign(stage.registry.push("shop/web")), stage.registry.push("shop/web")
    with keep_trying(stage, enforced, bad) as refusals:
        for kind in (*steps, IMAGE_POLICY):
            replace(stage, kind=kind).write_policy(rules, namespaces={enforced: "enforce"}, on_failure=on_failure)
            stage.apply()
            stage.kyverno.kubectl.run(*read_command("wait")).check_returncode()
            stage.until(lambda: not stage.refuse(enforced, good))
        stage.until(lambda: "ivpol.validate" in refusals[-1])
        time.sleep(3)  # Kyverno is still removing the webhooks of the ClusterPolicies.
    print(len(refusals), "attempts")  # noqa: T201 - shown with -s
    assert all(refusals)
    assert not stage.cluster.ask("GET", "/apis/kyverno.io/v1/clusterpolicies").expect()["items"]


def test_a_namespace_stays_closed_without_the_webhook(stage):
    """As before Kyverno has loaded the policy, and after it was scaled to zero."""
    enforced, audited = replace(stage, kind=IMAGE_POLICY).install([write_rule(stage)])
    bad, kubectl = stage.registry.push("shop/web"), stage.kyverno.kubectl
    kubectl.run("delete", "imagevalidatingpolicy", "sightline-images-enforce").check_returncode()
    stage.until(lambda: "Kyverno has not verified" in stage.refuse(enforced, bad))
    stage.kyverno.server.kill()
    try:
        stage.cluster.ask("DELETE", VALIDATING_WEBHOOKS).expect()
        stage.cluster.server.until(lambda: "no params found" in stage.refuse(enforced, bad))
        assert not stage.refuse(audited, bad)
    finally:
        stage.kyverno.start()
