import json

from sightline_compliance.checking import Result, check


@check("on-call", "Every team has an on-call schedule", controls={"iso27001:A.5.24": "Somebody responds."})
def check_on_call(project):
    teams = json.loads(project.read("on-call.json"))
    problems = [f"{team} has no schedule" for team, schedule in teams.items() if not schedule]
    return Result(f"{len(teams)} teams", problems if teams else ["there is no team"])
