"""The examples on the pages of the codes of refusals are right."""

from datetime import timedelta
from pathlib import Path

import pytest
import yaml

from sightline_core.render import render
from tests.signing.verification.authorities import NOW
from tests.signing.verification.world import CI, DIGEST, REPOSITORY, World, make_statement
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("SIG") if "SIG100" <= name < "SIG140"]


@pytest.fixture
def verify(tmp_path, monkeypatch):
    """A function that returns the findings for an example: parts of a policy, and the evidence of an image."""
    monkeypatch.chdir(tmp_path)
    world = World(Path())

    def sign(by=CI, type="signature", *, hours_ago=1, fault="", predicate=None, **told):  # noqa: A002 - as in the examples
        if fault == "legacy":
            return world.sign_legacy(by)
        name, digest = told.pop("repository", REPOSITORY), told.pop("digest", DIGEST)
        at = NOW - timedelta(hours=hours_ago)
        options = {"expired": {"issued": at - timedelta(hours=1)}, "not logged": {"log": 0}}.get(fault, {})
        options |= {"stamp": told.pop("timestamp", None), **told}
        bundle = world.sign(by, make_statement(type, name=name, digest=digest, predicate=predicate), at=at, **options)
        if fault == "changed":
            bundle["dsseEnvelope"]["payload"] = world.sign(by, make_statement(name=""))["dsseEnvelope"]["payload"]
        return b'{"mediaType' if fault == "truncated" else bundle

    def find(text):
        told = yaml.safe_load(text)
        rule, revoked = told.get("rule", {}), {"revoked": told.get("revoked", [])}
        policy = world.make_policy(more=told.get("signers"), policy=revoked, **rule)
        return world.verify_image(policy, *(sign(**each) for each in told["evidence"])).findings

    return find


@pytest.mark.parametrize("name", NAMES)
def test_the_examples_give_what_the_page_says(name, verify):
    """The bad one has one finding, and the good one none."""
    code, findings = name.partition(".")[0], verify((EXAMPLES / name).read_text())
    assert [each.code for each in findings] == [code]
    hold_answer(code, render(findings, {}))
    ((_, _, text),) = good(code)
    assert verify(text) == ()
