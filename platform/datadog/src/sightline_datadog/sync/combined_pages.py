"""Checks a plan for pages that notify in place of an SLO's windows (`alerting.combine`) or a site's checks.

https://docs.datadoghq.com/monitors/types/composite/#composites-and-downtimes
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_core.plan.changes import Action
from sightline_core.quantities import join_names
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.scopes import matches_scope, read_rule_scope, selects_monitor
from sightline_datadog.monitor_roles import ParsedMonitor, Role
from sightline_datadog.monitors import SITE_PART
from sightline_datadog.references import resolve
from sightline_datadog.sync.remote import RemoteObject

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Plan

type _Pages = Sequence[tuple[RemoteObject, list[RemoteObject]]]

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
    "makes of it. A notification rule that matches such a monitor notifies for it, besides the page. The same holds "
    "for the checks of a site with `combine_as`. Its pages have only the tags that all their checks share, so a rule "
    "for some of the checks misses an outage.",
    fix="Let the downtime select the tags `slo:KEY` and `severity:page`, or `site:NAME`. Add `NOT part:*` to the scope "
    "of the rule. If a rule misses a site's pages, let its scope match `site:NAME` too.",
)
ROUTING_KINDS = (Kind.DOWNTIME, Kind.NOTIFICATION_RULE)
"""The kinds that `check_routing` needs."""


def check_pages_remain(plan: Plan, owned: Sequence[RemoteObject]) -> list[Diagnostic]:
    """Return an error for each SLO that the plan leaves with silent windows and no page; `owned` are the project's."""
    after = list(_list_after(plan, owned, Kind.MONITOR))
    pages = {ParsedMonitor(existing.body).find_slo_keys(Role.COMBINED_PAGE) for existing in after}
    deleted = {change.id for change in plan.of(Action.DELETE) if change.kind is Kind.MONITOR}
    touched = {
        ParsedMonitor(existing.body).find_slo_keys(Role.COMBINED_PAGE) for existing in owned if existing.id in deleted
    }
    touched |= {change.monitor.find_slo_keys(Role.WINDOW) for change in plan.pending}
    silent = {ParsedMonitor(existing.body).find_slo_keys(Role.WINDOW) for existing in after} & touched
    return [
        Diagnostic.error(
            NO_PAGE,
            f"the windows of `slo:{key}` would notify nobody, and have no combined page (`alerting.combine`)",
            fix=f"push them together, such as with --target 'monitor.{key}-page*'",
        )
        for key in sorted(min(slo) for slo in silent - pages if slo)
    ]


def list_pages(plan: Plan, remote: Sequence[RemoteObject]) -> list[tuple[RemoteObject, list[RemoteObject]]]:
    """Return each combined page with its parts as they are after the plan: windows and guards, or a site's checks."""
    pages = []
    for part in plan.parts or (plan,):
        planned = {change.id for change in part.of(Action.KEEP) if change.kind is Kind.MONITOR}
        monitors = list(_list_after(part, [existing for existing in remote if existing.id in planned], Kind.MONITOR))
        windows = group_by(monitors, _find_paged_slos)
        combined = [(page, ParsedMonitor(page.body).find_slo_keys(Role.COMBINED_PAGE)) for page in monitors]
        pages += [(page, windows.get(slos, [])) for page, slos in combined if slos]
        pages += _list_site_pages(monitors)
    return pages


def _list_site_pages(monitors: Sequence[RemoteObject]) -> Iterator[tuple[RemoteObject, list[RemoteObject]]]:
    """Yield each page of a site, with the parts that watch the same kind of fault; for one check's page, its own."""
    for page in monitors:
        if ParsedMonitor(page.body).is_part:
            continue
        for site in ParsedMonitor(page.body).list_values("site:"):
            wanted = {SITE_PART + site, *(tag for tag in page.tags if tag.startswith(("env:", "alert:", "journey:")))}
            if parts := [monitor for monitor in monitors if wanted.issubset(monitor.tags)]:
                yield page, parts


def _list_former_tags(part: RemoteObject) -> frozenset[str]:
    """Return the tags that a check's monitor has when it pages by itself; for other parts, their tags."""
    tags = frozenset(tag for tag in part.tags if not tag.startswith(SITE_PART))
    if tags == frozenset(part.tags):
        return tags
    return tags | {"severity:page"}


def _find_paged_slos(existing: RemoteObject) -> frozenset[str]:
    """Return the SLO of a paging window's monitor, or of its guard; none for other monitors."""
    monitor = ParsedMonitor(existing.body)
    if monitor.role is Role.GUARD and "severity:page" in monitor.tags:
        return monitor.find_slo_keys(Role.GUARD)
    return monitor.find_slo_keys(Role.WINDOW)


def check_routing(plan: Plan, remote: Sequence[RemoteObject]) -> Iterator[Diagnostic]:
    """Yield a warning for each downtime or rule that misses the page of its parts, and each rule that matches parts."""
    pages = list_pages(plan, remote)
    for downtime in _list_after(plan, remote, Kind.DOWNTIME):
        yield from _check_downtime(downtime, pages)
    for rule in _list_after(plan, remote, Kind.NOTIFICATION_RULE):
        yield from _check_rule(rule, pages)


def _check_downtime(downtime: RemoteObject, pages: _Pages) -> Iterator[Diagnostic]:
    selector = downtime.body.get("monitor_identifier") or {}
    missed = [
        page
        for page, parts in pages
        if not selects_monitor(selector, page.id, page.tags)
        and any(selects_monitor(selector, part.id, {*part.tags, *_list_former_tags(part)}) for part in parts)
    ]
    # A downtime for one check mutes that check's page, and is not meant to hide an outage of the whole site.
    is_for_one_check = any(str(tag).startswith("journey:") for tag in selector.get("monitor_tags") or ())
    if not missed or (is_for_one_check and any(selects_monitor(selector, page.id, page.tags) for page, _ in pages)):
        return
    fix = "let it select the tags `slo:KEY` and `severity:page`"
    if ParsedMonitor(missed[0].body).role is not Role.COMBINED_PAGE:
        fix = "let it select the tag `site:NAME`, or `journey:NAME` for the page of one check"
    message = f"{downtime.title} mutes only parts of {join_names([page.title for page in missed])}, which still pages"
    yield Diagnostic.warning(ONLY_PARTS, message, fix=fix)


def _check_rule(rule: RemoteObject, pages: _Pages) -> Iterator[Diagnostic]:
    scope = read_rule_scope(rule.body)
    noisy = [page.title for page, parts in pages if any(matches_scope(scope, frozenset(part.tags)) for part in parts)]
    if noisy:
        message = f"{rule.title} notifies for each part of {join_names(noisy)}"
        yield Diagnostic.warning(ONLY_PARTS, message, fix="add `NOT part:*` to its scope")
    missed = [
        page.title
        for page, parts in pages
        if ParsedMonitor(page.body).role is not Role.COMBINED_PAGE
        and not matches_scope(scope, frozenset(page.tags))
        and any(matches_scope(scope, _list_former_tags(part)) for part in parts)
    ]
    if missed:
        message = f"{rule.title} matches some checks, but not what pages in their place: {join_names(missed)}"
        fix = "let its scope match `site:NAME` too, or give all checks of the site the tags that it selects"
        yield Diagnostic.warning(ONLY_PARTS, message, fix=fix)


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
