"""Looks the recipients of notifications up, as far as Datadog's documented API can tell."""

from __future__ import annotations

import re
from dataclasses import replace
from difflib import get_close_matches
from itertools import count
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_core.errors import SightlineError
from sightline_core.suggestions import did_you_mean
from sightline_datadog.evaluate import message_template as template
from sightline_datadog.evaluate.message_handles import Handle, handles
from sightline_datadog.sync.responses import extract
from sightline_project.doctor.verdicts import Verdict

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator

    from sightline_datadog.transport_protocol import Transport

_BY_NAME = {
    "pagerduty": "/api/v1/integration/pagerduty/configuration/services",
    "webhook": "/api/v1/integration/webhooks/configuration/webhooks",
}
_LISTS = {
    "opsgenie": ["/api/v2/integration/opsgenie/services"],
    "teams": [
        "/api/v2/integration/ms-teams/configuration/tenant-based-handles",
        "/api/v2/integration/ms-teams/configuration/workflows-webhook-handles",
    ],
}
_PERMISSIONS = {
    **dict.fromkeys([*_BY_NAME, *_LISTS, "slack"], "integrations_read"),
    "team": "teams_read",
    "oncall": "teams_read and on_call_read",
    "email": "user_access_read",
}
_PREFIXES = (*_BY_NAME, *_LISTS, "slack", "team", "oncall", "victorops", "servicenow", "jira", "workflow")
_MIN_TYPO_SIMILARITY = 0.75
_COMMANDS = frozenset({"@pagerduty-acknowledge", "@pagerduty-resolve", "@opsgenie-acknowledge", "@opsgenie-close"})
_PAGE_SIZE = 100
_NO_DIRECTORY = "The local backend has no integrations"
_WITH_VARIABLE = re.compile(r"(?<!\S)@[^\s{]*\{\{[^}]*\}\}\S*")
_ON_ALERT = {
    "is_alert": True,
    **dict.fromkeys(("is_warning", "is_no_data", "is_unknown", "is_renotify", "is_alert_to_warning"), False),
    **dict.fromkeys(("is_recovery", "is_alert_recovery", "is_warning_recovery", "is_no_data_recovery"), False),
}
_FOUND = Verdict("ok", "handle", "found")


def list_handles(message: str, *, on_alert: bool = False) -> list[Handle]:
    """Return the recipients in a message; with `on_alert`, only those that an alert can reach."""
    text = "".join(_flatten(template.parse(message)[0], _ON_ALERT if on_alert else {}))
    named = [handle for handle in handles(_WITH_VARIABLE.sub("", text)) if handle.text not in _COMMANDS]
    return named + [Handle(written, "variable") for written in _WITH_VARIABLE.findall(text)]


def _flatten(nodes: Iterable[template.Node], holds: dict[str, bool]) -> Iterator[str]:
    for node in nodes:
        if isinstance(node, template.Block):
            for branch, condition in ((node.inside, not node.negated), (node.otherwise, node.negated)):
                if holds.get(node.name, condition) == condition:
                    yield from (" ", *_flatten(branch, holds), " ")
        else:
            yield node.text if isinstance(node, template.Text) else node.written


