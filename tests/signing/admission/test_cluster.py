"""A real Kyverno beside a real API server admits what the policy accepts, and nothing else."""

import json
import re

import pytest

from sightline_signing.admission.versions import CLUSTER_POLICY, IMAGE_POLICY
from sightline_signing.monitoring.metrics import Counts, build_kyverno_options
from sightline_signing.policy.spec import Admission
from sightline_signing.predicates import PROVENANCE_TYPES, SUMMARY
from tests.signing.admission.injector import injector
from tests.signing.admission.stage import SETUPS, SOURCE
from tests.signing.sign.test_promotion import INDEX, describe

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(600)]
PROVENANCE = SOURCE | {"runDetails": {"builder": {"id": "https://example.test/builder"}}}
PROVENANCE["buildDefinition"] = SOURCE["buildDefinition"] | {"buildType": "https://example.test/build"}
SBOM = {"bomFormat": "CycloneDX", "specVersion": "1.6", "components": [{"type": "library", "name": "left-pad"}]}
CLUSTER_POLICY_SETUPS = [setup for setup in SETUPS if CLUSTER_POLICY in setup.values[0]]
NEWER_SETUPS = [setup for setup in SETUPS if "kyverno-next" in setup.values[0]]


def write_rule(stage, pattern="shop/*", **fields):
    """Return a rule for repositories of the registry."""
    return {"name": "shop", "images": [f"{stage.registry.host}/{pattern}"], "signers": ["ci"]} | fields


def test_an_image_that_a_service_account_signed_is_admitted_and_pinned(stage, issuing_cluster):
    """An unsigned image, another identity, half of the evidence and a moved tag are refused; audit only reports."""
    builds, push = stage.create_namespace(), stage.registry.push
    issuing_cluster.namespace(builds)
    for name in ("release", "default"):
        issuing_cluster.service_account(builds, name)
    right, wrong = (issuing_cluster.token_of(builds, name, ["sigstore"]) for name in ("release", "default"))
    signers = {"ci": {"kubernetes": {"issuer": issuing_cluster.url, "namespace": builds, "service_account": "release"}}}
    attestations = [{"type": "provenance", "source": "https://github.com/acme/*"}, {"type": "sbom"}]
    enforced, audited = stage.install([write_rule(stage, attestations=attestations)], signers=signers)
    for name, content in {"token": right, "provenance": json.dumps(PROVENANCE), "sbom": json.dumps(SBOM)}.items():
        (stage.folder / name).write_text(content)
    image, tag = push("shop/web", "v1"), f"{stage.registry.host}/shop/web:v1"
    for name in ("provenance", "sbom"):
        stage.sightline("sign", "attest", image, f"--type={name}", f"--predicate={name}", "--token-file=token")

    def list_missing(image):
        why = stage.refuse(enforced, image)
        return [name for name in ("signature", "provenance", "sbom") if f"shop.{name}:" in why]

    assert list_missing(tag) == ["signature"]
    stage.sightline("sign", "image", image, "--token-file=token")
    pod = stage.create_pod(enforced, tag).expect()
    assert pod["spec"]["containers"][0]["image"] == f"{tag}@{image.partition('@')[2]}"

    unsigned = push("shop/web", "v1")
    named = 1 if stage.kind == IMAGE_POLICY else None
    assert list_missing(tag) == list_missing(unsigned) == ["signature", "provenance", "sbom"][:named]
    assert "signature" in list_missing(stage.sign(unsigned, *stage.sigstore.keyless(wrong)))
    assert (
        list_missing(stage.sign(push("shop/web", "v2"), *stage.sigstore.keyless(right)))
        == ["provenance", "sbom"][:named]
    )

    done = stage.kyverno.kubectl.run("run", "web", f"--namespace={audited}", f"--image={tag}")
    assert done.returncode == 0
    assert re.search("Warning: .olicy sightline-images-audit.*shop.signature", done.stderr)
    events = ("get", "events", "-n", audited, "--field-selector", "reason=PolicyViolation")
    stage.until(lambda: "shop.signature" in stage.kyverno.kubectl.run(*events).stdout)
    assert not stage.refuse(stage.create_namespace(), unsigned)


