"""List the incidents, show one in full, or show what is normal for an actor.

WHAT is the ID of an incident or Sigma match, or an actor; the start of an ID or a part of a name is enough if it is
unique. It works while `watch` runs, and shows its last checkpoint.
"""

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_secops.commands._options import json_option, print_json, state_option

if TYPE_CHECKING:
    from sightline_secops.detection.detector import Detector
    from sightline_secops.runtime.state import State


@click.command("explain", help=__doc__)
@click.argument("what", required=False)
@state_option
@json_option
def command(*, what: str | None, folder: Path, as_json: bool) -> int:
    """Print the list, a finding or an actor."""
    from sightline_secops.runtime.state import open_state

    console = Console.detect()
    with open_state(folder) as state:
        data, lines = _list(state, None) if what is None else _describe(state, what.encode(errors="replace").decode())
    if as_json:
        print_json(console, data)
    else:
        console.out_lines("\n".join(lines))
        if any(incident["status"] != "raised" for incident in data.get("incidents", ())):
            console.note("only `raised` incidents notify; for each of the others, `explain ID` says why it did not")
    return ExitCode.OK


def _list(state: State, actor: str | None) -> tuple[dict[str, Any], list[str]]:
    from dataclasses import asdict

    from sightline_secops.model.incidents import Incident
    from sightline_secops.runtime.finding_store import list_findings
    from sightline_secops.runtime.text import count_statuses, summarise_finding
    from sightline_secops.sigma.matches import Match

    incidents, matches = (
        list(list_findings(state, Incident, actor=actor)),
        list(list_findings(state, Match, actor=actor)),
    )
    lines = [*map(summarise_finding, incidents), count_statuses(incident.status for incident in incidents)]
    if matches:
        lines += ["", "Sigma rules", *map(summarise_finding, matches)]
    return {
        "incidents": [asdict(incident) for incident in incidents],
        "matches": [asdict(match) for match in matches],
    }, lines


def _describe(state: State, what: str) -> tuple[dict[str, Any], list[str]]:
    from dataclasses import asdict
    from functools import cache

    from sightline_core.outputs.log import visible
    from sightline_secops.model.incidents import Incident
    from sightline_secops.runtime.finding_store import read_finding
    from sightline_secops.runtime.text import describe_finding, explain_status

    @cache
    def load() -> Detector:
        # The snapshot may be large, and most incidents are explained without it.
        from sightline_secops.runtime.name_lookup import load_detector

        return load_detector(state)

    finding = read_finding(state, what)
    if finding is None:
        from sightline_secops.runtime.name_lookup import complete_name

        what = complete_name(state, load(), what)
        finding = read_finding(state, what)
    if isinstance(finding, Incident):
        return {"incident": asdict(finding)}, describe_finding(finding, status=explain_status(finding, state, load))
    if finding:
        return {"match": asdict(finding)}, describe_finding(finding)
    profile, (data, lines) = load().describe(what), _list(state, what)
    normal = [f"What is normal for {what}", *(f"  {line}" for line in profile), ""]
    return {"actor": what, "profile": profile, **data}, [*map(visible, normal), *lines]
