"""Checks a plan for SLOs whose paging windows are the parts of one composite monitor (`alerting.combine`).

https://docs.datadoghq.com/monitors/types/composite/#composites-and-downtimes
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_core.plan.changes import Action
from sightline_core.quantities import join_names
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.search_matcher import matches_scope
from sightline_datadog.monitors import COMBINED_PAGE, WINDOW_PART, find_slo_tags, is_part
from sightline_datadog.references import resolve
from sightline_datadog.sync.remote import RemoteObject

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_datadog.sync.plan import Plan

NO_PAGE = Code(
    "DDP013",
    "the plan leaves an SLO without its page",
    "With `alerting.combine`, one composite monitor pages, and the monitors of the windows notify nobody. After this "
    "plan, such windows would exist without that monitor, usually because `--target` selects only some of them.",
    fix="Push the page and its windows together, such as with `--target 'monitor.SLO-page*'`.",
)
ONLY_PARTS = Code(
    "DDP014",
    "a downtime or notification rule applies to the parts of a page",
    "A downtime mutes each monitor alone, so one on a window's monitor does not mute the page that `alerting.combine` "
    "makes of it. A notification rule that matches such a monitor notifies for it, besides the page.",
    fix="Let the downtime select the tags `slo:KEY` and `severity:page`. Add `NOT part:*` to the scope of the rule.",
)
ROUTING_KINDS = (Kind.DOWNTIME, Kind.NOTIFICATION_RULE)
"""The kinds that `check_routing` needs."""


def check_pages_remain(plan: Plan, owned: Sequence[RemoteObject]) -> list[Diagnostic]:
    """Return an error for each SLO that the plan leaves with silent windows and no page; `owned` are the project's."""
    after = list(_list_after(plan, owned, Kind.MONITOR))
    pages = {find_slo_tags(monitor.body, COMBINED_PAGE) for monitor in after}
    deleted = {change.id for change in plan.of(Action.DELETE) if change.kind is Kind.MONITOR}
    touched = {find_slo_tags(existing.body, COMBINED_PAGE) for existing in owned if existing.id in deleted}
    touched |= {find_slo_tags(change.body, WINDOW_PART) for change in plan.pending}
    silent = {find_slo_tags(monitor.body, WINDOW_PART) for monitor in after} & touched
    return [
        Diagnostic.error(
            NO_PAGE,
            f"the windows of `{tag}` would notify nobody, and have no combined page (`alerting.combine`)",
            fix=f"push them together, such as with --target 'monitor.{tag.removeprefix('slo:')}-page*'",
        )
        for tag in sorted(min(slo) for slo in silent - pages if slo)
    ]


def list_pages(plan: Plan, remote: Sequence[RemoteObject]) -> list[tuple[RemoteObject, list[RemoteObject]]]:
    """Return each combined page with the monitors of its windows and their guards, as they are after the plan."""
    pages = []
    for part in plan.parts or (plan,):
        planned = {change.id for change in part.of(Action.KEEP) if change.kind is Kind.MONITOR}
        monitors = list(_list_after(part, [existing for existing in remote if existing.id in planned], Kind.MONITOR))
        windows = group_by(monitors, _find_page_tags)
        pages += [(page, windows.get(slo, [])) for page in monitors if (slo := find_slo_tags(page.body, COMBINED_PAGE))]
    return pages


def _find_page_tags(monitor: RemoteObject) -> frozenset[str]:
    """Return the tags that name the SLO of a paging window's monitor, or of its guard; none for other monitors."""
    if not is_part(monitor.tags):
        return frozenset()
    return find_slo_tags(monitor.body, WINDOW_PART) or find_slo_tags(monitor.body, "severity:page")


def check_routing(plan: Plan, remote: Sequence[RemoteObject]) -> Iterator[Diagnostic]:
    """Yield a warning for each downtime that mutes only parts of pages, and each rule that notifies for parts."""
    pages = list_pages(plan, remote)
    for downtime in _list_after(plan, remote, Kind.DOWNTIME):
        missed = [
            page.title
            for page, windows in pages
            if not _selects(downtime.body, page) and any(_selects(downtime.body, window) for window in windows)
        ]
        if missed:
            message = f"{downtime.title} mutes only parts of {join_names(missed)}, which still pages"
            yield Diagnostic.warning(ONLY_PARTS, message, fix="let it select the tags `slo:KEY` and `severity:page`")
    for rule in _list_after(plan, remote, Kind.NOTIFICATION_RULE):
        selector = rule.body.get("filter") or {}
        scope = selector.get("scope") or " AND ".join(selector.get("tags") or ["*"])
        noisy = [
            page.title for page, windows in pages if any(matches_scope(scope, frozenset(part.tags)) for part in windows)
        ]
        if noisy:
            message = f"{rule.title} notifies for each part of {join_names(noisy)}"
            yield Diagnostic.warning(ONLY_PARTS, message, fix="add `NOT part:*` to its scope")


def _list_after(plan: Plan, remote: Sequence[RemoteObject], kind: Kind) -> Iterator[RemoteObject]:
    """Yield the objects of a kind as they are after the plan, with their names in messages as titles.

    A new one has its reference in place of an ID.
    """
    pending = {change.id for change in plan.pending if change.kind is kind}
    for existing in remote:
        if existing.kind is kind and existing.id not in pending:
            yield replace(existing, title=f"{kind} {existing.mark.key if existing.mark else existing.id}")
    for part in plan.parts or (plan,):
        ids = dict(part.ids)
        for change in part.of(Action.CREATE, Action.UPDATE):
            if change.kind is kind:
                identity = change.id or f"${{{kind}:{change.key}}}"
                yield RemoteObject(kind, identity, change.name, resolve(change.body, ids), None)


def _selects(downtime: Mapping[str, Any], monitor: RemoteObject) -> bool:
    selector = downtime.get("monitor_identifier") or {}
    if selector.get("monitor_id") is not None:
        return str(selector["monitor_id"]) == monitor.id
    return {"*", *monitor.tags}.issuperset(selector.get("monitor_tags") or ())