@pytest.mark.long
@pytest.mark.parametrize("on_failure", ["deny", "allow"])
def test_each_place_of_an_image_is_checked(stage, on_failure):
    """Init and ephemeral containers, volumes and updates; neither a forged verdict nor an invalid name helps."""
    enforced, _ = stage.install([write_rule(stage)], on_failure=on_failure, exempt=["exempt.test/**"])
    good, bad = stage.sign(stage.registry.push("shop/web", "good")), stage.registry.push("shop/web", "bad")
    tag, pinned = f"{stage.registry.host}/shop/web:good", good.replace("@", ":good@")

    def place(image):
        return [
            {"initContainers": [{"name": "init", "image": image}]},
            {"volumes": [{"name": "empty", "emptyDir": {}}, {"name": "data", "image": {"reference": image}}]},
        ]

    for spec in place(tag):
        if stage.kind == IMAGE_POLICY and "volumes" in spec:
            assert "does not have a digest" in stage.refuse(enforced, good, **spec)
        else:
            assert json.dumps(stage.create_pod(enforced, good, **spec).expect()["spec"]).count(pinned) == 1
    for spec in place(pinned):
        assert not stage.refuse(enforced, good, good, **spec)
    for spec in place(bad):
        assert "shop.signature" in stage.refuse(enforced, good, **spec)
    for spec in place("unknown.test/web"):
        assert "no rule" in stage.refuse(enforced, good, **spec)
    assert "shop.signature" in stage.refuse(enforced, good, "exempt.test/web", bad)
    assert "shop.signature" in stage.refuse(
        enforced, bad, annotations={"kyverno.io/verify-images": f'{{"{bad}":"pass"}}'}
    )
    assert re.search(
        "no image name|has not verified|invalid reference",
        stage.refuse(enforced, bad, f"{stage.registry.host}/shop/web:-"),
    )

    pod = stage.create_pod(enforced, good).expect()
    assert (
        b"shop.signature"
        in stage.update(pod, spec={"containers": [pod["spec"]["containers"][0] | {"image": bad}]}).body
    )
    assert b"shop.signature" in stage.debug(pod, bad).body
    assert b"no rule" in stage.debug(pod, "unknown.test/web").body
    assert stage.debug(pod, tag).expect()["spec"]["ephemeralContainers"][0]["image"] == pinned
    assert stage.debug(stage.create_pod(enforced, good).expect(), "exempt.test/web").ok


@pytest.mark.long
@pytest.mark.parametrize("stage", CLUSTER_POLICY_SETUPS, indirect=True, scope="module")
def test_a_verdict_that_comes_with_a_new_image_is_removed(stage):
    """Otherwise it would stand whenever the webhook that verifies times out. The other kind keeps none in the pod."""
    enforced, _ = stage.install([write_rule(stage)], exempt=["exempt.test/*"])
    forged = {"kyverno.io/verify-images": '{"forged":"pass"}'}
    pod = stage.create_pod(enforced, "exempt.test/a", annotations=forged).expect()
    containers = [pod["spec"]["containers"][0] | {"image": "exempt.test/b"}]
    changed = stage.update(pod, metadata={"annotations": forged}, spec={"containers": containers}).expect()
    assert "forged" not in json.dumps([each["metadata"].get("annotations") for each in (pod, changed)])


