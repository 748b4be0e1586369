"""The codes of findings in test files."""

from sightline_core.codes import Code

BAD_FORM = Code(
    "DDT001",
    "invalid test file",
    "The test file has an unknown field, lacks one, or has a value of the wrong type.",
    fix="`sightline schema monitor-test` lists all fields.",
)
BAD_VALUES = Code(
    "DDT002",
    "invalid series",
    "The values of a metric, a service check or events are not valid.",
    fix="Write steps such as `7`, `5x10`, `0+10x30` and `_x5`, and statuses such as `OKx10 CRITICALx3`.",
)
UNKNOWN_MONITOR = Code(
    "DDT003",
    "unknown monitor in a test",
    "The test refers to a monitor that is not among the documents.",
    fix="Use the key of a monitor: the middle part of `monitor.<key>.json`, or its name under `monitors`.",
)
BAD_TIME = Code(
    "DDT004",
    "invalid time or state",
    "The value is not a valid time, duration or state.",
    fix=(
        "Write times such as `90s`, `5m`, `1h30m` or `5m..1h`, from the start of the test. States are OK,"
        " WARN, ALERT, NO DATA and NOT EVALUATED."
    ),
)
UNUSED_SERIES = Code(
    "DDT005",
    "unused series",
    "No monitor uses this series. If its name is misspelt, the monitor has no data and the test may pass by accident.",
    fix="Use the metric, check or event source of the monitor.",
)
NOT_AS_EXPECTED = Code(
    "DDT006",
    "unexpected state or notification",
    "The monitor had another state, or sent another notification, than the test expects.",
    fix="Compare with the timeline above the findings, then fix the monitor or the test.",
)
BAD_MESSAGE = Code(
    "DDT007",
    "unknown variable in a message",
    "The message of a notification uses an unknown variable, or has a block that is not closed. "
    "Datadog would show nothing in its place.",
    fix="Use Datadog's message variables, and tags that the query is grouped by.",
)
NO_DOCUMENTS = Code(
    "DDT008",
    "documents not found",
    "The documents named by the test file do not exist.",
    fix="Use a file or directory relative to the test file.",
)
