"""The codes of findings about maintenance windows."""

from sightline_core.codes import Code

INVALID_WINDOW = Code(
    "SYN020",
    "invalid maintenance window",
    "A field of `maintenance.yaml` is missing, unknown or invalid. The checks keep running. A runner keeps the windows "
    "that it has read before, and has none after a restart.",
    fix="Fix the marked place. `sightline journeys maintenance` shows when each window opens.",
)
UNUSED_NAME = Code(
    "SYN021",
    "maintenance window names an unknown journey or tag",
    "No journey or probe of the directory has this name or tag, so the one that was meant would run, and could page, "
    "during the maintenance.",
    fix="Correct the name, or remove it.",
)
