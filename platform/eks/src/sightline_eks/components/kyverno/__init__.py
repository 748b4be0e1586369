"""Kyverno, and the policies with which it admits only signed images.

They are two Applications, so that the policies wait for Kyverno's CRDs by retries. Kubernetes' own policies among them
need no CRD, and so hold enforced namespaces closed until then.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.kyverno.permissions import allow_reading
from sightline_eks.components.kyverno.values import ADMISSION, IMAGES, NAME, REPORTS, WEBHOOK_PORT, build_values
from sightline_eks.model.component import Component, Flow, Namespace, PodRole, Release, Webhook
from sightline_eks.model.peers import HTTPS, Peers
from sightline_signing.admission.policies import render_policies

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.fleet import Environment

POLICIES = "image-policies"


def build(env: Environment) -> Iterator[Component]:
    """Yield the two components, if the spec has `signing`."""
    policy = env.admission
    if policy is None:
        return
    reading = allow_reading(env, policy)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, build_values(env, policy)),
        images=tuple(map(env.fleet.image, IMAGES)),
        flows=tuple(_list_flows(env)),
        webhooks=(Webhook(NAME, ADMISSION, WEBHOOK_PORT),),
        pod_roles=tuple(PodRole(each.name, NAME, each.name, reading) for each in (ADMISSION, REPORTS) if reading),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )
    yield Component(POLICIES, manifests={"policies.yaml": render_policies(policy).objects})


def _list_flows(env: Environment) -> Iterator[Flow]:
    peers = Peers(env)
    for pods in (ADMISSION, REPORTS):
        yield _addon.reach_api_server(env, pods, "Kyverno reads its policies, and writes webhooks and reports.")
        yield Flow(pods, peers.endpoints, (HTTPS,), "Kyverno reads images and signatures in ECR.")
        yield Flow(pods, peers.internet, (HTTPS,), "Kyverno reaches other registries, ECR's S3 and Sigstore's TUF.")
