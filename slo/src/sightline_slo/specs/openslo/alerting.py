"""Reads the alert policies of an OpenSLO document: each condition becomes a pair of windows."""

import re
from typing import TYPE_CHECKING, Any

from sightline_slo.model import Alert, Severity, Window
from sightline_slo.specs import codes
from sightline_slo.windows import window as make_window

if TYPE_CHECKING:
    from sightline_core.spec import Spec
    from sightline_slo.specs.openslo.references import Objects
    from sightline_slo.specs.openslo.spec import (
        ConditionEntrySpec,
        ConditionSpec,
        PolicyEntrySpec,
        PolicySpec,
        SloObject,
    )

WINDOW_RATIO = 12
"""The default of `alertAfter` is `lookbackWindow` divided by this, as the SRE Workbook recommends."""


def read_alerting(
    spec: Spec[SloObject], objects: Objects, name: str, period_s: int
) -> tuple[str, dict[Severity, Alert], tuple[Window, ...]]:
    """Return the name of the alerts, the alerts and their windows. Without policies, all alerts are disabled."""
    alert_name = name
    windows: list[Window] = []
    notify: dict[Severity, list[str]] = {severity: [] for severity in Severity}
    for entry in spec.value.spec.alert_policies:
        resolved = _policy(spec, objects, entry)
        if resolved is None:
            continue
        at, meta, policy = resolved
        alert_name = (meta.display_name if meta else "") or alert_name
        if not policy.alert_when_breaching:
            continue
        for extra in policy.conditions[1:]:
            at.report(
                codes.BAD_FORM, "only one condition is supported", at.span(extra), help="use one policy per condition"
            )
        window_name = _window_name((meta.name if meta else "") or f"policy-{len(windows)}", spec.value.metadata.name)
        window = _window(at, objects, policy.conditions[0], window_name, period_s)
        if window is not None:
            windows.append(window)
            notify[window.severity] += _handles(at, objects, policy)
    enabled = {window.severity for window in windows}
    alerts = {
        severity: Alert(severity in enabled, {}, {}, tuple(dict.fromkeys(handles)))
        for severity, handles in notify.items()
    }
    return alert_name, alerts, tuple(windows)


def _policy(spec: Spec[Any], objects: Objects, entry: PolicyEntrySpec) -> tuple[Spec[Any], Any, PolicySpec] | None:
    if entry.spec is not None:
        return spec, entry.metadata, entry.spec
    resolved = objects.find(spec, entry, "alertPolicyRef", entry.alert_policy_ref or "", "AlertPolicy")
    return None if resolved is None else (resolved, resolved.value.metadata, resolved.value.spec)


def _window_name(policy: str, key: str) -> str:
    """Return the name of a window: the policy's name without the prefix that our own export adds."""
    text = re.sub(f"^{re.escape(key)}-(page|ticket)-", "", policy)
    return re.sub("[^a-z0-9]+", "-", text.lower()).strip("-")


def _condition(spec: Spec[Any], objects: Objects, entry: ConditionEntrySpec) -> tuple[Spec[Any], ConditionSpec] | None:
    if entry.spec is not None:
        return spec, entry.spec
    resolved = objects.find(spec, entry, "conditionRef", entry.condition_ref or "", "AlertCondition")
    return None if resolved is None else (resolved, resolved.value.spec)


def _window(spec: Spec[Any], objects: Objects, entry: ConditionEntrySpec, name: str, period_s: int) -> Window | None:
    resolved = _condition(spec, objects, entry)
    if resolved is None:
        return None
    at, written = resolved
    burn = written.condition
    severity = written.severity.lower()
    if severity not in set(Severity):
        span = at.span(written, "severity")
        at.report(codes.BAD_FORM, f"unsupported severity `{severity}`", span, help="use page or ticket")
        return None
    if burn.op in {"lt", "lte"}:
        span = at.span(burn, "op")
        at.report(
            codes.BAD_FORM,
            f"unsupported operator `{burn.op}`: burn rates alert above their threshold",
            span,
            help="use gt or gte",
        )
        return None
    long_s, short_s = burn.lookback_window, burn.alert_after or burn.lookback_window // WINDOW_RATIO
    if short_s > long_s:
        span = at.span(burn, "alertAfter")
        at.report(codes.BAD_FORM, "`alertAfter` is longer than `lookbackWindow`", span, help="use a shorter duration")
        return None
    if not period_s:
        return None
    return make_window(name, Severity(severity), period_s, (long_s, short_s), burn_rate=float(burn.threshold))


def _handles(spec: Spec[Any], objects: Objects, policy: PolicySpec) -> list[str]:
    """Return the targets that are Datadog handles; others are ignored."""
    targets = []
    for entry in policy.notification_targets:
        if entry.spec is not None:
            targets.append(entry.spec.target)
        elif resolved := objects.find(spec, entry, "targetRef", entry.target_ref or "", "AlertNotificationTarget"):
            targets.append(resolved.value.spec.target)
    return [target for target in targets if target.startswith("@")]
