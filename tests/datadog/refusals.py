"""What Datadog refuses according to public reports: for each, our own smallest document and an accepted twin."""

from typing import Any, NamedTuple

from sightline_datadog.documents import Document, Kind

PROVIDER = "https://github.com/DataDog/terraform-provider-datadog"
OPERATOR = "https://github.com/DataDog/datadog-operator"
KENNEL = "https://github.com/grosser/kennel"
KENNEL_MONITOR = f"{KENNEL}/blob/4009aa4/lib/kennel/models/monitor.rb"
KENNEL_SLO = f"{KENNEL}/blob/4009aa4/lib/kennel/models/slo.rb"
PROVIDER_DOCS = f"{PROVIDER}/blob/701d55bc4/docs/resources"
DOCS = "https://docs.datadoghq.com"


class Refusal(NamedTuple):
    """A refusal. `answer` is a part of Datadog's error, if the source quotes it; `beside` is what both refer to."""

    name: str
    source: str
    code: str
    refused: Document
    accepted: Document
    answer: str = ""
    beside: tuple[Document, ...] = ()


SIZE = "avg(last_5m):avg:queue.size{env:prod} > 50"
GROUPED = "avg(last_5m):avg:queue.size{env:prod} by {queue,host} > 50"
CHECK = '"queue.up".over("*").by("host").last(3).count_by_status()'
EVENTS = 'events("source:queue").rollup("count").last("5m") > 5'
ANOMALY = "avg(last_1d):anomalies(avg:queue.size{*}, 'basic', 2, alert_window='last_4h') >= 0.5"
FILLED = "avg(last_5m):default_zero(avg:queue.size{*}) > 50"
BURN = 'burn_rate("${slo:orders}").over("30d").long_window("1h").short_window("5m") > '
NOTE = {"type": "note", "content": "Queues"}
GROUP = {"type": "group", "layout_type": "ordered", "widgets": []}
PLACE = {"x": 0, "y": 0, "width": 4, "height": 2}
REQUEST = {"method": "GET", "url": "https://shop.example/"}


def monitor(query: str = SIZE, kind: str = "query alert", key: str = "queue", message: str = "", **options: Any):
    body = {"name": key, "type": kind, "query": query, "message": message, "options": options}
    return Document(Kind.MONITOR, key, body)


def filtered(where: str) -> Document:
    return monitor(SIZE.replace("env:prod", where))


def anomaly(trigger: str, recovery: str) -> Document:
    return monitor(ANOMALY, threshold_windows={"trigger_window": trigger, "recovery_window": recovery})


def composite(parts, key: str = "all", **options: Any) -> Document:
    return monitor(" && ".join(f"${{monitor:{part.key}}}" for part in parts), "composite", key, **options)


def slo(target: float = 90, warning: float | None = None, where: str = "*", **fields: Any) -> Document:
    threshold = {"timeframe": "30d", "target": target} | ({"warning": warning} if warning else {})
    query = {"numerator": f"sum:orders.good{{{where}}}.as_count()", "denominator": "sum:orders.all{*}.as_count()"}
    body = {"name": "orders", "type": "metric", "thresholds": [threshold], "query": query}
    return Document(Kind.SLO, "orders", body | fields)


def uptime(parts, **fields: Any) -> Document:
    ids = [f"${{monitor:{part.key}}}" for part in parts]
    body = {"name": "up", "type": "monitor", "thresholds": slo().body["thresholds"], "monitor_ids": ids}
    return Document(Kind.SLO, "up", body | fields)


def dashboard(layout_type: str, definition: dict[str, Any] = NOTE, layout: Any = PLACE, **fields: Any) -> Document:
    widget = {"definition": definition} | ({"layout": layout} if layout else {})
    body = {"title": "Queues", "layout_type": layout_type, "widgets": [widget]}
    return Document(Kind.DASHBOARD, "queues", body | fields)


def stream(event_size: str) -> Document:
    query = {"data_source": "event_stream", "query_string": "", "event_size": event_size}
    request = {"response_format": "event_list", "columns": [{"field": "source", "width": "auto"}], "query": query}
    return dashboard("ordered", {"type": "list_stream", "requests": [request]})


def distribution(**request: Any) -> Document:
    return dashboard("ordered", {"type": "distribution", "requests": [{"style": {"palette": "cool"}, **request}]})


def synthetic(kind: str = "api", operator: str = "lessThan", **options: Any) -> Document:
    assertions = [{"type": "responseTime", "operator": operator, "target": 500}] if kind == "api" else []
    body = {"name": "shop", "type": kind, "message": "", "locations": ["aws:eu-west-1"], "options": options}
    return Document(Kind.SYNTHETICS, "shop", body | {"config": {"request": REQUEST, "assertions": assertions}})


PARTS = tuple(monitor(GROUPED, key=f"part{number}") for number in range(11))
INNER = composite(PARTS[:2], "inner")
LOGS = monitor('logs("status:error").index("*").rollup("count").last("5m") > 5', "log alert", "errors")

