"""Selects the monitors of a drill from the bodies of Datadog's API."""

import re
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.suggestions import KnownNames, suggestion
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.message_handles import handles
from sightline_datadog.monitor_groups import has_tags, is_paging, notifies_pager
from sightline_datadog.monitor_roles import ParsedMonitor, Role
from sightline_datadog.ownership import read_mark
from sightline_drills.spec import Drill, Selector

if TYPE_CHECKING:
    from sightline_core.project.choice import Choice

type Monitor = Mapping[str, Any]
type Selection = Mapping[Selector, Sequence[Monitor]]

MAX_MONITORS = 100
"""The monitors of a drill; each is read by one request at every poll."""
MAX_UNJUDGED_PAGING = 25
"""With more paging monitors, pages are counted only for a drill that judges them."""
PAGING = Selector()
"""Stands for all paging monitors. No file can have this selector, since it has no condition."""
_MONITOR_LINK = re.compile(r"\(/monitors/(\d+)\)")


def select_monitors(drill: Drill, monitors: Sequence[Monitor], tags: Sequence[str]) -> Selection:
    """Return the monitors with `tags` for each selector of a drill. `quiet` leaves out those of `fires`.

    The paging monitors are under `PAGING`, which is missing if pages are not counted. If `fires` has the ID of a
    monitor that `combine` or `combine_as` has silenced, the pages that notify in its place follow that monitor.

    Raises:
        SightlineError: a selector has no monitor, a silenced monitor has no page, or there are too many.
    """
    known = [monitor for monitor in monitors if has_tags(monitor.get("tags") or (), tags)]
    parts = {part for monitor in monitors for part in list_part_ids(monitor)}
    parts |= {str(monitor["id"]) for monitor in monitors if ParsedMonitor(monitor).is_part}
    # Such a part has the name and the tags of an alert, and fires before it.
    notifying = [
        monitor for monitor in known if str(monitor["id"]) not in parts or handles(monitor.get("message") or "")
    ]
    selection: dict[Selector, list[Monitor]] = {}
    expected = set()
    for selector in (*drill.fires, *drill.quiet):
        matching = [monitor for monitor in (known if selector.id else notifying) if _matches(selector, monitor)]
        if not matching:
            raise SightlineError(
                f"no monitor matches `{selector}`",
                why=f"searched {len(known)} monitors" + (f" with {', '.join(tags)}" if tags else ""),
                help=_suggest_fix(selector, monitors, notifying, tags),
            )
        if selector in drill.fires:
            matching += _find_substitutes(matching[0], monitors) if selector.id else []
            expected |= {monitor["id"] for monitor in matching}
        elif not selector.group:
            matching = [monitor for monitor in matching if monitor["id"] not in expected]
            if not matching:
                raise SightlineError(f"`{selector}` must both fire and stay quiet", help="narrow the entry of `fires`")
        selection[selector] = matching
    paging = list(filter(_pages, notifying))
    if drill.judges_pages and not paging:
        raise SightlineError(
            "no monitor pages, so `max_pages` and `cause` would prove nothing",
            help="give those that page the tag `severity:page` or priority 1, and the tags of `monitor_tags`",
        )
    if drill.judges_pages:
        selection[PAGING] = paging
    if len(list_ids(selection)) > MAX_MONITORS:
        raise SightlineError(f"more than {MAX_MONITORS} monitors match", help="narrow them by `monitor_tags`")
    if 0 < len(paging) <= MAX_UNJUDGED_PAGING:
        selection[PAGING] = paging
    return selection


def list_environments(monitor: Monitor, choice: Choice) -> list[str]:
    """Return the names of the project's environments that pushed a monitor, else of those whose tag `env` it has."""
    environments = choice.project.environments if choice.project else ()
    mark = read_mark(Kind.MONITOR, monitor)
    tags = monitor.get("tags") or ()
    owning = [env.name for env in environments if mark and mark.project in env.owners]
    return owning or [env.name for env in environments if has_tags(tags, [f"env:{env.variables.get('env')}"])]


def is_chosen(monitor: Monitor, choice: Choice) -> bool:
    """Whether a monitor counts: it does unless it belongs only to environments that are not chosen."""
    names = list_environments(monitor, choice) if choice.names else []
    return not names or any(name in choice.names for name in names)


def list_ids(selection: Selection) -> list[int]:
    """Return the ID of each selected monitor once."""
    return sorted({monitor["id"] for monitors in selection.values() for monitor in monitors})


def _find_substitutes(part: Monitor, monitors: Sequence[Monitor]) -> list[Monitor]:
    """Return the pages to which `combine` or `combine_as` has moved a monitor's handles; none for other monitors.

    Raises:
        SightlineError: the handles were moved, but no such page exists.
    """
    message = part.get("message") or ""
    is_combined = ParsedMonitor(part).role in {Role.WINDOW, Role.SITE_CHECK}
    if not is_combined or handles(message):
        return []
    # A check's monitor links to its pages. For a window with a guard, the page names the window's own parts.
    linked = _MONITOR_LINK.findall(message)
    conditions = {str(part["id"]), *list_part_ids(part)}
    pages = [
        monitor
        for monitor in monitors
        if str(monitor["id"]) in linked or (conditions.intersection(list_part_ids(monitor)) and _pages(monitor))
    ]
    if not pages:
        raise SightlineError(
            f"`{part['name']}` notifies nobody",
            why="`combine` or `combine_as` has silenced it, and the monitor that pages in its place does not exist",
            help="push the monitors again to create the missing one",
        )
    return pages


def _pages(monitor: Monitor) -> bool:
    return is_paging(monitor) or notifies_pager(monitor)


def _suggest_fix(
    selector: Selector, monitors: Sequence[Monitor], searched: Sequence[Monitor], tags: Sequence[str]
) -> str:
    for monitor in monitors:
        if _matches(selector, monitor) and not has_tags(monitor.get("tags") or (), tags):
            return f"`{monitor['name']}` matches, but lacks a tag of `monitor_tags`"
    fallback = "correct it, or push the monitor first"
    known_tags = {tag for monitor in searched for tag in monitor.get("tags") or ()}
    for tag in selector.tags:
        if not has_tags(known_tags, [tag]):
            return suggestion(tag, KnownNames(sorted(known_tags)), fallback)
    return suggestion(selector.name, KnownNames(monitor["name"] for monitor in searched), fallback)


def _matches(selector: Selector, monitor: Monitor) -> bool:
    return (
        selector.id in {None, monitor["id"]}
        and selector.name.casefold() in monitor["name"].casefold()
        and has_tags(monitor.get("tags") or (), selector.tags)
    )
