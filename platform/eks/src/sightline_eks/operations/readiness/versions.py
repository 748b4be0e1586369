"""Checks an upgrade against the specs and the table of versions."""

import re
from collections.abc import Iterator

from sightline_core.quantities import count_of
from sightline_eks.component_registry import components_of
from sightline_eks.components.kyverno.values import IMAGES as KYVERNO_IMAGES
from sightline_eks.model import amis
from sightline_eks.model.subnets import RESERVED_ADDRESSES
from sightline_eks.model.versions import MAX_SKEW, Chart, Versions, read_builtin_versions
from sightline_eks.operations.readiness.model import Reason, VersionChange, number_of

SUPPORT = "support"
MIN_SUPPORT_DAYS = 60
"""The time that an upgrade of all environments needs."""
MAX_AMI_AGE_DAYS = 90
_ADDRESSES_FOR_UPGRADE, _INTERFACES = 5, 4
_STARTER = "starter/kyverno-versions.yaml"
_CHART_IMAGES = {
    "argo-cd": ("argocd",),
    "cert-manager": ("cert-manager-controller", "cert-manager-webhook", "cert-manager-cainjector"),
    "kyverno": KYVERNO_IMAGES,
    "vault-injector": ("vault-k8s",),
}
"""The images that are released with a chart, unless that is one image with the chart's name."""


def check_support(step: VersionChange) -> Iterator[Reason]:
    """Fail if standard support ends soon. An upgrade is the remedy for that, so it only gets a warning."""
    known = step.env.fleet.versions.kubernetes
    minor = known.get(step.target)
    if minor is None:
        fix = "if EKS offers it, add it to versions.yaml with the dates of `aws eks describe-cluster-versions`"
        yield Reason("version", "fail", f"{step.target} is not in the table of versions", fix, step.place)
        return
    days = (minor.standard_support - step.today).days
    text = f"{step.target} has {count_of(days, 'day')} of standard support left, until {minor.standard_support}"
    if days < 0:
        text = f"standard support of {step.target} ended on {minor.standard_support}"
    if step.today > minor.extended_support:
        text = f"extended support of {step.target} ended on {minor.extended_support}"
    following = f"1.{number_of(step.target) + 1}"
    fix = f"upgrade: sightline eks readiness --to {following}"
    if following not in known:
        fix = f"add {following} to versions.yaml, and upgrade"
    if days >= MIN_SUPPORT_DAYS:
        yield Reason(SUPPORT, "ok", text)
    elif step.upgrades:
        yield Reason(SUPPORT, "warning", text, f"go on to {following} afterwards")
    else:
        yield Reason(SUPPORT, "fail", text, fix, step.place)


def check_distance(step: VersionChange) -> Iterator[Reason]:
    """Allow one minor version at a time."""
    distance = number_of(step.target) - number_of(step.current)
    if distance > 1:
        text = f"{step.current} to {step.target} skips a minor version"
        yield Reason("step", "fail", text, f"upgrade to 1.{number_of(step.current) + 1} first", step.place)
    elif distance < 0:
        fix = "EKS can only roll back the last upgrade, within 7 days: see docs/runbooks/eks/upgrade.md"
        yield Reason("step", "fail", f"{step.target} is older than {step.current}", fix, step.place)
    elif distance:
        yield Reason("step", "ok", f"{step.current} to {step.target} is one minor version")


def check_order(step: VersionChange) -> Iterator[Reason]:
    """Require that a non-production environment has the version before production gets it."""
    if not step.env.spec.production:
        return
    trials = {env.name: env.spec.cluster.version for env in step.env.fleet.environments if not env.spec.production}
    if ahead := [name for name, version in trials.items() if number_of(version) >= number_of(step.target)]:
        yield Reason("order", "ok", f"{step.target} or later is in the spec of {', '.join(ahead)}")
    elif trials:
        text = f"no non-production environment has {step.target}"
        yield Reason("order", "fail", text, f"upgrade {' or '.join(trials)} first", step.place)
    else:
        yield Reason("order", "warning", "there is no non-production environment to try a version in")


