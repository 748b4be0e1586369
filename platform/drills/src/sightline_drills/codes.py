"""The findings about drills."""

from sightline_core.codes import Code

INVALID = Code(
    "DRL001",
    "invalid drill",
    "A field is missing, unknown or wrong, or an action needs a variable or a program that does not exist. "
    "No fault is started.",
    fix="Correct the marked place.",
)
MISSED = Code(
    "DRL002",
    "alert did not fire in time",
    "No monitor of an entry of `fires` alerted within its time, or it was muted: nobody would be paged.",
    fix="Check that the fault reaches the monitor's query, and its window, threshold and downtimes.",
)
UNEXPECTED = Code(
    "DRL003",
    "unexpected alert",
    "A monitor of `quiet` alerted during the drill: it would wake the wrong people.",
    fix="Narrow the monitor's query, or remove it from `quiet`.",
)
INCOMPLETE = Code(
    "DRL004",
    "drill was not completed",
    "A monitor was not found or was already alerting, an action failed, or the run was interrupted. "
    "The drills after it are not run. A drill is also incomplete if its `cause` could not be checked, if a monitor "
    "that had to stay quiet was not evaluated, or if it expects no alert and none of its monitors has data.",
    fix="Remove the cause, and run the drill again.",
)
UNPROVEN = Code(
    "DRL005",
    "result proves less than it seems",
    "A monitor that fired names no recipient or was muted, one that stayed quiet had no data or only warned, "
    "or a message named another cause besides the right one.",
    fix="Check the monitor. Notification rules, which can add recipients, are not read.",
)
TOO_MANY_PAGES = Code(
    "DRL006",
    "too many pages",
    "The fault sent more pages than `max_pages` allows, so one outage would interrupt people several times.",
    fix="Combine an SLO's pages with `alerting: {combine: true}`, or let fewer monitors page.",
)
CAUSE_MISSED = Code(
    "DRL007",
    "cause was not named in time",
    "No message of `sightline investigate --watch` named the drill's `cause` in time, "
    "so whoever is paged would have to search for it.",
    fix="Check that the service sends traces, and see what `sightline investigate` says about that time.",
)
