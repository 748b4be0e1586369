"""All checks of a cluster, in the order in which their failures cause each other."""

import datetime as dt
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from sightline_core.typed_values import pick_text
from sightline_eks.bootstrap.preconditions import MARK, WrongClusterError, verify_context
from sightline_eks.model.fleet import Environment
from sightline_eks.operations.live_checks import Check, Report, fail, run_checks, warn
from sightline_eks.operations.readiness.model import Reason
from sightline_eks.operations.status import injection, nodes, workloads
from sightline_eks.operations.status.applications import check_applications
from sightline_eks.operations.status.cluster_reader import ClusterReader

RUNBOOK = "docs/runbooks/eks/status-failed.md"
_LIMITS = "whether Vault accepts a new login now, whether data arrives in Datadog, and the applications' traffic"


def check_cluster(reader: ClusterReader, folder: Path, now: dt.datetime) -> Report:
    """Return the report of a cluster. `folder` has the specs and the outputs of their stacks."""
    subject = f"the cluster of the context `{reader.cluster.context}`"
    identity: Check[ClusterReader] = Check("identity", subject, partial(_check_identity, folder=folder))
    return Report(run_checks(reader, identity, _list_checks(reader.env, now)), RUNBOOK, _LIMITS)


def _list_checks(env: Environment, now: dt.datetime) -> Iterator[Check[ClusterReader]]:
    yield Check("identity", "the mark of the bootstrap", _check_mark)
    yield Check("nodes", "the nodes and the sizes of their groups", nodes.check_nodes)
    yield Check("add-ons", "the add-ons of EKS", workloads.check_eks_addons)
    yield Check("agent", "Argo CD's principal" if env.spec.is_hub else "Argo CD's agent", workloads.check_agent)
    yield Check("applications", "their sync, health and revision", partial(check_applications, now=now))
    yield Check("add-ons", "the workloads of the charts", workloads.check_charts)
    yield Check("nodes", "Karpenter's NodePool and EC2NodeClass", nodes.check_karpenter)
    if not env.spec.is_hub:
        yield Check("secrets", "the injector's webhook and namespaces", injection.check_injector)
        yield Check("secrets", "the pods that ask for a Vault agent", injection.check_injected_pods)
    yield Check("datadog", "the Cluster Agent, its runners, each node's agent and the injected pods", _check_datadog)
    yield Check("pods", "the pods in the spec's namespaces", workloads.check_pods)


def _check_datadog(reader: ClusterReader) -> Iterator[Reason]:
    yield from workloads.check_datadog(reader)
    yield from injection.check_telemetry(reader)


def _check_identity(reader: ClusterReader, folder: Path) -> Iterator[Reason]:
    try:
        verify_context(reader.env, reader.cluster, folder)
    except WrongClusterError as error:
        yield fail(f"{error.message}: {error.why}" if error.why else error.message)
        return
    version, wanted = pick_text(reader.get("/version"), "gitVersion"), reader.env.spec.cluster.version
    if not version.startswith(f"v{wanted}."):
        yield warn(f"the control plane runs {version}, and the spec says {wanted}")


def _check_mark(reader: ClusterReader) -> Iterator[Reason]:
    mark = reader.get(f"/api/v1/namespaces/{MARK['namespace']}/configmaps/{MARK['name']}")
    if not mark:
        yield fail("the cluster is not bootstrapped")
    elif (stack := pick_text(mark, "data", "stack")) != reader.env.prefix:
        yield fail(f"the cluster was bootstrapped as `{stack}`, not as `{reader.env.prefix}`")