def check_nodes(step: VersionChange) -> Iterator[Reason]:
    """EKS upgrades a control plane only if all managed node groups have its version."""
    spec, pinned = step.env.spec, False
    for index, group in enumerate(spec.node_groups):
        behind = number_of(step.target) - number_of(group.version or step.target)
        if behind == 0 or (step.upgrades and group.version == step.current):
            continue
        pinned, place = True, step.env.document.span_of(("node_groups", index, "version"))
        text = f"the node group `{group.name}` has {group.version}, and the control plane {step.current}"
        blocks = step.upgrades or not 0 < behind <= MAX_SKEW
        fix = "remove its `version` and deploy, before the next upgrade"
        yield Reason("nodes", "fail" if blocks else "warning", text, fix, place)
    if not pinned:
        yield Reason("nodes", "ok", "all managed node groups have the version of the control plane")


def check_addons(step: VersionChange) -> Iterator[Reason]:
    """Look for a version of each installed EKS add-on for the target."""
    addons = step.env.spec.addons.list_eks_versions(step.env.fleet.versions)
    missing = [name for name, versions in addons.items() if step.target not in versions]
    if known := [name for name in addons if name not in missing]:
        yield Reason("add-ons", "ok", f"a version for {step.target} is pinned: {', '.join(known)}")
    if missing:
        fix = f"pin them in versions.yaml: aws eks describe-addon-versions --kubernetes-version {step.target}"
        yield Reason("add-ons", "unknown", f"no version for {step.target} is pinned: {', '.join(missing)}", fix)


def check_amis(step: VersionChange) -> Iterator[Reason]:
    """Judge the AMIs. Karpenter looks its own up by the minor of the control plane, before and after the upgrade."""
    spec, table = step.env.spec, step.env.fleet.versions
    alias = amis.find_alias(spec, table)
    judgments = [amis.judge_alias(alias, step.target, table)]
    if step.upgrades:
        judgments.append(amis.judge_alias(alias, step.current, table))
    for minor in sorted({step.target, *(group.version or step.target for group in spec.node_groups)}):
        if pin := table.amis.get(amis.name_group_pin(minor)):
            judgments.append(amis.judge_release(pin.version, minor, table))
        else:
            text = f"no release is pinned for node groups of {minor}, so EKS takes its newest"
            yield Reason("images", "unknown", text, f"add `amis.{amis.name_group_pin(minor)}` to versions.yaml")
    helps = {"ok": "", "unknown": "run `sightline eks preflight` with this version in the spec", "fail": amis.FIX}
    for status, text in judgments:
        yield Reason("images", status, text, helps[status], step.place if status == "fail" else None)
    if step.upgrades and spec.is_pinned:
        text = f"Karpenter has the AMI of the revision {spec.revision}, which was not read"
        yield Reason("images", "unknown", text, f"promote {alias} before you deploy the stack")


def check_ami_ages(step: VersionChange) -> Iterator[Reason]:
    """Warn of each old AMI that nodes get, since they are patched in no other way."""
    spec, table = step.env.spec, step.env.fleet.versions
    field = "`karpenter.ami` in the spec" if spec.karpenter.ami else f"`amis.{amis.FAMILY}` in versions.yaml"
    pins = [("Karpenter's AMI", amis.find_alias(spec, table), field)]
    keys = sorted({amis.name_group_pin(group.version or step.target) for group in spec.node_groups} & {*table.amis})
    pins += (("the node groups' release", table.amis[key].version, f"`amis.{key}` in versions.yaml") for key in keys)
    for subject, pin, place in pins:
        if (day := amis.find_date(pin)) and (age := (step.today - day).days) > MAX_AMI_AGE_DAYS:
            fix = f"set {place} to a newer release: see docs/runbooks/eks/node-rotation.md"
            yield Reason("images", "warning", f"{subject} {pin} is {age} days old, and lacks the patches since", fix)


