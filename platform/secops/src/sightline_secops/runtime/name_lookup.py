"""Compares the IDs, actors and actions that a user typed with those that a state knows."""

import re
from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.suggestions import KnownNames, suggestion
from sightline_secops.detection.detector import Detector
from sightline_secops.knowledge.tables import load_table
from sightline_secops.model.events import SOURCES
from sightline_secops.runtime.finding_store import list_actors, list_ids

if TYPE_CHECKING:
    from sightline_secops.model.feedback import Feedback
    from sightline_secops.runtime.state import State

_ACTION = re.compile(r"sign-in|[^\s:*?]+:[^\s:*?]+|[^\s*?]+ [^\s*?]+(?:/\*(?:/[^\s*?]+)?)*")
"""In Vault's actions, `*` is the text that stands for a name, as in `read kv/*`."""
_FORMS = "write it as `explain ID` shows it, such as iam:CreateAccessKey, `create pods/exec` or `read kv/*`"
_NO_WILDCARDS = "feedback has no wildcards"


def load_detector(state: State) -> Detector:
    """Return the detector of the last checkpoint."""
    return Detector(state.read_settings(), state.read_snapshot("detector"))


def complete_id(word: str, ids: Collection[str]) -> str:
    """Return the ID that begins with a word, or the word if there is none.

    Raises:
        SightlineError: There are several.
    """
    matches = _find_ids(word, ids) if word else []
    if len(matches) > 1 and word not in matches:
        raise SightlineError(f"`{word}` fits several IDs", help=f"use one of: {KnownNames(matches).listing}")
    return matches[0] if len(matches) == 1 else word


def complete_name(state: State, detector: Detector, word: str) -> str:
    """Return the ID that begins with a word, or the actor whose name contains it.

    Raises:
        SightlineError: There is none, or there are several.
    """
    ids, actors = list_ids(state), {*detector.list_actors(), *list_actors(state)}
    if word in actors:
        return word
    matches = _find_ids(word, ids) + _find_parts(word, actors)
    if len(matches) == 1:
        return matches[0]
    if matches:
        raise SightlineError(f"`{word}` fits several IDs or actors", help=f"use one of: {KnownNames(matches).listing}")
    help_text = suggestion(word, KnownNames([*ids, *actors]), "`sightline secops explain` lists the incidents")
    raise SightlineError(f"no incident or actor `{word}`", where=str(state.folder), help=help_text)


def check_scope(state: State, detector: Detector, actor: str, actions: Sequence[str]) -> list[str]:
    """Return a warning for an actor and for each action that is unknown; it may still appear later.

    Raises:
        SightlineError: No event can have one of them.
    """
    warnings = []
    actors = {*detector.list_actors(), *list_actors(state)}
    if actor not in actors:
        refuse_wildcards([actor])
        advice = _advise(actor, actors, "name it as `explain` does; who assumes a role is the actor, not the role")
        warnings.append(f"the actor `{actor}` was never seen, so this feedback may cover nothing; {advice}")
    known = detector.list_actions() | _list_described()
    for action in (name for name in actions if name not in known):
        if not _ACTION.fullmatch(action):
            refuse_wildcards([action])
            raise SightlineError(f"invalid action `{action}`", help=_advise(action, known, _FORMS))
        advice = f"{_NO_WILDCARDS}; {_FORMS}" if "*" in action else _advise(action, known, _FORMS)
        warnings.append(f"the action `{action}` was never seen, so this feedback may not cover it; {advice}")
    return warnings


def check_network(detector: Detector, feedback: Feedback) -> list[str]:
    """Return a warning if feedback is tied to networks, and the actor has no usual one."""
    actor = feedback.actor
    if feedback.actions_from_anywhere == feedback.actions or not detector.lacks_usual_network(actor):
        return []
    advice = "name each network with --address, or let the pipeline sign in to AWS by OIDC"
    return [f"the actor `{actor}` has no usual network, and this feedback does not hold in a new one; {advice}"]


def refuse_wildcards(names: Sequence[str]) -> None:
    """Raise a `SightlineError` if a name looks like a pattern."""
    for name in names:
        if "*" in name or "?" in name:
            raise SightlineError(_NO_WILDCARDS, where=name, help="write each name in full, as `explain` shows it")


def _find_ids(word: str, ids: Collection[str]) -> list[str]:
    return [name for name in ids if name.startswith((word, f"sigma-{word}", f"feedback-{word}"))]


def _find_parts(word: str, names: Collection[str]) -> list[str]:
    """Return the names that end in a word as their last part, or else all that contain it, in any case."""
    word = word.casefold()
    matches = [name for name in names if word in name.casefold()]
    return [name for name in matches if f"/{name}".casefold().endswith((f"/{word}", f":{word}"))] or matches


def _advise(word: str, names: Collection[str], otherwise: str) -> str:
    if matches := _find_parts(word, names):
        return (
            f"did you mean `{matches[0]}`?"
            if len(matches) == 1
            else f"did you mean one of {KnownNames(matches).listing}?"
        )
    return suggestion(word, KnownNames(names), otherwise)


def _list_described() -> set[str]:
    """Return the actions of the tables. These have `write` for the verbs that Vault logs."""
    keys = (key for source in SOURCES for key in load_table(source))
    return {re.sub(r"\Awrite ", verb, key) for key in keys for verb in ("create ", "update ")}
