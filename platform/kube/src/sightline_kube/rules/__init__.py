"""Rules for manifests, with a module for each topic."""

from collections.abc import Sequence
from functools import cache
from importlib import import_module
from pkgutil import iter_modules
from typing import TYPE_CHECKING, Any

from sightline_core import rules as core
from sightline_core.codes import Code
from sightline_core.diagnostics import Related, Span

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest

__all__ = ["Finding", "collected"]


@cache
def rules() -> Sequence[core.Rule[[Bundle], core.Finding]]:
    """Return all rules, ordered by code."""
    return core.rules_in(__name__)


def collected(package: str, path: tuple[str, ...]) -> Sequence[core.Rule[[Bundle], core.Finding]]:
    """Return the rules of another package, for `checker.check_manifests(…, further=…)`.

    They use `sightline_core.rules.rule`, or are modules with `CODE`, `SEVERITY` and `check`.
    """
    modules = [import_module(f"{package}.{module.name}") for module in iter_modules(path)]
    older: list[core.Rule[..., Any]] = [
        core.Rule(Code(module.CODE, "", "", fix=""), module.SEVERITY, module.check)
        for module in modules
        if hasattr(module, "CODE")
    ]
    return sorted([*core.rules_in(package), *older], key=lambda rule: rule.code)


def Finding(  # noqa: N802, PLR0917 - rules call it like the class that it returns
    manifest: Manifest,
    message: str,
    span: Span,
    label: str = "",
    help: str = "",  # noqa: A002 - as in `Diagnostic`
    note: str = "",
    related: tuple[Related, ...] = (),
) -> core.Finding:
    """Return a finding about an object, for a rule that is a module with `CODE` and `SEVERITY`."""
    return core.Finding(message, span, label, help, note, related, manifest)