def check_charts(step: VersionChange) -> Iterator[Reason]:
    """Compare the target with the minor versions that the makers of each chart support."""
    releases, builtin = (part.release for part in components_of(step.env)), read_builtin_versions()
    starter = read_builtin_versions(_STARTER)
    supported: list[str] = []
    silent: list[str] = []
    for name in sorted({release.chart for release in releases if release and not release.local}):
        chart = step.env.spec.addons.list_charts(step.env.fleet.versions)[name]
        stated = [number_of(minor) for minor in chart.kubernetes if re.fullmatch(r"1\.[0-9]+", minor)]
        left_behind = _list_images_left_behind(name, chart, step.env.fleet.versions)
        if left_behind:
            text = f"the chart {name} was changed to {chart.version}, but still runs {', '.join(left_behind)}"
            fix = "pin this chart's own tags under `images` in versions.yaml: see docs/runbooks/eks/addon-update.md"
            yield Reason("charts", "unknown", text, fix)
        if not stated:
            silent.append(name)
        elif min(stated) <= number_of(step.target) <= max(stated):
            if not left_behind:
                supported.append(name)
        else:
            text = f"{name} {chart.version} supports {' to '.join(chart.kubernetes)}, not {step.target}"
            place = "versions.yaml" if name in builtin.charts else "the spec"
            fix = f"choose another version of it in {place}: see docs/runbooks/eks/addon-update.md"
            # What this release deploys by itself is untested by the makers, but no reason to stop.
            ours = builtin.charts.get(name), starter.charts.get(name)
            shipped = step.target in builtin.kubernetes and chart in ours
            yield Reason("charts", "warning" if shipped else "fail", text, fix, step.place)
    if supported:
        yield Reason("charts", "ok", f"{step.target} is supported by {', '.join(supported)}")
    if silent:
        text = f"no supported versions are stated for {', '.join(silent)}"
        yield Reason("charts", "unknown", text, "read their release notes")


def _list_images_left_behind(name: str, chart: Chart, table: Versions) -> list[str]:
    """Return the pinned images of a changed chart whose tags this release ships with another version of it."""
    builtin = read_builtin_versions()
    # An own add-on can have the name of a chart in the table, but none of its images.
    if name not in builtin.charts or chart != table.charts[name] or _is_same_version(chart, builtin.charts[name]):
        return []
    shipped = (builtin, builtin.updated(read_builtin_versions(_STARTER)))
    others = [other for other in shipped if not _is_same_version(chart, other.charts[name])]
    left_behind = []
    for key in _CHART_IMAGES.get(name, (name,)):
        image = table.images[key]
        if any(image.tag == other.images[key].tag for other in others):
            left_behind.append(f"{image.repository}:{image.tag}")
    return left_behind


def _is_same_version(chart: Chart, other: Chart) -> bool:
    return chart.version.removeprefix("v") == other.version.removeprefix("v")


def count_addresses(step: VersionChange) -> Iterator[Reason]:
    """Count the addresses that the plan leaves for an upgrade. EKS has up to four interfaces in these subnets."""
    if step.env.spec.network.vpc_id:
        text = f"an upgrade needs {_ADDRESSES_FOR_UPGRADE} free addresses in the control plane's existing subnets"
        yield Reason("addresses", "unknown", text, "run `sightline eks preflight`")
        return
    free = min(subnet.num_addresses for subnet in step.env.addresses.control_plane) - RESERVED_ADDRESSES - _INTERFACES
    text = f"by plan, each control-plane subnet has {free} free addresses; an upgrade needs {_ADDRESSES_FOR_UPGRADE}"
    yield Reason("addresses", "ok" if free >= _ADDRESSES_FOR_UPGRADE else "fail", text)
