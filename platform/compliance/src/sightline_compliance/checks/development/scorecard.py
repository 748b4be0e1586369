"""The check of OpenSSF Scorecard's results."""

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude_by_control
from sightline_compliance.collectors.development.binding import Origin, bind
from sightline_compliance.collectors.development.input_files import parse_time, read_json
from sightline_compliance.collectors.development.product import compare_repository
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text

_CONTROLS = {
    "Branch-Protection": ("ssdf:PS.1.1", "iso27001:A.8.4"),
    "Code-Review": ("ssdf:PW.7.2", "iso27001:A.8.32"),
    "Dangerous-Workflow": ("samm:I-SB-2-A",),
    "Token-Permissions": ("ssdf:PO.3.2",),
    "Pinned-Dependencies": ("iso27001:A.5.21",),
    "Vulnerabilities": ("ssdf:PW.4.4",),
    "Security-Policy": ("ssdf:RV.1.3",),
    "Dependency-Update-Tool": ("ssdf:PW.4.1",),
    "Fuzzing": ("samm:V-RT-1-B",),
    "SAST": ("samm:V-ST-1-A",),
}
_DETECTORS = frozenset({"Dependency-Update-Tool", "Fuzzing", "SAST"})
"""They recognise only some tools, so a low score shows nothing."""
_ADVICE = "run Scorecard on the product's repository, and name that in `development.source` or `github.repository`"


@check(
    "scorecard",
    "OpenSSF Scorecard recently gave the repository the required scores",
    controls={name: f"Scorecard's {part} has the required score." for part, own in _CONTROLS.items() for name in own},
    fix="`scorecard --show-details` says what lowers a score.",
    supplementary=True,
)
def check_scorecard(project: Project) -> Result:
    """Give each score to its controls. The score -1 means that Scorecard could not tell."""
    least = project.development.scorecard.min_score
    name = require(project.development.scorecard.results, "development.scorecard.results")
    document = read_json(project, name)
    repository, time = pick_text(document, "repo", "name"), parse_time(pick(document, "date"))
    scores = {pick_text(entry, "name"): pick(entry, "score") for entry in pick_list(document, "checks")}
    if not (repository and time and all(score in range(-1, 11) for score in scores.values())):
        why = "it needs `repo`, `date` and `checks` with scores"
        raise SightlineError("not a Scorecard report", where=name, why=why, help="use `scorecard --format json`")
    decided = [part for part in _CONTROLS if scores.get(part, -1) >= (least if part in _DETECTORS else 0)]
    subject = compare_repository(project, repository, [pick_text(document, "repo", "commit")])
    problems = list(bind(project, Origin(name, time, subject, len(decided), _ADVICE)))
    problems += [
        Problem(part, f"the score is {scores[part]}, below {least}", controls=_CONTROLS[part])
        for part in decided
        if scores[part] < least
    ]
    others = ", ".join(part for part in _CONTROLS if part not in decided)
    summary = f"{len(decided)} of {len(_CONTROLS)} scores of {repository}" + (others and f"; no verdict on {others}")
    controls = [control for part in decided for control in _CONTROLS[part]]
    return conclude_by_control(project, "scorecard", summary, problems, controls, scores=scores, min_score=least)
