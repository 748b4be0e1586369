"""Fleets, templates and rendered files with only the parts that the rules of effects read."""

import json
from dataclasses import replace
from functools import cache
from types import SimpleNamespace

from sightline_eks.operations.changes.effects.comparison import Comparison
from tests.eks.fleets import ENVIRONMENTS, sample

NODES = "kubernetes/karpenter/manifests/nodes.yaml"


@cache
def build_fleet(*, minor="1.36", deployed=ENVIRONMENTS, elsewhere=False):
    """Return the sample's hub, nonprod and prod, of which only prod is pinned; with a hub elsewhere, the last two."""
    members = tuple(
        replace(
            member,
            spec=replace(member.spec, cluster=replace(member.spec.cluster, version=minor)),
            outputs={"VpcId": f"vpc-{member.spec.name}"} if member.spec.name in deployed else {},
        )
        for member in sample().members
    )
    if elsewhere:
        return replace(sample(), members=members[1:], external=SimpleNamespace())
    return replace(sample(), members=members)


def build_env(name, **options):
    return build_fleet(**options).select([name])[0]


def resource(kind, **properties):
    return {"Type": f"AWS::{kind}", "Properties": properties}


def template(**resources):
    return {"Resources": resources}


def manifest(kind, name="cart", **fields):
    return {"kind": kind, "metadata": {"name": name}, **fields}


def workload(image, kind="Deployment", **spec):
    return manifest(kind, spec={"template": {"spec": {"containers": [{"image": image}]}}, **spec})


def build_files(name, contents=None, **summary):
    """Return an environment's rendered files. A list in `contents` holds the documents of a file."""
    summary = {"stack": f"acme-{name}", "account": "1", "region": "eu-central-1", "revision": "main"} | summary
    return {
        f"{name}/{path}": "\n---\n".join(map(json.dumps, content if isinstance(content, list) else [content]))
        for path, content in {"environment.json": summary, **(contents or {})}.items()
    }


def compare(before, after, revisions=None):
    return Comparison(before, after, (revisions or {}).get)


def assert_effects(effects, starts):
    """There is one effect for each text, which is the start of its `IMPACT: TEXT`."""
    __tracebackhide__ = True
    texts = [f"{effect.impact}: {effect.text}" for effect in effects]
    assert [text[: len(start)] for text, start in zip(texts, starts, strict=False)] + texts[len(starts) :] == starts
