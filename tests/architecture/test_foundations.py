"""Each foundation exists once: the code that marks a copy occurs only in the listed modules."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]

# What to use: a regular expression that marks a copy, and the modules that may match it.
FOUNDATIONS = {
    "format_table": (
        r"\.[lr]just\b|:[<>]\{",
        {
            "sightline_core.outputs.tables",
            "sightline_core.commands",  # click lays out the help
            "sightline_core.diagnostic_printer",  # line numbers
            "sightline_compliance.reports.terminal",  # labels of a fixed width
            "sightline_investigation.output.text",  # likewise
            "sightline_slo.explanation.text",  # the axis of a chart
        },
    ),
    "markdown.table": (r'"\| ?---|f"\| ', {"sightline_core.outputs.markdown"}),
    "format_time or format_timestamp": (
        r"(strftime\(.*|:)%Y-%m-%d.{1,4}%H",
        {
            "sightline_investigation.output.phrases",  # seconds, and no date on the same day
            "sightline_local.api.search_records",  # milliseconds, as Datadog's API
            "sightline_telemetry.logs",  # fractions of a second, cached for speed
            "sightline_vault.commands.snapshots.list",  # scripts may split its lines into fields
        },
    ),
    "format_elapsed": (
        r'\("(hour|h)", (3600|_?HOUR)|\((3600|_?HOUR), "hour"\)',
        {"sightline_core.outputs.times"},
    ),
    "format_size": (r'(//|>>)[^{}\n]*\} [KMG]i?B|"[KM]iB"', {"sightline_core.quantities"}),
    "remove_login or mask_logins": (
        r"""\(\?<=:?//\)|["']:?//\[\^/(\\s|\?#)?\][*+]@|netloc\.rpartition\("@"\)""",
        {
            "sightline_core.outputs.urls",
            "sightline_slo.status.server_connection",  # sends the login as a header
        },
    ),
    "a conditional instead of a product": (r"""["'\]] \* (bool\(|any\(|\(not |\(\S+ (==|!=|<|>|in|is) )""", set()),
    "dump_junit": (r'Element\([^)]*"test(suite|case)|</test(suite|case)', {"sightline_core.outputs.junit"}),
    "the GitHub client": (r"application/vnd\.github|X-GitHub-Api-Version", {"sightline_datadog.forge.github"}),
    "read_series": (
        r'"/api/v1/query"|"pointlist"',
        {
            "sightline_datadog.series",
            "sightline_local.api.queries",  # serves it
            "sightline_local.terminal.commands",  # shows the backend's own answer, for any number of queries
        },
    ),
    "run_program": (
        r"subprocess\.(run|call|check_\w+|get\w*output)\b|from subprocess import|os\.(system|popen)\(",
        {
            "sightline_core.programs",
            "sightline_eks.commands.connect",  # runs in the terminal until Ctrl-C
            "sightline_synthetics.probes.response_checks",  # Python itself, in a session that Ctrl-C does not reach
        },
    ),
    "pause_collection": (r"\bgc\.(disable|enable)\(", {"sightline_core.garbage_collector"}),
    "find_program": (
        r"shutil\.which|from shutil import .*which",
        {
            "sightline_core.programs",
            "sightline_demo.summary",  # prints a command for the user's shell
            "sightline_drills.actions",  # the user's own commands have no override
            "sightline_synthetics.journeys.browser",  # Chromium has several names, and one variable
            "sightline_synthetics.recorder.codegen",  # likewise
        },
    ),
    "build_pod_security and CONTAINER_SECURITY": (
        r'"(runAsNonRoot|allowPrivilegeEscalation|readOnlyRootFilesystem)": (True|False)',
        {"sightline_kube.builders"},
    ),
    "build_spread_constraint": (r'"maxSkew":', {"sightline_kube.builders"}),
    "build_network_policy": (r'"(policyTypes|podSelector)":', {"sightline_kube.network_policies"}),
    "list_monitors or walk_pages": (
        r'"/api/v1/monitor"',
        {
            "sightline_datadog.sync.endpoints",
            "sightline_investigation.sources.datadog.alerts",  # names it in the gaps of an answer
            "sightline_datadog.scopes",  # recognises the requests about log monitors
            "sightline_local.api.monitors",  # serves it
            "sightline_local.api.permissions",  # reads the bodies of those requests
        },
    ),
    "ParsedMonitor": (
        r'(GUARD_PARTS\.|(WINDOW_PART|COMBINED_PAGE) in |== WINDOW_PART)|findall\(r"(\\b)?\\d\+(\\b)?", .*quer',
        {"sightline_datadog.monitor_roles"},
    ),
    "matches_scope and selects_monitor": (
        r'get\("monitor_id"\) is not None|\.split\(" AND "\)|" AND "\.join\(selector',
        {
            "sightline_datadog.evaluate.scopes",
            "sightline_local.api.downtimes_v2",  # stores a scope in the form of API v1
            "sightline_audit.health.mutes",  # recognises the parts of that form in `silenced`
        },
    ),
    "identify and match_objects": (
        r'\["sightline_key"\]|follow_key\(.*mark\.key',
        {"sightline_datadog.ownership", "sightline_datadog.sync.moves"},
    ),
    "build_monitor": (
        r'"type": "((query|metric|log|slo) alert|service check|composite)"|"thresholds": \{"|"renotify_statuses":',
        {"sightline_datadog.monitors"},
    ),
}


@pytest.fixture(scope="module")
def sources():
    return {
        ".".join(file.relative_to(folder).with_suffix("").parts): file.read_text()
        for folder in (*ROOT.glob("[a-z]*/src"), *ROOT.glob("[a-z]*/*/src"))
        for file in folder.glob("sightline_*/**/*.py")
    }


@pytest.mark.slow
@pytest.mark.parametrize("foundation", FOUNDATIONS)
def test_a_foundation_has_no_copy(foundation, sources):
    """A listed module must match, too, so that neither a pattern nor an exception becomes stale."""
    pattern, allowed = FOUNDATIONS[foundation]
    assert {module for module, text in sources.items() if re.search(pattern, text)} == allowed, f"use {foundation}"
