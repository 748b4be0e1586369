"""Real servers as fixtures, for every suite: a test that asks for one imports nothing, and skips where there is none.

Mark such a test `real_servers`: the quick suite does not run it. Each server of these fixtures
lives for the session; a test that breaks one starts its own by `tests.support.servers`. Logs are in pytest's
temporary folder (the last three runs are kept), and a failure shows the end of each.
"""

import sys
from collections.abc import Generator, Iterator
from typing import TYPE_CHECKING

import pytest

from tests.support.servers.program import missing

if TYPE_CHECKING:
    from tests.support.servers.commands import Command
    from tests.support.servers.kms_faults import FaultyKms
    from tests.support.servers.kube_apiserver import KubeApiServer
    from tests.support.servers.moto import Moto
    from tests.support.servers.registry import Registry
    from tests.support.servers.sigstore import Sigstore
    from tests.support.servers.vault_cluster import VaultCluster


def require(*programs: str) -> None:
    """Skip the test, saying why, where a program is not to be had (`moto` is a package, the others are binaries)."""
    reasons = [
        f"no {name}: install the development dependencies" for name in programs if name == "moto" and not _moto()
    ]
    reasons += filter(None, [missing(*(name for name in programs if name != "moto"))])
    if reasons:
        pytest.skip("; ".join(reasons))


def _moto() -> bool:
    from tests.support.servers import moto

    return moto.installed()


@pytest.fixture(scope="session")
def kube_apiserver(tmp_path_factory: pytest.TempPathFactory) -> Iterator[KubeApiServer]:
    """A real API server without controllers. Work in a namespace of the test's own."""
    require("etcd", "kube-apiserver")
    from tests.support.servers import kube_apiserver as servers

    with servers.kube_apiserver(tmp_path_factory.mktemp("kube")) as made:
        yield made


@pytest.fixture(scope="session")
def moto(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Moto]:
    """AWS's stand-in. Work with keys and buckets of the test's own."""
    require("moto")
    from tests.support.servers import moto as servers

    with servers.moto(tmp_path_factory.mktemp("moto")) as made:
        yield made


@pytest.fixture
def faulty_kms(moto: Moto) -> Iterator[FaultyKms]:
    """A KMS that a test may break, before the session's moto."""
    from tests.support.servers import kms_faults

    with kms_faults.faulty_kms(moto.url) as made:
        yield made


@pytest.fixture(scope="session")
def vault_cluster(tmp_path_factory: pytest.TempPathFactory, moto: Moto) -> Iterator[VaultCluster]:
    """Three Vault servers over TLS, sealed by the session's moto. Work in mounts and policies of the test's own."""
    require("vault")
    from sightline_vault.testing import KmsSeal
    from tests.support.servers import vault_cluster as servers

    seal = KmsSeal(moto.url, moto.create_key())
    with servers.vault_cluster(tmp_path_factory.mktemp("vault"), seal) as made:
        yield made


@pytest.fixture(scope="session")
def helm(tmp_path_factory: pytest.TempPathFactory) -> Command:
    """Helm 4, knowing no cluster."""
    require("helm")
    from tests.support.servers import commands

    return commands.helm(tmp_path_factory.mktemp("helm"))


@pytest.fixture(scope="session")
def registry(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Registry]:
    """An OCI registry. Work in repositories of the test's own."""
    require("crane")
    from tests.support.servers import registry as servers

    with servers.registry(tmp_path_factory.mktemp("registry")) as made:
        yield made


@pytest.fixture(scope="session")
def issuing_cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[KubeApiServer]:
    """A real API server whose service accounts `sigstore` certifies; its `url` is their issuer."""
    require("etcd", "kube-apiserver")
    from tests.support.servers import sigstore as servers

    with servers.issuing_cluster(tmp_path_factory.mktemp("issuing-cluster")) as made:
        yield made


@pytest.fixture(scope="session")
def sigstore(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Iterator[Sigstore]:
    """A private Sigstore. It knows `issuing_cluster` if any test of the run asks for that."""
    pytest.importorskip("jwt", reason="no PyJWT: install the extra `signing`")
    from tests.support.servers import sigstore as servers

    require(*servers.PROGRAMS)
    asked = any("issuing_cluster" in getattr(item, "fixturenames", ()) for item in request.session.items)
    clusters = [request.getfixturevalue("issuing_cluster")] if asked and not missing("etcd", "kube-apiserver") else []
    with servers.sigstore(tmp_path_factory.mktemp("sigstore"), clusters=clusters) as made:
        yield made


@pytest.fixture(
    scope="session",
    params=[
        pytest.param(2, id="prometheus2", marks=pytest.mark.real_servers),
        pytest.param(3, id="prometheus3", marks=[pytest.mark.real_servers, pytest.mark.built_server]),
    ],
)
def prometheus_major(request: pytest.FixtureRequest) -> int:
    """The major version to give to `Prometheus`. It marks the test: 2 runs in CI, and 3 in `make test-all`."""
    from tests.support.servers.prometheus import PROGRAMS

    require(*PROGRAMS[request.param])
    return int(request.param)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item,
    call: pytest.CallInfo[None],  # noqa: ARG001 - a hook is called by name
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Show the end of the log of every open server below a failure."""
    report = yield
    if report.failed and item.get_closest_marker("real_servers"):
        process = sys.modules.get("tests.support.servers.process")
        for server in process.open_servers() if process else []:
            report.sections.append((f"log of {server.name}, {server.log}", server.tail()))
    return report