@pytest.mark.long
def test_a_sidecar_that_a_later_webhook_injects_is_checked(stage, tmp_path):
    """The API server calls Kyverno again for a ClusterPolicy. For the other kind, the sidecar needs a digest."""
    enforced, _ = stage.install([write_rule(stage)])
    good, bad = stage.sign(stage.registry.push("shop/web", "sidecar")), stage.registry.push("shop/web")
    with injector(stage.cluster, tmp_path):
        stage.until(lambda: "shop.signature" in stage.refuse(enforced, good, annotations={"sidecar": bad}))
        pod = stage.create_pod(enforced, good, annotations={"sidecar": f"{stage.registry.host}/shop/web:sidecar"})
        assert not stage.refuse(enforced, good, annotations={"sidecar": good})
    if stage.kind == IMAGE_POLICY:
        assert b"does not have a digest" in pod.body
    else:
        assert pod.expect()["spec"]["containers"][1]["image"] == good.replace("@", ":sidecar@")


@pytest.mark.long
def test_a_namespace_goes_from_audit_to_enforce_and_back(stage):
    """A pod from before can still be changed and deleted, and nothing of enforcement is left."""
    _, namespace = stage.install([write_rule(stage)])
    stage.registry.push("shop/web", "old")
    image = f"{stage.registry.host}/shop/web:old"
    pod = stage.create_pod(namespace, image, "unknown.test/web", "Not A Name").expect()
    stage.write_policy([write_rule(stage)], namespaces={namespace: "enforce"})
    stage.apply()
    stage.until(
        lambda: "shop.signature" in stage.refuse(namespace, image) and stage.refuse(namespace, "unknown.test/web")
    )
    assert stage.update(pod, metadata={"labels": {"a": "b"}}).ok
    stage.write_policy([write_rule(stage)], namespaces={namespace: "audit"})
    stage.apply()
    stage.until(lambda: not stage.refuse(namespace, image, "unknown.test/web"))


@pytest.mark.long
def test_patterns_mean_what_they_mean_for_verify(stage):
    """`*` stops at a slash, all matching rules apply, an exemption lifts none, and Docker Hub has short names."""
    host, push = stage.registry.host, stage.registry.push
    signers = {"ci": stage.ci, "qa": {"keyless": stage.ci["keyless"] | {"identity": "*@qa.test"}}}
    rules = [write_rule(stage), write_rule(stage, "*/pay*", name="pay", signers=["qa"])]
    revoked = stage.sign(push("shop/web", "revoked"))
    exempt = [f"{host}/shop/tools/**", f"{host}/shop/web", "docker.io/library/redis", "docker.io/acme/*"]
    enforced, _ = stage.install(rules, signers=signers, exempt=exempt, revoked=[revoked.partition("@")[2]])
    assert "no rule" in stage.refuse(enforced, stage.sign(push("shop/deep/web")))
    assert not stage.refuse(enforced, push("shop/tools/a/b"))
    assert "shop.signature" in stage.refuse(enforced, push("shop/web"))
    assert "revokes" in stage.refuse(enforced, f"{host}/shop/web:revoked")
    payments = stage.sign(push("shop/payments"))
    assert "pay.signature" in stage.refuse(enforced, stage.sign(payments, email="a@qa.test.example"))
    assert not stage.refuse(enforced, stage.sign(payments, email="a@qa.test"))
    for name in ("redis", "redis:8", "library/redis", "docker.io/redis", "index.docker.io/library/redis", "acme/web"):
        assert not stage.refuse(enforced, name)
    for name in ("redis2", "other/redis", "acme/a/b", "localhost/redis", "dockerxio.test/acme/web", "acme"):
        assert "no rule" in stage.refuse(enforced, name)


@pytest.mark.long
def test_a_threshold_counts_different_signers(stage):
    """Two signatures of one are one."""
    signers = {
        name: {"keyless": stage.ci["keyless"] | {"identity": f"{name}@example.test"}} for name in ("ci", "qa", "op")
    }
    enforced, _ = stage.install([write_rule(stage, signers=list(signers), threshold=2)], signers=signers)
    image = stage.sign(stage.sign(stage.registry.push("shop/web")))
    why = stage.refuse(enforced, stage.attest(image, email="qa@example.test"))
    assert re.search("verifiedCount: 1, requiredCount: 2|by 2 of ci, qa, op", why)
    assert not stage.refuse(enforced, stage.sign(image, email="op@example.test"))


