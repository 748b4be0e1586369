"""Measures what each kind of Kyverno's policies verifies. `make update` writes the results into the package."""

import base64
import json
import time
from dataclasses import dataclass, field, replace
from http import HTTPStatus
from importlib.resources import files
from pathlib import Path

import pytest

from sightline_signing.admission.kyverno import build_check, build_policy
from sightline_signing.admission.requirements import Requirement
from sightline_signing.admission.versions import CLUSTER_POLICY, find_support, read_table
from sightline_signing.policy.model import GITHUB_ISSUER, IdentitySigner, KeySigner
from sightline_signing.predicates import PROVENANCE, SIGNATURE
from tests.signing.admission.stage import PROGRAMS, serve
from tests.support.golden import hold
from tests.support.servers.program import CHECKOUT

TABLE = Path(str(files("sightline_signing.admission"))) / "support.json"
PINS, DEBUG = "pins a tag to its digest", "ephemeral container"
LEGACY = ("--new-bundle-format=false", "--use-signing-config=false", "--tlog-upload=false")


@dataclass(frozen=True)
class Case:
    """What is asked of Kyverno, an image that has it, and images that lack it."""

    signer: IdentitySigner | KeySigner
    good: str
    bad: list[str]
    type: str = SIGNATURE
    form: str = "bundle"
    plain: bool = False
    """Whether to use the kind's own check for signatures, which names no predicate type."""
    options: dict = field(default_factory=dict)


def list_cases(stage):
    """Sign the images of all cases."""
    instance, folder = stage.sigstore, stage.folder

    def push():
        return stage.registry.push("cases/web")

    instance.cosign("signing-config", "create", "--out", folder / "none.json")
    for name in ("ours", "theirs"):
        instance.cosign("generate-key-pair", f"--output-key-prefix={folder / name}")

    def by_key(name, config=folder / "none.json"):
        return (
            "--yes",
            f"--key={folder / name}.key",
            f"--signing-config={config}",
            f"--trusted-root={instance.trusted_root}",
        )

    ci, pem = IdentitySigner("ci", instance.issuer.url, "ci@example.test"), (folder / "ours.pub").read_text()
    key, logged = KeySigner("key", pem, ""), KeySigner("key", pem, "", log=True)
    ways = {
        "keyless": (ci, (), [instance.keyless(instance.issuer.token("other@example.test"))]),
        "key": (key, by_key("ours"), [by_key("theirs")]),
        "logged key": (
            logged,
            by_key("ours", instance.signing_config),
            [by_key("theirs", instance.signing_config), by_key("ours")],
        ),
    }
    cases = {}
    for name, (signer, right, wrong) in ways.items():
        signed, attested = stage.sign(push(), *right), stage.attest(push(), *right)
        foreign = [stage.attest(stage.sign(push(), *each), *each) for each in wrong]
        cases[f"{name} signature, bundle"] = Case(signer, signed, [attested, *foreign])
        cases[f"{name} attestation, bundle"] = Case(signer, attested, [signed, *foreign], PROVENANCE)
    ours, theirs = (stage.sign(push(), "--yes", f"--key={folder / name}.key", *LEGACY) for name in ("ours", "theirs"))
    cases["key signature, legacy"] = Case(key, ours, [theirs, push()], form="legacy", plain=True)
    usual = cases["keyless signature, bundle"]
    cases["signature without its predicate type"] = Case(ci, usual.good, usual.bad, plain=True)
    here, elsewhere = (
        stage.sign(push(), *instance.keyless(instance.issuer.token()), f"--annotations=repository={each}")
        for each in "ab"
    )
    cases["repository in a signature"] = Case(ci, here, [elsewhere], options={"annotations": {"repository": "a"}})
    workflow = "acme/ci/.github/workflows/sign.yml@refs/heads/main"
    tokens = (instance.issuer.github_token(each, job_workflow_ref=workflow) for each in ("acme/shop", "other/shop"))
    own, called = (stage.sign(push(), *instance.keyless(token)) for token in tokens)
    signer = IdentitySigner("ci", GITHUB_ISSUER, f"https://github.com/{workflow}")
    cases["caller of a GitHub workflow"] = Case(signer, own, [called], options={"caller": "acme/shop"})
    cases["with match conditions"] = Case(ci, usual.good, usual.bad, options={"conditions": True})
    cases[DEBUG] = usual
    stage.sign(stage.registry.push("cases/tagged"))
    cases[PINS] = Case(ci, f"{stage.registry.host}/cases/tagged:latest", usual.bad)
    return cases


