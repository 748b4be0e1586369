"""Error codes for the syntax of specs. The codes of other checks are defined next to each check."""

from sightline_core.codes import Code

UNKNOWN_VERSION = Code(
    "SLO001",
    "unsupported version",
    "`version:` is missing, or its value is not supported.",
    fix="Begin each document with `version: sightline/v1`.",
)
UNKNOWN_KEY = Code(
    "SLO002",
    "unknown field",
    "The field is unknown here. A misspelt `page_alert` would otherwise be ignored without notice.",
    fix="Use the suggested name, or move the field to the mapping where it belongs.",
)
MISSING_KEY = Code(
    "SLO003",
    "missing field",
    "A required field is missing.",
    fix="Add it to the mapping that is shown.",
)
WRONG_TYPE = Code(
    "SLO004",
    "wrong type",
    "The value has the wrong type, such as a number instead of a string. YAML reads unquoted `on`, "
    "`1.20` and `2024-01-01` as something other than strings.",
    fix="Write numbers without quotes and units. Quote strings that look like numbers, dates or booleans.",
)
EITHER_OR = Code(
    "SLO005",
    "conflicting or missing alternatives",
    "Some fields exclude each other, and one of them is required, such as `error_query` and `good_query`.",
    fix="Keep exactly one of them.",
)
BAD_NAME = Code(
    "SLO006",
    "invalid name",
    "Names become tags and file names. They may have lower-case letters, digits and hyphens only.",
    fix="Use lower-case letters, digits and hyphens, with a letter or digit at both ends.",
)
UNKNOWN_VARIABLE = Code(
    "SLO007",
    "undefined variable",
    "A query uses `${name}`, but the variable is not set.",
    fix="Set it under `vars:`, or with `--var name=value`.",
)
BAD_HANDLE = Code(
    "SLO008",
    "invalid notification handle",
    "An entry of `notify:` must begin with `@`. Otherwise the monitor notifies nobody.",
    fix='Write the handle as in Datadog, in quotes: `"@slack-payments"`.',
)
BAD_DURATION = Code(
    "SLO009",
    "invalid duration",
    "A duration is an integer with one of `s`, `m`, `h`, `d`, `w`, such as `30d`, `1h` or `5m`. "
    "`within` is in `ms`, `s` or `m`, such as `300ms`.",
    fix="Add the unit to the number.",
)
BAD_FORM = Code(
    "SLO018",
    "invalid value",
    "The value has the wrong format, or is not one of the allowed values.",
    fix="Change the value as the help line says.",
)
NOT_SENT = Code(
    "SLO019",
    "unknown metric or attribute",
    "`http`, `kpi` and `journey` use the metrics of Sightline's telemetry. This metric, attribute or "
    "histogram bucket is not one of them, so the SLO would have no data. `otel` has a list of standard metrics.",
    fix="Use the suggested name. For other metrics, use `events:` with your own queries.",
)
BAD_CALENDAR = Code(
    "SLO020",
    "invalid maintenance calendar",
    "A maintenance window requires a local time such as `2026-01-31T02:00`, a time zone such as "
    "`Europe/Rome` and, if it recurs, an RFC 5545 rule such as `FREQ=WEEKLY;BYDAY=SU`.",
    fix="Use the format that the help line shows.",
)
BAD_PLUGIN = Code(
    "SLO029",
    "SLI plugin failed",
    "The SLI plugin does not exist, or failed. Plugins are Python files whose name ends in `plugin.py`.",
    fix="Set the plugin's directory with `--plugins`, or write the query yourself.",
)
UNKNOWN_OBJECT = Code(
    "SLO080",
    "unknown OpenSLO object",
    "An OpenSLO document refers to another object that was not found in any of the files.",
    fix="Fix the name, or add the file with the object: `sightline slo validate slos/ shared/`.",
)
BAD_TEST = Code(
    "SLO060",
    "invalid test of an SLO",
    "An entry of `tests:` has an invalid series or expectation. A series has steps of VALUExDURATION."
    " Traffic is a rate (`600/m`); errors are a rate or a percentage (`20%`); `0%..20%x1h` increases "
    "evenly and `100~1000x1d` goes up and down. Each severity expects `none` or a time: `expect: {page: none}`. "
    "`5m..8m, resets 1m..5m` is the time from the start of the errors to the alert, and from their end "
    "to its recovery. Severities that are not listed must not trigger.",
    fix="Fix the marked part. `on: datadog` or `on: prometheus` limits a test to one backend.",
)