REPORTED = (
    Refusal(
        "mixed filter", "https://github.com/DataDog/documentation/issues/23070", "DDC046",
        filtered("env:prod AND !queue:mail"), filtered("env:prod AND NOT queue:mail"), "cannot be mixed with ','",
    ),
    Refusal(
        "no comparison", f"{PROVIDER}/issues/1687", "DDC010",
        monitor(LOGS.body["query"].removesuffix(" > 5"), "log alert"), LOGS, "invalid operator specified",
    ),
    Refusal(
        "query in quotes", f"{PROVIDER}/issues/2501", "DDC010",
        monitor(f'"{SIZE}"'), monitor(), "The value provided for parameter 'query' is invalid",
    ),
    Refusal(
        "query of another type", f"{OPERATOR}/issues/421", "DDC010",
        monitor(EVENTS), monitor(EVENTS, "event-v2 alert"), "The value provided for parameter 'query' is invalid",
    ),
    Refusal(
        "critical differs from the query", f"{OPERATOR}/issues/2106", "DDC012",
        monitor(thresholds={"critical": 60}), monitor(thresholds={"critical": 50}),
        "does not match that used in the query",
    ),
    Refusal(
        "warning without critical", f"{OPERATOR}/issues/2106", "DDC012",
        monitor(thresholds={"warning": 30}), monitor(thresholds={"warning": 30, "critical": 50}),
        "Alert status is required.",
    ),
    Refusal(
        "warning beyond critical", KENNEL_MONITOR, "DDC012",
        monitor(thresholds={"warning": 70, "critical": 50}), monitor(thresholds={"warning": 49, "critical": 50}),
        "Warning threshold (70.0) must be less than the alert threshold (50.0) with > comparison.",
    ),
    Refusal(
        "burn rate above the maximum", f"{PROVIDER}/issues/1093", "DDC011",
        monitor(BURN + "14.4", "slo alert"), monitor(BURN + "9", "slo alert"),
        "Alert threshold (14.4) must be in range 0 to 10.0", (slo(),),
    ),
    Refusal(
        "group delay without groups", f"{OPERATOR}/pull/842", "DDC021",
        monitor(new_group_delay=60), monitor(GROUPED, new_group_delay=60), "can only be used for multi-alert monitors",
    ),
    Refusal(
        "occurrences without an interval", f"{PROVIDER}/pull/2820", "DDC022",
        monitor(renotify_occurrences=2), monitor(renotify_occurrences=2, renotify_interval=60),
        "can only be used if renotify_interval is set",
    ),
    Refusal(
        "notify_by with all groups", f"{PROVIDER}/issues/2102", "DDC026",
        monitor(GROUPED, notify_by=["host", "queue"]), monitor(GROUPED, notify_by=["queue"]),
        "may not include all of the query's group keys",
    ),
    Refusal(
        "timeout above a day", "https://github.com/cloudposse/terraform-datadog-platform/issues/63", "DDC024",
        monitor(timeout_h=25), monitor(timeout_h=24),
    ),
    Refusal(
        "calendar window without its query", f"{KENNEL}/pull/268", "DDC023",
        monitor(scheduling_options={"evaluation_window": {"hour_starts": 0}}),
        monitor(SIZE.replace("last_5m", "current_1h"), scheduling_options={"evaluation_window": {"hour_starts": 0}}),
    ),
    Refusal(
        "no data for longer than groups are kept", KENNEL_MONITOR, "DDC020",
        monitor(GROUPED, notify_no_data=True, no_data_timeframe=1441),
        monitor(GROUPED, notify_no_data=True, no_data_timeframe=1440), "must not exceed group retention",
    ),
    Refusal(
        "message ends inside a tag", f"{PROVIDER}/issues/1882", "DDC045",
        monitor(message="{{#is_alert}}Full.{{/is_alert"), monitor(message="{{#is_alert}}Full.{{/is_alert}}"),
    ),
    Refusal(
        "service check without groups", f"{PROVIDER}/issues/1321", "DDC041",
        monitor(CHECK.replace('.by("host")', ""), "service check"),
        monitor(CHECK.replace("host", "*"), "service check"),
        "A grouping must be specified for custom checks",
    ),
    Refusal(
        "service check reads too few statuses", f"{PROVIDER}/issues/1202", "DDC041",
        monitor(CHECK, "service check", thresholds={"critical": 4}),
        monitor(CHECK, "service check", thresholds={"critical": 3}), "Last field should be larger than or equal to",
    ),
    Refusal(
        "retired type of event monitor", f"{PROVIDER}/issues/1426", "DDC042",
        monitor(EVENTS, "event alert"), monitor(EVENTS, "event-v2 alert"), "'event alert' type is not supported",
    ),
    Refusal(
        "recovery threshold of an event monitor", f"{PROVIDER}/issues/1401", "DDC042",
        monitor(EVENTS, "event-v2 alert", thresholds={"critical": 5, "critical_recovery": 0}),
        monitor(EVENTS, "event-v2 alert", thresholds={"critical": 5}),
        "Invalid threshold statuses found: critical_recovery.",
    ),
    Refusal(
        "trigger window differs from the query", f"{OPERATOR}/pull/408", "DDC043",
        anomaly("last_3h", "last_4h"), anomaly("last_4h", "last_4h"), "must match trigger window monitor option",
    ),
    Refusal(
        "recovery window too short", "https://github.com/DataDog/datadog-api-client-typescript/issues/754", "DDC043",
        anomaly("last_4h", "last_120m"), anomaly("last_4h", "last_121m"), "simultaneously in alert and alert recovery",
    ),
    Refusal(
        "target of 100", KENNEL_SLO, "DDC013",
        slo(100), slo(99.999), "target must be a positive number between (0.0, 100.0)",
    ),
    Refusal(
        "SLO of a log monitor", f"{PROVIDER}/issues/579", "DDC015",
        uptime([LOGS]), uptime(PARTS[:1]), "monitors not found or not supported SLO", (LOGS, PARTS[0]),
    ),
    Refusal(
        "free widget without a position", "https://github.com/DataDog/datadogpy/issues/410", "DDC027",
        dashboard("free", layout=None), dashboard("free"),
    ),
    Refusal(
        "position without x", f"{PROVIDER}/issues/3750", "DDC008",
        dashboard("ordered", layout={"y": 0, "width": 4, "height": 2}, reflow_type="fixed"),
        dashboard("ordered", reflow_type="fixed"),
    ),
    Refusal(
        "reflow of a free layout", f"{KENNEL}/commit/048d3ec", "DDC027",
        dashboard("free", reflow_type="fixed"), dashboard("free"),
    ),
    Refusal(
        "group in a free layout", f"{PROVIDER}/issues/1304", "DDC027",
        dashboard("free", GROUP), dashboard("ordered", GROUP),
    ),
    Refusal("empty event size", f"{PROVIDER}/issues/1753", "DDC047", stream(""), stream("s")),
    Refusal(
        "distribution without a query", f"{PROVIDER}/issues/2243", "DDC047",
        distribution(), distribution(q="avg:queue.size{*} by {host}"),
    ),
    Refusal("test without an interval", f"{PROVIDER}/pull/1020", "DDC029", synthetic(), synthetic(tick_every=60)),
    Refusal(
        "browser test without devices", f"{PROVIDER}/pull/1215", "DDC029",
        synthetic("browser", tick_every=900), synthetic("browser", tick_every=900, device_ids=["chrome.laptop_large"]),
    ),
    Refusal(
        "unknown operator of an assertion", f"{PROVIDER}/issues/218", "DDC007",
        synthetic(operator="less than", tick_every=60), synthetic(tick_every=60),
    ),
)  # fmt: skip
"""Somebody reports that Datadog refused it."""