def write_cluster_policy(stage, namespace, case):
    """Return the case as a ClusterPolicy, with the check that the renderer writes."""
    check = build_check(Requirement("", (), None, case.type, (case.signer,)), case.form)
    attestors = check.get("attestations", [check])[0]["attestors"]
    (entry,) = attestors[0]["entries"]
    if case.plain:
        check = {"type": check["type"], "attestors": attestors}
    if "inline" in case.options:
        trust = stage.sigstore
        pki = {
            name: (trust.folder / "pki" / name).read_text() for name in ("fulcio.pem", "rekor.pub", "ct.pub", "tsa.pem")
        }
        entry["keyless"] |= {
            "roots": pki["fulcio.pem"],
            "rekor": {"url": trust.urls["rekor"], "pubkey": pki["rekor.pub"]},
        }
        entry["keyless"]["ctlog"] = {"pubkey": pki["ct.pub"], "tsaCertChain": pki["tsa.pem"]}
    if caller := case.options.get("caller"):
        entry["keyless"]["additionalExtensions"] = {"githubWorkflowRepository": caller}
    entry["annotations"] = case.options.get("annotations", {})
    check |= {"imageReferences": ["*"], "failureAction": "Enforce", "required": False, "verifyDigest": False}
    rule = {"name": "case", "match": {"any": [{"resources": {"kinds": ["Pod"], "namespaces": [namespace]}}]}}
    webhook = {"matchConditions": list_conditions(namespace)} if "conditions" in case.options else {}
    return build_policy(namespace, [rule | {"verifyImages": [check]}], webhookConfiguration=webhook)


def write_image_policy(stage, namespace, case):
    """Return the case as an ImageValidatingPolicy. It has no field for the caller of a workflow."""
    trust, signer = stage.sigstore, case.signer
    cosign = {
        "tuf": {"mirror": stage.tuf.url, "root": {"data": base64.b64encode(stage.tuf.root.read_bytes()).decode()}}
    }
    cosign |= {"ctlog": {"url": trust.urls["rekor"]}, "annotations": case.options.get("annotations", {})}
    if isinstance(signer, KeySigner):
        cosign["key"] = {"data": signer.pem}
        cosign["ctlog"] |= {"insecureIgnoreTlog": not signer.log, "insecureIgnoreSCT": True}
    else:
        cosign["keyless"] = {"identities": [{"issuer": signer.issuer, "subject": signer.identity}]}
        # Rekor v2 states no time, and only this field makes Kyverno use the timestamp instead.
        cosign["ctlog"]["tsaCertChain"] = (trust.folder / "pki" / "tsa.pem").read_text()
    if "inline" in case.options:
        cosign["keyless"]["roots"] = (trust.folder / "pki" / "fulcio.pem").read_text()
        if not stage.version.startswith("1.18."):
            cosign["trustedRoot"] = {"value": trust.trusted_root.read_text()}
    call = "verifyImageSignatures(i, " if case.plain else "verifyAttestationSignatures(i, attestations.wanted, "
    pods = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods", "pods/ephemeralcontainers"]}
    spec = {
        "validationActions": ["Deny"],
        "webhookConfiguration": {"timeoutSeconds": 15},
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [pods | {"operations": ["CREATE", "UPDATE"]}],
        },
        "matchConditions": list_conditions(namespace) if "conditions" in case.options else [],
        "matchImageReferences": [{"glob": "*"}],
        "validationConfigurations": {"mutateDigest": True, "verifyDigest": True, "required": True},
        "attestors": [{"name": "signer", "cosign": cosign}],
        "attestations": [{"name": "wanted", "intoto": {"type": case.type}}],
        "validations": [
            {"expression": f"(images.containers + images.ephemeralContainers).all(i, {call}[attestors.signer]) > 0)"}
        ],
    }
    return {
        "apiVersion": "policies.kyverno.io/v1",
        "kind": "ImageValidatingPolicy",
        "metadata": {"name": namespace},
        "spec": spec,
    }