class Directory:
    """The recipients that an organisation has; `transport` is None for the local backend, which has none."""

    def __init__(self, transport: Transport | None) -> None:
        self._transport = transport
        self._answers: dict[tuple[str, tuple[tuple[str, str], ...]], Any] = {}
        self._refusals: dict[str, Verdict] = {}

    def look_up(self, handle: Handle) -> Verdict:
        """Say whether a handle exists. After an error, no other handle of its kind is asked for."""
        kind = handle.kind
        name = handle.text[1:].removeprefix(kind).removeprefix("-")
        if kind == "person" and (near := _correct_prefix(handle.text)):
            # Datadog does not document whether the case of a prefix matters.
            typo = Verdict("failed", "handle", "no integration has this prefix", f"did you mean `{near}`?")
            return replace(typo, state="unknown") if near.lower() == handle.text.lower() else typo
        if self._transport is None:
            return _not_checked("the local backend has no integrations")
        if kind not in _PERMISSIONS or not name:
            return _not_checked("it has a variable" if kind == "variable" else "Datadog's API cannot look it up")
        if kind in self._refusals:
            return self._refusals[kind]
        try:
            return self._find(kind, handle.text[1:] if kind == "email" else name)
        except SightlineError as error:
            return self._give_up(handle, error.why)

    def _give_up(self, handle: Handle, why: str) -> Verdict:
        if _NO_DIRECTORY in why:
            self._transport = None
            return self.look_up(handle)
        fix = f"give the application key {_PERMISSIONS[handle.kind]}" if why.startswith("status 403") else ""
        return self._refusals.setdefault(handle.kind, _not_checked(why, fix))

    def has_failed(self, handle: Handle) -> bool:
        """Whether a request for a handle of this kind has failed."""
        return handle.kind in self._refusals

    def _find(self, kind: str, name: str) -> Verdict:
        if kind in _BY_NAME:
            return _FOUND if self._get(f"{_BY_NAME[kind]}/{quote(name, safe='')}", dict) else _missing(kind, name, ())
        if kind in _LISTS:
            names = [entry["name"] for path in _LISTS[kind] for entry in self._get(path, _read_entries) or ()]
            return _FOUND if name in _spell_out(names) else _missing(kind, name, _spell_out(names))
        if kind == "slack":
            return self._find_channel(name)
        if kind == "email":
            return self._find_user(name)
        return self._find_team(kind, name)

    def _find_channel(self, name: str) -> Verdict:
        """The API lists channels only by account, and no accounts; the name of either may have hyphens."""
        known = []
        for hyphen in re.finditer("-", name):
            account = name[: hyphen.start()]
            path = f"/api/v1/integration/slack/configuration/accounts/{quote(account, safe='')}/channels"
            channels = self._get(path, lambda body: [channel["name"].lstrip("#") for channel in body])
            known += [f"{account}-{channel}" for channel in channels or ()]
        if name in known:
            return _FOUND
        if known:
            return Verdict("warning", "handle", "the account lists no such channel", _suggest("slack", name, known))
        return _not_checked("a channel can only be looked up with its account", "write `@slack-ACCOUNT-CHANNEL`")

    def _find_user(self, email: str) -> Verdict:
        users = self._get("/api/v2/users", _read_entries, {"filter": email}) or ()
        states = {user["status"] for user in users if user["email"].lower() == email.lower()}
        if not states:
            return _not_checked("Datadog also sends to addresses that are not its users'")
        return _FOUND if "Active" in states else Verdict("failed", "handle", "disabled and invited users get no email")

    def _find_team(self, kind: str, name: str) -> Verdict:
        teams = {}
        for number in count():
            query = {"page[size]": str(_PAGE_SIZE), "page[number]": str(number)}
            page = self._get("/api/v2/team", _read_entries, query) or ()
            teams.update({team["handle"]: team["id"] for team in page})
            if len(page) < _PAGE_SIZE:
                break
        if name not in teams:
            return _missing(kind, name, teams)
        path = f"/api/v2/on-call/teams/{quote(teams[name], safe='')}/on-call"
        if kind == "oncall" and not self._get(path, _read_responders, {"include": "responders"}):
            return Verdict("warning", "handle", "nobody of this team is on call now")
        return _FOUND

    def _get(self, path: str, read: Callable[[Any], Any], query: dict[str, str] | None = None) -> Any:
        """Return what `read` finds in the answer, or None if there is no such object. No request is sent twice."""
        parameters = tuple((query or {}).items())
        if self._transport and (path, parameters) not in self._answers:
            answer = self._transport.request("GET", path, query=parameters)
            # For a Slack account that does not exist, the specification allows 400 as well.
            absent = answer.status == 404 or (answer.status == 400 and "/slack/" in path)
            self._answers[path, parameters] = (
                None if absent and _NO_DIRECTORY not in answer.errors else extract(answer, read, "look it up")
            )
        return self._answers[path, parameters]


def _read_entries(body: Any) -> list[dict[str, Any]]:
    return [{**entry["attributes"], "id": entry["id"]} for entry in body["data"]]


def _spell_out(names: Collection[str]) -> list[str]:
    """Return names as a handle could spell them, which cannot have a space."""
    return [name.replace(" ", separator) for name in names for separator in "_-"]


def _read_responders(body: Any) -> Any:
    return body["data"].get("relationships", {}).get("responders", {}).get("data")


def _correct_prefix(text: str) -> str:
    """Return a handle with the integration's prefix that it misspells; empty if it resembles none."""
    prefix, *rest = re.split(r"[-_.]", text[1:], maxsplit=1)
    near = get_close_matches(prefix.lower(), _PREFIXES, 1, _MIN_TYPO_SIMILARITY)
    return f"@{near[0]}-{rest[0]}" if near and rest else ""


def _suggest(kind: str, name: str, known: Collection[str]) -> str:
    near = did_you_mean(name, known)
    return f"did you mean `@{kind}-{near}`?" if near else "correct it, or add it in Datadog"


def _missing(kind: str, name: str, known: Collection[str]) -> Verdict:
    # The API does not list the older connectors of Microsoft Teams.
    return Verdict(
        "warning" if kind == "teams" else "failed", "handle", "not found in Datadog", _suggest(kind, name, known)
    )


def _not_checked(why: str, fix: str = "") -> Verdict:
    return Verdict("unknown", "handle", f"not looked up: {why}", fix)
