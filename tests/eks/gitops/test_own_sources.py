"""What else follows from an application's own repository and revision."""

import datetime as dt
from types import SimpleNamespace

import pytest

from sightline_eks.loader import load
from sightline_eks.operations.status.applications import check_applications
from tests.eks.fleets import component, fleet_of
from tests.eks.gitops.helpers import copy_some

pytestmark = pytest.mark.slow

LEDGER = {"name": "ledger", "path": "deploy", "repository": "ssh://git@git.acme.test:2222/ledger", "revision": "v2.0.0"}


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    return fleet_of(copy_some(tmp_path_factory.mktemp("specs"), nonprod={"applications": [LEDGER]}, prod={}))


def test_only_the_clusters_that_read_a_repository_may_reach_its_port(fleet):
    reaching = [env.name for env in fleet.environments for flow in component(env, "argocd").flows if 2222 in flow.ports]
    assert reaching == ["hub", "nonprod"]


def test_status_wants_the_applications_own_source(fleet):
    def list_problems(**fields):
        source = {"repoURL": LEDGER["repository"], "path": "deploy", "targetRevision": "v2.0.0"} | fields
        application = {"metadata": {"name": "nonprod-ledger"}, "spec": {"sources": [source]}}
        reader = SimpleNamespace(env=fleet.select(["nonprod"])[0], list_objects=lambda _: [application])
        reasons = check_applications(reader, dt.datetime(2026, 12, 1, tzinfo=dt.UTC))
        return [reason.text for reason in reasons if "follows" in reason.text]

    assert list_problems() == []
    assert list_problems(targetRevision="main") == [
        "Application nonprod-ledger follows `main`, and the spec says `v2.0.0`"
    ]
    assert len(list_problems(repoURL="https://git.acme.test/other")) == 1


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ({"repository": "https://me:token@git.acme.test/ledger"}, "EKS033"),
        ({"repository": "ssh://git@git.acme.test:99999/ledger"}, "EKS033"),
        ({"repository": "https://git.platform.internal/ledger"}, "EKS069"),
        ({"repository": "file:///ledger"}, "EKS001"),
        ({"revision": "v1 {{ .component }}"}, "EKS001"),
    ],
)
def test_a_source_that_cannot_work_is_refused(fields, code, tmp_path):
    findings = load(copy_some(tmp_path, nonprod={"applications": [LEDGER | fields]})).findings
    assert [finding.code for finding in findings if finding.is_error] == [code]
