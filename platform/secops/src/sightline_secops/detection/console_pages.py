"""A page of AWS's console makes dozens of reads that nobody chose. They count as one action for each service.

Their volume still counts, because a scanner can use the console's credentials.
"""

from typing import TYPE_CHECKING

from sightline_secops.knowledge.actions import name_console_page

if TYPE_CHECKING:
    from sightline_secops.detection.profiles import Profile
    from sightline_secops.model.events import Event


def fold_page(event: Event, actor: Profile | None) -> Event:
    """Return a page's read with the page as its action and the call as its target; any other event as it is.

    CloudTrail marks only some of the console's calls, so the later ones of the same session count, too.
    """
    if event.console and actor:
        actor.session = event.session
    elif not event.console and not (actor and actor.session and actor.session == event.session):
        return event
    page = "" if event.writes or event.marks else name_console_page(event.action)
    if not page:
        return event
    # Pages ask for settings that a resource does not have, so a failure is no step of its own.
    outcome = event.outcome if event.outcome == "denied" else "ok"
    return event._replace(action=page, target=event.action, outcome=outcome, console=True)
