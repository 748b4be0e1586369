"""The contents of the small project."""

from datetime import UTC, datetime

START = datetime(2026, 6, 15, tzinfo=UTC)
BACKUP, REVIEW, POLICY = "iso27001:A.8.13", "ssdf:PW.7.2", "iso27001:A.5.1"
DECLARATION = {
    "controls": [POLICY, BACKUP],
    "owner": "Head of security",
    "statement": "Management approved it.",
    "date": "2026-06-01",
    "expires": "2026-06-17",
    "documents": ["policy.txt"],
}
HEAD = """\
import json
from sightline_compliance.checking import NotConfiguredError, Result, check
"""
PLUGIN = f"""{HEAD}
def examine(project, name):
    problems = json.loads(project.read(name + ".json"))
    if problems is None:
        raise NotConfiguredError("not set")
    return Result("1 file", problems, {{"found": problems}})

@check("backup", "Backups are made", controls={{"{BACKUP}": "Copies exist."}}, max_age="5d")
def backup(project):
    return examine(project, "backup")

@check("restore", "Backups restore", controls={{"{BACKUP}": "Copies work."}}, fix="Repair it.", max_age="30d")
def restore(project):
    return examine(project, "restore")

@check("review", "Code is reviewed", controls={{"{REVIEW}": "People review.", "samm:I-SB-1-A": "A part."}})
def review(project):
    return examine(project, "review")
"""
