"""Mistakes in the section `access` are reported at their places."""

from pathlib import Path

import pytest

from sightline_eks.model.reader import read_fleet
from sightline_eks.validation.access import validate
from tests.eks.access.specs import DEBUGGER, WAIVER, grant, read_nonprod, role
from tests.eks.fleets import copy_specs


def persona(resource, verb="get", scope="cluster"):
    return {"personas": {"own": {"why": "A test.", scope: [{"resources": [resource], "verbs": [verb]}]}}}


def including(**includes):
    return {"personas": {name: {"why": "A test.", "includes": [other]} for name, other in includes.items()}}


def waiving(**fields):
    return {"personas": {"debugger": DEBUGGER}, "waivers": [WAIVER, WAIVER | {"name": "second"} | fields]}


def report(env):
    """Return the code, the marked text and the help of each finding."""
    found = list(validate(env.fleet))
    lines = Path(env.document.span.file).read_text().splitlines()
    return [(x.code, lines[x.span.line - 1][x.span.column - 1 :].strip("'"), x.help) for x in found]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("grants", "fields", "marked", "fix"),
    [
        ([grant("develper")], {}, "develper", "did you mean `developer`?"),
        ([grant("ci", namespaces=["kube-sytem"])], {}, "kube-sytem", "did you mean `kube-system`?"),
        ([grant("ci") | {"role": "arn:aws:iam::999999999999:role/ci"}], {}, "arn:aws:iam::9", "of this account"),
        ([grant("ci", "aws-service-role/eks.amazonaws.com/Linked")], {}, role("aws-service"), "people assume"),
        ([grant("ci", "team/Break-Glass")], {}, role("team/"), "aws iam get-role"),
        ([grant("sre", "break-glass")], {}, role("break-glass"), "a role of its own"),
        ([grant("break-glass", "other", namespaces=["kube-system"])], {}, "- kube-system", "remove `namespaces`"),
        ([grant("sre", namespaces=["kube-system"])], {}, "- kube-system", "remove `namespaces`"),
        ([], persona("pods", "lst"), "lst", "did you mean `list`?"),
        ([], persona("pods", "*"), "*", "use one of"),
        ([], persona("*.apps"), "*.apps", "list the resources"),
        ([], persona("deployments"), "deployments", "did you mean `deployments.apps`?"),
        ([], persona("pods/logs"), "pods/logs", "did you mean `pods/log`?"),
        ([], persona("ingress.networking.k8s.io"), "ingress.", "did you mean `ingresses.networking.k8s.io`?"),
        ([], persona("Widgets.example.com"), "Widgets", "PLURAL.GROUP"),
        ([], persona("nodes", scope="namespaced"), "nodes", "move it to `cluster`"),
        ([], including(own="viwer"), "viwer", "did you mean `viewer`?"),
        ([], including(own="break-glass"), "break-glass", "a role of its own"),
        ([grant("own")], including(own="own"), "own", "cycle"),
        ([], including(sre="viewer"), "why", "includes: [sre]"),
        ([], including(**{"a:b": "viewer"}), "why", "lower-case"),
        ([grant("debugger")], waiving(escalations=["exce"]), "exce", "did you mean `exec`?"),
        ([grant("debugger")], waiving(persona="debuger"), "debuger", "did you mean `debugger`?"),
    ],
)
def test_a_mistake_is_one_finding(tmp_path, grants, fields, marked, fix):
    """It marks the wrong word and says what to do."""
    ((code, text, said),) = report(read_nonprod(tmp_path, *grants, **fields))
    assert (code, text[: len(marked)]) == ("EKS020", marked)
    assert fix in said


def test_each_step_of_a_cycle_is_marked(tmp_path):
    """A persona that only leads into the cycle is not."""
    env = read_nonprod(tmp_path, grant("a"), **including(a="b", b="c", c="b"))
    assert [text for _, text, _ in report(env)] == ["c", "b"]


def test_break_glass_is_required(tmp_path):
    """Without it nobody could enter the new cluster."""
    access = {"key_administrators": [role("deploy")], "grants": [grant("sre")]}
    fleet = read_fleet(copy_specs(tmp_path, nonprod={"access": access})).fleet
    assert [each.message for each in validate(fleet)] == ["no role has the persona `break-glass`"]


def test_a_waiver_covers_only_its_persona(tmp_path):
    """One that includes a waived persona needs a waiver of its own."""
    personas = {"debugger": DEBUGGER, "on-call": {"why": "A test.", "includes": ["debugger"]}}
    env = read_nonprod(tmp_path, grant("debugger"), grant("on-call"), personas=personas, waivers=[WAIVER])
    assert [each[:2] for each in report(env)] == [("EKS021", "on-call")]


@pytest.mark.parametrize(("verb", "expected"), [("get", []), ("create", ["EKS021"])])
def test_an_unknown_custom_resource_may_be_read(tmp_path, verb, expected):
    """Writing it needs a waiver, as its controller is unknown."""
    env = read_nonprod(tmp_path, grant("own"), **persona("rollouts.argoproj.io", verb))
    assert [code for code, *_ in report(env)] == expected


@pytest.mark.parametrize("fields", [{"escalations": ["secrets"]}, {"persona": "sre"}, {"persona": "break-glass"}])
def test_an_unused_waiver_is_a_warning(tmp_path, fields):
    """Its persona lacks the escalation, is not granted, or needs no waiver."""
    (found,) = validate(read_nonprod(tmp_path, grant("debugger"), **waiving(**fields)).fleet)
    assert (found.code, found.is_error) == ("EKS022", False)
