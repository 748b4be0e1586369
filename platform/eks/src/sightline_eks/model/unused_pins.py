"""Finds the entries of a user's tables of versions that nothing reads."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Spec
from sightline_core.suggestions import did_you_mean
from sightline_eks.model.amis import FAMILY, name_group_pin
from sightline_eks.model.versions import Versions, order_minor, read_builtin_versions

if TYPE_CHECKING:
    from sightline_eks.model.spec import EnvironmentSpec
    from sightline_eks.model.validation import Problem

UNUSED = Code(
    "EKS009",
    "pin that nothing uses",
    "An entry of your table of versions has no effect, so the patch that it should bring is lost. Its name is unknown, "
    "no environment installs the add-on, all clusters have left that minor version, or another pin replaces it.",
    fix="Correct the name, or remove the entry. Pins for a newer minor of `kubernetes` are not reported.",
)
_SECTIONS = ("kubernetes", "addons", "amis", "charts", "images")
_OPTIONAL_IMAGES = ("argocd-principal",)


def find_unused_pins(
    files: Sequence[Spec[Versions]], table: Versions, specs: Sequence[EnvironmentSpec]
) -> Iterator[Diagnostic]:
    """Yield a warning for each such entry. `files` are in the order in which they were merged into `table`."""
    for index, file in enumerate(files):
        for path, message, fix in _check_file(file.value, files[index + 1 :], table, specs):
            yield Diagnostic.warning(UNUSED, message, file.document.key_span(path), fix)


def _check_file(
    own: Versions, later: Sequence[Spec[Versions]], table: Versions, specs: Sequence[EnvironmentSpec]
) -> Iterator[Problem]:
    ours = read_builtin_versions()
    running = [group.version or spec.cluster.version for spec in specs for group in spec.node_groups]
    oldest = min(map(order_minor, running), default=order_minor(""))
    minors = [minor for minor in table.kubernetes if order_minor(minor) >= oldest]
    # A chart or an image of a component that is off counts as used: `init` writes those of Kyverno.
    used = {
        "kubernetes": list(table.kubernetes),
        "addons": [name for spec in specs for name in spec.addons.list_eks_versions(table)],
        "amis": [FAMILY, *map(name_group_pin, minors)],
        "charts": list(ours.charts),
        "images": [*ours.images, *_OPTIONAL_IMAGES],
    }
    for section in _SECTIONS:
        for name, entry in getattr(own, section).items():
            if winners := [file.document.span.file for file in later if name in getattr(file.value, section)]:
                yield (section, name), f"{winners[-1]} replaces `{section}.{name}`", "keep one of the two entries"
            elif name not in used[section] and entry != getattr(ours, section).get(name):
                fix = "remove it, or install it with `addons.eks`" if section == "addons" else "remove it"
                if near := did_you_mean(name, used[section]):
                    fix = f"did you mean `{near}`? If not, {fix}"
                yield (section, name), f"nothing uses `{section}.{name}`", fix
            elif section == "addons":
                yield from _check_minors(name, own, minors, specs)
            elif (section, name) == ("amis", FAMILY) and all(spec.karpenter.ami for spec in specs):
                yield (section, name), f"nothing uses `amis.{FAMILY}`", "each spec has `karpenter.ami`: change it there"


def _check_minors(name: str, own: Versions, minors: list[str], specs: Sequence[EnvironmentSpec]) -> Iterator[Problem]:
    """A copy of our entry may keep our pins of older minors."""
    copied = read_builtin_versions().addons.get(name)
    effective = [spec.addons.list_eks_versions(own).get(name, {}) for spec in specs]
    for minor, version in own.addons[name].versions.items():
        at = ("addons", name, "versions", minor)
        if copied and copied.versions.get(minor) == version:
            continue
        if minor not in minors:
            yield at, f"nothing uses the version of {name} for {minor}", f"remove it, or write {' or '.join(minors)}"
        elif all(versions.get(minor) != version for versions in effective):
            yield at, f"each spec has its own version of {name} for {minor}", "change it in `addons.eks`"
