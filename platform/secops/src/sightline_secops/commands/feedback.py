"""Say that some activity is expected, list such feedback, or revoke it.

Feedback lowers the score of certain actions of one actor until it expires. Only for a federated workload in AWS does it
apply in a new network. It is written to a journal in the state folder, and applies to all events that are read from
then on, also by a running `watch`.
"""

import time
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.option_types import DurationOption
from sightline_secops.commands._options import json_option, print_json, state_option
from sightline_secops.model.feedback import MAX_DAYS, Feedback

if TYPE_CHECKING:
    from sightline_secops.model.incidents import Incident, Step
    from sightline_secops.runtime.feedback_journal import Entry, Journal


def _require_text(_context: click.Context, _option: click.Parameter, value: str) -> str:
    if not value.strip():
        raise click.BadParameter("it is empty")
    return value.strip()


_author_option = click.option("--author", required=True, callback=_require_text, help="Who says so.")
_reason_option = click.option("--reason", required=True, callback=_require_text, help="Why.")


@click.group("feedback", help=__doc__)
def command() -> None:
    """Group the commands."""


@command.command("add")
@click.argument("incident", required=False)
@click.option("--actor", help="Without INCIDENT: the actor, as `explain` shows it.")
@click.option("--action", "actions", multiple=True, help="An expected action. Default: all of INCIDENT. Repeatable.")
@click.option("--place", "places", multiple=True, help="Where. Default: as in INCIDENT, else anywhere. Repeatable.")
@click.option("--mark", "marks", multiple=True, help="An expected mark. Default: as in INCIDENT. Repeatable.")
@click.option(
    "--address", "addresses", multiple=True, help="One in a new network. Default: as in INCIDENT. Repeatable."
)
@click.option("--for", "for_s", required=True, type=DurationOption(1), help=f"How long, up to {MAX_DAYS}d.")
@_author_option
@_reason_option
@state_option
@json_option
def add(
    *,
    incident: str | None,
    actor: str | None,
    actions: tuple[str, ...],
    places: tuple[str, ...],
    marks: tuple[str, ...],
    addresses: tuple[str, ...],
    for_s: float,
    author: str,
    reason: str,
    folder: Path,
    as_json: bool,
) -> int:
    """Add feedback on the actions of an INCIDENT, or by --actor and --action. There are no wildcards.

    The start of the incident's ID is enough if it is unique.
    """
    import secrets

    from sightline_core.suggestions import suggestion
    from sightline_secops.knowledge.marks import MARKS
    from sightline_secops.runtime.name_lookup import check_network, check_scope, load_detector, refuse_wildcards
    from sightline_secops.runtime.state import open_state

    if (incident is None) == (actor is None) or (actor is not None and not actions):
        raise click.UsageError("name either an incident, or --actor and at least one --action")
    for mark in marks:
        if mark not in MARKS:
            raise SightlineError(f"unknown mark `{mark}`", help=suggestion(mark, MARKS, "`explain ID` shows the marks"))
    journal, now = _open_journal(folder), time.time()
    refuse_wildcards([*places, *addresses])
    warnings = []
    with open_state(folder) as state:
        detector = load_detector(state)
        if incident is None:
            warnings = check_scope(state, detector, actor or "", actions)
    if incident is not None:
        stored = _read_incident(folder, incident)
        incident, actor, steps = stored.id, stored.actor, _choose_steps(stored, actions)
        actions = _unique(step.action for step in steps)
        places = places or _unique(step.place for step in steps)
        marks = marks or _unique(mark for step in steps for mark in step.marks)
        addresses = addresses or _unique(step.address for step in steps if step.address)
    name = f"feedback-{secrets.token_hex(4)}"
    scope = (actor or "", actions, places, marks)
    feedback = Feedback(name, *scope, now, now + for_s, author, reason, incident or "", addresses)
    journal.add(feedback, now)
    for warning in warnings + check_network(detector, feedback):
        Console.detect().warn(warning)
    return _print([journal.read()[name]], as_json=as_json)


@command.command("list")
@click.option("--all", "show_all", is_flag=True, help="Also what has expired or was revoked.")
@state_option
@json_option
def list_feedback(*, show_all: bool, folder: Path, as_json: bool) -> int:
    """List the feedback that is active."""
    entries, now = _open_journal(folder).read().values(), time.time()
    shown = [entry for entry in entries if show_all or (entry.did == "add" and now < entry.feedback.expires)]
    return _print(shown, as_json=as_json)


@command.command("revoke")
@click.argument("name", metavar="ID")
@_author_option
@_reason_option
@state_option
@json_option
def revoke(*, name: str, author: str, reason: str, folder: Path, as_json: bool) -> int:
    """Revoke feedback. It stays in the journal. ID may be a unique prefix."""
    from sightline_core.suggestions import suggestion
    from sightline_secops.runtime.name_lookup import complete_id

    journal = _open_journal(folder)
    entries = journal.read()
    name = complete_id(name, entries)
    entry = entries.get(name)
    if entry is None:
        help_text = suggestion(name, entries, "`sightline secops feedback list` shows the IDs")
        raise SightlineError(f"no feedback `{name}`", where=str(folder), help=help_text)
    if entry.did == "add":
        journal.revoke(entry.feedback, author, reason, time.time())
    return _print([journal.read()[name]], as_json=as_json)


def _open_journal(folder: Path) -> Journal:
    from sightline_secops.runtime.feedback_journal import Journal
    from sightline_secops.runtime.state import is_of_stopped_worker, require_state

    require_state(folder)
    if is_of_stopped_worker(folder):
        Console.detect().warn(
            f"{folder}: its worker is stopped, so the feedback here may be outdated, and changes have no effect until "
            "it starts; use the folder of the worker that scores the scope"
        )
    return Journal(folder)


def _read_incident(folder: Path, name: str) -> Incident:
    from sightline_secops.model.incidents import Incident
    from sightline_secops.runtime.finding_store import list_ids, read_finding
    from sightline_secops.runtime.name_lookup import complete_id
    from sightline_secops.runtime.state import open_state

    with open_state(folder) as state:
        incident = read_finding(state, complete_id(name.encode(errors="replace").decode(), list_ids(state)))
    if not isinstance(incident, Incident):
        help_text = "for a Sigma match, write a Sigma filter" if incident else "`sightline secops explain` lists them"
        raise SightlineError(f"no incident `{name}`", where=str(folder), help=help_text)
    return incident


def _choose_steps(incident: Incident, actions: Sequence[str]) -> list[Step]:
    """Return the steps with these actions, or all."""
    known = _unique(step.action for step in incident.timeline)
    for action in actions:
        if action not in known:
            raise SightlineError(f"the incident has no action `{action}`", help=f"it has: {', '.join(known)}")
    return [step for step in incident.timeline if not actions or step.action in actions]


def _unique(texts: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted(set(texts)))


def _print(entries: Sequence[Entry], *, as_json: bool) -> int:
    from dataclasses import asdict

    from sightline_secops.runtime.text import describe_feedback

    console = Console.detect()
    if as_json:
        data = [asdict(entry.feedback) | {"revoked": entry.did == "revoke"} for entry in entries]
        print_json(console, {"feedback": data})
    else:
        lines = [line for entry in entries for line in describe_feedback(entry, time.time())]
        console.out_lines("\n".join(lines) or "no feedback")
    return ExitCode.OK
