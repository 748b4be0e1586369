"""Words what was done to the system. The texts have names from telemetry and reports, so outputs must escape them."""

from typing import TYPE_CHECKING

from sightline_core.outputs.markdown import flat
from sightline_investigation.output.phrases import format_time

if TYPE_CHECKING:
    from sightline_investigation.model import ChangeEvent, ChangeKind

_COMMIT_LENGTH = 7
_MAX_NAME_LENGTH = 80
_NOUNS: dict[ChangeKind, str] = {"flag": "flag", "configuration": "configuration", "kubernetes": "Kubernetes object"}


def name_subject(change: ChangeEvent) -> str:
    """Return what was changed: `version 1.1.0 of cart`, `the flag new-prices of cart`."""
    owner = f" of {_shorten(change.service)}" if change.service else ""
    if change.kind == "traffic":
        return f"the traffic{owner}"
    if change.kind == "restart":
        return f"all instances{owner}"
    if change.kind != "release":
        return f"the {_NOUNS[change.kind]} {_shorten(change.name)}".rstrip() + owner
    if change.value:
        return f"version {_shorten(change.value)}{owner}"
    return f"a new version{owner}"


def describe_change_event(change: ChangeEvent, *, beside: int | None = None) -> str:
    """Return what was done and by whom. With `beside`, also when: without the date if it is that of `beside`."""
    text = f"{name_subject(change)} {_name_deed(change)}"
    if beside is not None:
        text += f" at {format_time(change.at, beside=beside)} UTC"
    if change.author:
        text += f" by {_shorten(change.author)}"
    if change.commit:
        text += f" (commit {flat(change.commit[:_COMMIT_LENGTH])})"
    return text[0].upper() + text[1:]


def describe_replacement(change: ChangeEvent) -> str:
    """Return what has followed a replaced change: `The flag a of cart is off again since 12:00:00 UTC`."""
    at = change.replaced_at or change.at
    time = f"{format_time(at, beside=change.at)} UTC"
    following = _shorten(change.replaced_by)
    if change.kind == "release":
        deed = f"was replaced by {following} at {time}" if following else f"was replaced at {time}"
    elif following and change.replaced_by == change.previous:
        deed = f"is {following} again since {time}"
    elif following:
        deed = f"was changed to {following} at {time}"
    else:
        deed = f"was changed again at {time}"
    text = f"{name_subject(change)} {deed}"
    return text[0].upper() + text[1:]


def name_link(change: ChangeEvent) -> str:
    """Return the label of a change's link."""
    return "Commit" if change.commit else "Change"


def _name_deed(change: ChangeEvent) -> str:
    if change.kind == "release":
        return "was released"
    if change.kind == "restart":
        return "were replaced"
    if change.kind == "traffic":
        return f"rose from {change.previous} to {change.value}"
    if change.value and change.previous:
        return f"was changed from {_shorten(change.previous)} to {_shorten(change.value)}"
    if change.value:
        return f"was set to {_shorten(change.value)}"
    return "was changed"


def _shorten(name: str) -> str:
    return flat(name, _MAX_NAME_LENGTH)
