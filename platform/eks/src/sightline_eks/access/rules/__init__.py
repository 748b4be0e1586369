"""Rules for the access entries and RBAC objects of a rendered environment.

Wildcards are left to `sightline kube check`, unless a subject gains something by them.
"""

import datetime as dt
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_core.rules import rules_in
from sightline_core.spec import Codes, read_spec
from sightline_core.yaml_document import Located
from sightline_eks.access.declaration import DECLARATION, VERSION, Declaration
from sightline_eks.access.rules.rule_input import NO_DECLARATION, AccessInput
from sightline_eks.access.waivers import check_expired, check_unused

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle

__all__ = ["DECLARATION", "check_access"]


def check_access(
    bundle: Bundle, template: Located | None, declaration: Located | None, today: dt.date
) -> list[Diagnostic]:
    """Return the findings of one environment.

    Args:
        bundle: its objects.
        template: its CloudFormation template; without one, access entries are not checked.
        declaration: its `access.yaml`; None if that is missing.
        today: the date, for waivers.
    """
    if declaration is None:
        message, fix = f"{DECLARATION} is missing, so access was not checked", "run `sightline eks render`"
        span = template.span if template else None
        return [Diagnostic.error(NO_DECLARATION, message, span, fix)]
    findings: list[Diagnostic] = []
    spec = read_spec(Declaration, declaration, findings, Codes(NO_DECLARATION), version=VERSION)
    if spec is None or has_errors(findings):
        return findings
    rendered, place = AccessInput(bundle, template, spec.value, declaration), declaration.span_of
    findings += [rule.report(finding) for rule in _RULES for finding in rule.check(rendered)]
    findings += map(check_unused.report, check_unused.check(spec.value, place))
    findings += map(check_expired.report, check_expired.check(spec.value.waivers, place, today))
    return list(dict.fromkeys(findings))


_RULES = (*rules_in(f"{__name__}.template"), *rules_in(f"{__name__}.bindings"))