DOCUMENTED = (
    Refusal(
        "two options for missing data", KENNEL_MONITOR, "DDC020",
        monitor(on_missing_data="resolve", no_data_timeframe=10), monitor(on_missing_data="resolve"),
    ),
    Refusal(
        "missing data of a composite", KENNEL_MONITOR, "DDC020",
        composite(PARTS[:2], on_missing_data="resolve"), composite(PARTS[:2]), beside=PARTS[:2],
    ),
    Refusal(
        "missing data with default_zero", KENNEL_MONITOR, "DDC020",
        monitor(FILLED, on_missing_data="resolve"), monitor(FILLED, on_missing_data="default"),
    ),
    Refusal(
        "two ways to resolve", KENNEL_MONITOR, "DDC020",
        monitor(on_missing_data="resolve", timeout_h=1), monitor(on_missing_data="resolve", timeout_h=0),
    ),
    Refusal(
        "notify_by with another tag", f"{PROVIDER_DOCS}/monitor.md", "DDC026",
        monitor(GROUPED, notify_by=["zone"]), monitor(GROUPED, notify_by=["*"]),
    ),
    Refusal(
        "composite of 11 monitors", f"{DOCS}/monitors/types/composite/", "DDC044",
        composite(PARTS), composite(PARTS[:10]), beside=PARTS,
    ),
    Refusal(
        "composite of a composite", f"{DOCS}/monitors/types/composite/", "DDC044",
        composite([INNER, PARTS[2]]), composite(PARTS[:3]), beside=(*PARTS[:3], INNER),
    ),
    Refusal(
        "mixed filter of an SLO", f"{DOCS}/metrics/advanced-filtering/", "DDC046",
        slo(where="env:prod,code IN (200,201)"), slo(where="env:prod AND code IN (200,201)"),
    ),
    Refusal("warning below the target", KENNEL_SLO, "DDC013", slo(99, 98), slo(99, 99.5)),
    Refusal("warning of 100", f"{PROVIDER_DOCS}/service_level_objective.md", "DDC013", slo(99, 100), slo(99, 99.999)),
    Refusal("SLO without a threshold", KENNEL_SLO, "DDC013", slo(thresholds=[]), slo()),
    Refusal(
        "groups of several monitors", "https://github.com/DataDog/documentation/pull/14921", "DDC015",
        uptime(PARTS[:2], groups=["queue:mail"]), uptime(PARTS[:1], groups=["queue:mail"]), beside=PARTS[:2],
    ),
)  # fmt: skip
"""Datadog's documentation or kennel's validation rules it out, without quoting an error."""

REFUSALS = REPORTED + DOCUMENTED