def list_conditions(namespace):
    """Return match conditions that are true for all pods of the case."""
    return [{"name": "here", "expression": f"request.namespace == '{namespace}'"}]


def measure(stage, namespace, name, case):
    """Return `yes`, or what is wrong."""
    good = stage.create_pod(namespace, case.good)
    if good.ok and name == DEBUG:
        bad = [stage.debug(stage.create_pod(namespace, case.good).expect(), each) for each in case.bad]
        good = stage.debug(good.json, case.good)
    else:
        bad = [stage.create_pod(namespace, each) for each in case.bad]
    print(namespace, name, good.status, [each.status for each in bad], good.ok or good.body)  # noqa: T201 - shown on failure
    if good.status == HTTPStatus.INTERNAL_SERVER_ERROR:
        stage.kyverno.server.ended()
        return "crashes"
    if any(each.ok for each in bad) or (
        good.ok and name == PINS and "@" not in good.json["spec"]["containers"][0]["image"]
    ):
        return "admits"
    return "yes" if good.ok else "refuses"


def measure_kinds(stage, cases):
    """Return the result of each case by kind. Each has a namespace and a policy of its own."""
    measured = {}
    for write in (write_cluster_policy, write_image_policy):
        namespaces = {name: stage.create_namespace() for name in cases}
        policies = [write(stage, namespaces[name], case) for name, case in cases.items()]
        stage.kyverno.apply(policies)
        own = [policy["metadata"]["name"] for policy in policies if policy["kind"] != CLUSTER_POLICY]
        stage.until(lambda own=own: all(each in stage.read_webhooks() for each in ("mutate.kyverno.svc", *own)))
        time.sleep(5)  # Nothing tells when the API server has read the webhooks.
        cells, first = measured.setdefault(policies[0]["kind"], {}), next(iter(cases))
        probe = namespaces[first], cases[first].good
        for name, case in cases.items():
            cells[name] = measure(stage, namespaces[name], name, case)
            if cells[name] == "crashes":
                stage.kyverno.start()
                stage.until(lambda probe=probe: stage.create_pod(*probe).ok)
    return measured


@pytest.fixture(params=PROGRAMS)
def stage(request, tmp_path_factory, sigstore):
    """One cluster for both kinds."""
    with serve(tmp_path_factory.mktemp("support"), request.param, sigstore) as made:
        yield made


@pytest.mark.real_servers
@pytest.mark.long
@pytest.mark.timeout(900)
def test_the_table_is_what_kyverno_does(stage, tmp_path):
    """Each cell has an image that must be admitted, and images that must be refused."""
    cases = list_cases(stage)
    measured = measure_kinds(stage, cases)
    with serve(tmp_path, stage.kyverno.server.name, stage.sigstore, trusting=False) as other:
        inline = {"trusted root in the policy, without TUF": replace(cases[DEBUG], options={"inline": True})}
        measured = {kind: measured[kind] | cells for kind, cells in measure_kinds(other, inline).items()}
    table = json.loads(TABLE.read_text()) | {stage.version: measured}
    hold(TABLE, json.dumps(dict(sorted(table.items())), indent=2) + "\n")


def test_the_usable_kinds_are_those_that_pin_digests_and_see_each_container():
    """They verify the same evidence, so a policy for one is also valid for both."""
    for version, kinds in read_table().items():
        usable = {kind: cells for kind, cells in kinds.items() if cells[PINS] == cells[DEBUG] == "yes"}
        assert find_support(version) == (version, tuple(usable))
        evidence = [case for case in usable[CLUSTER_POLICY] if case.endswith(("bundle", "legacy"))]
        assert len({tuple(cells[case] for case in evidence) for cells in usable.values()}) == 1


def test_the_page_shows_the_table():
    """It has a column for each version and kind."""
    columns = [cells for kinds in read_table().values() for cells in kinds.values()]
    rows = [f"| {case} | {' | '.join(cells[case] for cells in columns)} |" for case in columns[0]]
    assert "\n".join(rows) in (CHECKOUT / "docs/signing/admission.md").read_text()