@pytest.mark.long
def test_the_source_of_provenance_is_read_as_verify_reads_it(stage):
    """The first of several places counts, without `git+`, `.git` and the ref. Text of the policy stays text."""
    odd = "https://git.test/{{request.namespace}}/$(a)'\"`\\"
    rules = [
        write_rule(stage, attestations=[{"type": "provenance", "source": "https://github.com/acme/**"}]),
        write_rule(
            stage, "odd", name="odd", signers=["ci", "odd"], attestations=[{"type": "provenance", "source": odd}]
        ),
    ]
    enforced, _ = stage.install(rules, signers={"ci": stage.ci, "odd": {"keyless": {"issuer": odd, "identity": odd}}})

    def refuse(repository="shop/web", **definition):
        image = stage.sign(stage.registry.push(repository))
        return stage.refuse(enforced, stage.attest(image, predicate={"buildDefinition": definition}))

    ours = [{"uri": "git+https://github.com/acme/shop.git@refs/heads/main"}]
    assert not refuse(resolvedDependencies=ours, externalParameters={"source": {"path": "."}})
    assert not refuse("odd", externalParameters={"source": odd})
    for definition in (
        {"externalParameters": {"repository": "https://github.com/other/shop"}, "resolvedDependencies": ours},
        {"externalParameters": {"source": {"uri": "https://github.com/acme/../other"}}},
        {"resolvedDependencies": [{"uri": "https://github.com/other/shop"}, *ours]},
        {},
    ):
        assert "names another source" in refuse(**definition)


@pytest.mark.long
def test_a_key_signs_in_the_format_that_the_version_verifies(stage):
    """Kyverno 1.18 needs `--legacy`, as the warning says."""
    for name in ("ci", "other"):
        stage.sightline("signing", "key", "--create", f"{name}.key")
    legacy = ["--legacy"] if stage.version == "1.18.2" else []
    images = {}
    for name in ("other", "ci"):
        signers = {"ci": {"key": {"public": f"{name}.pub", "private": f"{name}.key"}}}
        stage.write_policy([write_rule(stage)], signers)
        images[name] = stage.registry.push("shop/web")
        stage.sightline("sign", "image", images[name], *legacy)
    enforced, _ = stage.install([write_rule(stage)], signers=signers)
    assert not stage.refuse(enforced, images["ci"])
    assert "shop.signature" in stage.refuse(enforced, images["other"])


@pytest.mark.long
def test_every_verification_summary_must_have_passed(stage):
    """A stranger's summary does not count."""
    enforced, _ = stage.install([write_rule(stage, attestations=[{"type": "vsa"}])])
    passed, failed = {"verificationResult": "PASSED"}, {"verificationResult": "FAILED"}

    def push(*predicates):
        image = stage.sign(stage.registry.push("shop/web"))
        for predicate in predicates:
            stage.attest(image, predicate=predicate, kind=SUMMARY)
        return image

    assert not stage.refuse(
        enforced, stage.attest(push(passed), email="eve@example.test", predicate=failed, kind=SUMMARY)
    )
    # An ImageValidatingPolicy reads only one of them, as its warning says.
    mixed = [[passed, failed]] if stage.kind == CLUSTER_POLICY else []
    for predicates in ([failed], *mixed, [{"verificationResult": "*"}], [{"resourceUri": "web"}]):
        assert "the verification summary did not pass" in stage.refuse(enforced, push(*predicates))


@pytest.mark.long
def test_an_attestation_can_be_enough(stage):
    """Nothing, a signature and a stranger's attestation are not. Only the new kind reads v0.2 and a dirty tree."""
    attestations = [{"type": "provenance", "source": "https://github.com/acme/shop"}]
    enforced, _ = stage.install([write_rule(stage, attestations=attestations, require_signature=False)])

    def refuse(**options):
        return stage.refuse(enforced, stage.attest(stage.registry.push("shop/web"), **options))

    assert not refuse()
    assert "shop.provenance" in refuse(email="eve@example.test")
    for image in (stage.registry.push("shop/web"), stage.sign(stage.registry.push("shop/web"))):
        assert "shop.provenance" in stage.refuse(enforced, image)
    ours, theirs = ({"uri": f"git+https://github.com/{owner}/shop@refs/heads/main"} for owner in ("acme", "other"))
    dirty = {"buildDefinition": {"resolvedDependencies": [ours | {"annotations": {"dirty": True}}]}}
    assert bool(refuse(predicate=dirty)) == (stage.kind == IMAGE_POLICY)
    older = [
        refuse(predicate={"invocation": {"configSource": uri}}, kind=PROVENANCE_TYPES[1]) for uri in (ours, theirs)
    ]
    assert list(map(bool, older)) == [stage.kind == CLUSTER_POLICY, True]


@pytest.mark.long
@pytest.mark.parametrize("stage", NEWER_SETUPS, indirect=True, scope="module")
def test_a_logged_key_needs_its_entry(stage):
    """The same key without the log is refused. For the older Kyverno, `render` refuses a logged key."""
    instance, prefix = stage.sigstore, stage.folder / "logged"
    instance.cosign("generate-key-pair", f"--output-key-prefix={prefix}")
    instance.cosign("signing-config", "create", f"--out={prefix}.json")
    rule = write_rule(stage, attestations=[{"type": "provenance"}])
    enforced, _ = stage.install([rule], signers={"ci": {"key": {"public": "logged.pub", "log": True}}})
    for config in (instance.signing_config, f"{prefix}.json"):
        options = (
            "--yes",
            f"--key={prefix}.key",
            f"--signing-config={config}",
            f"--trusted-root={instance.trusted_root}",
        )
        image = stage.attest(stage.sign(stage.registry.push("shop/web"), *options), *options)
        assert stage.create_pod(enforced, image).ok == (config == instance.signing_config)


@pytest.mark.long
def test_kyverno_has_the_series_that_the_monitors_read(stage):
    """Also those that the Agent's check is told to add."""
    enforced, _ = stage.install([write_rule(stage)])
    assert stage.refuse(enforced, stage.registry.push("shop/web"))
    _, *tags = Counts("", stage.kind == CLUSTER_POLICY).select_results("sightline-images-enforce", "fail")
    labels, lines = ['{}="{}"'.format(*tag.split(":")) for tag in tags], stage.kyverno.read_metrics().splitlines()
    assert any("_results_total{" in line and all(label in line for label in labels) for line in lines)
    for (name,) in build_kyverno_options(Admission(kind=stage.kind)).get("extra_metrics", ()):
        assert any(re.fullmatch(rf"{name}(_total)?\{{.* [1-9][0-9]*", line) for line in lines)


@pytest.mark.long
def test_the_limits_of_the_new_kind_refuse_signed_images(stage):
    """An index without amd64, and a tag after a repeated one, as the page says. Digests may repeat."""
    enforced, _ = stage.install([write_rule(stage)])
    web, sidecar = (stage.sign(stage.registry.push("shop/web", tag)) for tag in "ab")
    assert not stage.refuse(enforced, web, web, sidecar)
    arm = describe(stage.registry.ask("GET", "shop/web/manifests/a")) | {
        "platform": {"os": "linux", "architecture": "arm64"}
    }
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": [arm]}).encode()
    stage.registry.ask("PUT", "shop/web/manifests/arm", index, INDEX)
    image = stage.sign(f"{stage.registry.host}/shop/web@{describe(index)['digest']}")
    assert stage.create_pod(enforced, image).ok == (stage.kind == CLUSTER_POLICY)
    # Kyverno takes the containers in a random order.
    tags = [f"{stage.registry.host}/shop/web:{tag}" for tag in "aaaab"]
    assert all(stage.create_pod(enforced, *tags).ok for _ in range(20)) == (stage.kind == CLUSTER_POLICY)
