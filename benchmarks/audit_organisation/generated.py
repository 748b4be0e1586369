"""500 monitors made from the corpus's queries: faults, healthy ones that look faulty, and ordinary ones."""

import re
from dataclasses import replace
from random import Random

from model import DAY, HOUR, NOW, START, WEEK, Case, Stream

LEAF = re.compile(r"(?:avg|sum|min|max):([\w.]+)\{([^}]*)\}(?: by \{([^}]*)\})?((?:\.\w+\([^)]*\))*)")
TEAMS = ("payments", "platform", "storage", "search", "identity", "data")
HANDLES = ("@slack-{}-alerts", "@pagerduty-{}", "@{}@example.com", "@opsgenie-{}", "@webhook-{}", "@team-{}")
# Patterns of the queries that suit a variant.
GAUGE, COUNT = r"^(?!.*(perc|pct|cpu|ratio|util|usage|rate|status)).*\}$", r"as_count\(\)$"
ERRORS, ANY = r"^[^{]*(err|fail|drop|reject|timeout|evict|miss|block|cancel|restart)", ""
# (expected, kind, pattern, {variant: number}); those with few suitable queries choose first.
PLAN = [
    ("cannot fire", "threshold out of range", r"system\.cpu\.(user|iowait)|disk_percent", {"over 100 percent": 1}),
    ("healthy", "odd threshold", "process.cpu_usage", {"several cores": 2}),
    ("healthy", "nothing fails", ERRORS, {"never sent": 6, "rare errors": 7, "bug fixed": 3, "zeros": 4}),
    ("healthy", "nothing fails", COUNT, {"no error tag": 5, "empty numerator": 4}),
    ("cannot fire", "threshold out of range", COUNT, {"negative count": 1, "share as percent": 1}),
    ("cannot fire", "metric stopped", GAUGE, {"stopped": 1, "stopped behind zeros": 1, "nightly stopped": 1}),
    ("cannot fire", "metric stopped", GAUGE, {"metric renamed": 2}),
    ("cannot fire", "metric stopped", COUNT, {"denominator stopped": 1}),
    ("cannot fire", "tag gone", GAUGE, {"env renamed": 1, "service renamed": 1, "key renamed": 1, "typo": 1}),
    ("cannot fire", "tag gone", COUNT, {"env renamed": 1}),
    ("cannot fire", "group gone", GAUGE, {"group dropped": 2, "group renamed": 1}),
    ("cannot fire", "full window on sparse data", GAUGE, {"never full": 2, "slowed down": 1}),
    ("cannot fire", "late data", GAUGE, {"late": 2, "delay too short": 1}),
    ("reaches nobody", "muted without end", ANY, {"silenced": 1, "endless downtime": 1, "downtime by tag": 1}),
    ("reaches nobody", "no handle", ANY, {"no handle": 1, "no at sign": 1, "only on recovery": 1}),
    ("noisy", "flaps", GAUGE, {"flaps": 2}),
    ("noisy", "alerts for weeks", GAUGE, {"stuck": 2}),
    ("healthy", "crossed once", GAUGE, {"crossed today": 10, "crossed this week": 7, "alerts now": 2}),
    ("healthy", "crossed once", COUNT, {"crossed today": 3, "crossed this week": 3}),
    ("healthy", "sparse", GAUGE, {"slow": 12, "irregular": 8, "nightly": 10, "weekly": 6, "office hours": 8}),
    ("healthy", "sparse", COUNT, {"office hours": 5, "nightly": 3}),
    ("healthy", "late but covered", GAUGE, {"delayed": 8, "long window": 4}),
    ("healthy", "data changed", GAUGE, {"pod replaced": 8, "both spellings": 3, "past gap": 4, "new": 4}),
    ("healthy", "odd threshold", GAUGE, {"heartbeat": 3, "far threshold": 6, "up flag": 5, "falls": 3}),
    ("healthy", "odd threshold", COUNT, {"share": 4}),
    ("healthy", "partly muted", ANY, {"maintenance": 3, "every night": 3, "ended": 2, "one group": 3}),
    ("healthy", "indirect handle", ANY, {"by rule": 4, "on alert": 8, "by variable": 3}),
]


def new_case(rng: Random, name: str, expression: str, **fields: object) -> Case:
    team = rng.choice(TEAMS)
    message = f"See the runbook. {rng.choice(HANDLES).format(team)}"
    created, priority = NOW - rng.randint(70 * DAY, 700 * DAY), rng.choice([None, 1, 2, 3, 4, 5])
    return Case(name, expression, message, [f"team:{team}", "env:prod"], created, priority, **fields)


def make_streams(rng: Random, leaf: re.Match[str]) -> list[Stream]:
    """Return streams that match a query: two if it has groups."""
    service = leaf[1].split(".")[0].lower()
    terms = dict(term.split(":", 1) for term in leaf[2].split(",") if ":" in term and term[0] != "!")
    fixed = {key: value.replace("*", "01") for key, value in terms.items() if value != "*"}
    by = leaf[3].split(",") if leaf[3] else []
    base = {"env": "prod", "service": service, "host": f"{service}-1"} | dict.fromkeys(terms, "main")
    groups = [base | dict.fromkeys(by, f"{service}-{number}") | fixed for number in (1, 2)]
    kind, phase = "count" if ".as_" in leaf[4] else "gauge", rng.randrange(0, WEEK, 10)
    return [Stream(leaf[1], tags, kind, phase=phase) for tags in groups[: 1 + (groups[0] != groups[1])]]


def make_case(rng: Random, leaf: re.Match[str], variant: str) -> Case:
    """Return a healthy monitor on dense data, with tags in place of the template variables."""
    metric, service = leaf[1], leaf[1].split(".")[0].lower()
    by = [key for key in (leaf[3] or "").lower().replace(" ", "").split(",") if key][:3]
    terms = {}
    for term in leaf[2].lower().replace(" ", "").split(","):
        key, _, value = term.lstrip("$").partition(":")
        if key != "*" and not ("$" in term and (key in by or len(terms) > 1)):
            terms[key] = f"{service}-1" if "$" in term else value
    terms |= {"env": "prod"} | ({"service": service} if rng.random() < 0.5 or "renamed" in variant else {})
    if "group" in variant or variant == "pod replaced":
        by = [rng.choice([key for key in ("pod_name", "kube_node", "instance_id") if key not in terms])]
    if variant in {"both spellings", "key renamed", "slowed down", "stopped behind zeros"}:
        by = []
    errors = variant in {"never sent", "rare errors", "bug fixed", "zeros"}
    suffix = ".as_count()" if errors else leaf[4]
    space = "sum" if "as_count" in suffix else "avg" if variant == "over 100 percent" else leaf[0][:3]
    scope = ",".join(f"{key}:{value}" for key, value in terms.items())
    query = f"{space}:{metric}{{{scope}}}" + (f" by {{{','.join(by)}}}" if by else "") + suffix
    case = new_case(rng, re.sub(r"[._]", " ", metric), query, by=by, watched=make_streams(rng, LEAF.match(query)))
    case.tags.append(f"service:{service}")
    case.aggregator = "sum" if "as_count" in suffix else rng.choice(["avg", "avg", "max", "min"])
    case.window = rng.choice([300, 300, 600, 900, 1800, HOUR])
    case.options = {"require_full_window": False, "renotify_interval": rng.choice([0, 0, 240])}
    case.change(level=rng.choice([8, 40, 250, 12000]) if re.search(GAUGE, leaf[0]) else rng.randint(12, 25))
    if re.search(r"ratio\b|normalized|accuracy|hit_rate", metric) and ".as_" not in suffix:
        case.change(level=0.25)
    return case


def vary_data(rng: Random, case: Case, variant: str) -> None:  # noqa: C901, PLR0912, PLR0915 - one branch a variant
    first, when = case.watched[0], NOW - rng.randint(4 * DAY, 20 * DAY)
    match variant:
        case "stopped" | "stopped behind zeros" | "nightly stopped" | "metric renamed":
            name = f"{first.name.split('.')[0]}.process.uptime"
            if variant == "metric renamed":
                name = case.new_spelling = rng.choice([f"{first.name}_v2", first.name.replace(".", ".server.", 1)])
            case.others = [replace(s, name=name, start=when if case.new_spelling else START) for s in case.watched]
            case.change(stop=when)
            if variant == "nightly stopped":
                vary_data(rng, case, "nightly")
                case.change(stop=NOW - 12 * DAY)
            if variant == "stopped behind zeros":
                case.expression = f"default_zero({case.expression})"
        case "denominator stopped":
            case.others = [replace(s, level=2) for s in case.watched]
            case.change(name=f"{first.name}.attempts", level=100, stop=when)
            case.expression += " / " + case.expression.replace("{", ".attempts{", 1)
            case.threshold = 0.1
        case "env renamed" | "service renamed" | "key renamed" | "group dropped" | "group renamed" | "both spellings":
            old = case.by[0] if "group" in variant else "service" if "service" in variant else "env"
            key = {"key renamed": "environment", "group renamed": f"k8s.{old}", "group dropped": None}.get(variant, old)
            value = {"env": "production", "service": f"{first.tags['service']}-api"}.get(key)
            for stream in case.watched if key else [first]:
                tags = {name: text for name, text in stream.tags.items() if name != old}
                tags |= {key: value or stream.tags[old]} if key else {}
                case.others.append(replace(stream, tags=tags, start=when))
            case.change(stop=when)
            if variant == "both spellings":
                case.expression = re.sub(r"\{.*\}", "{env:prod OR env:production}", case.expression)
                case.watched, case.others = case.others, case.watched
            else:
                case.new_spelling = key if "group" in variant else f"{key}:{value or 'prod'}"
        case "typo":
            case.expression, case.new_spelling = case.expression.replace("env:prod", "env:prdo"), "env:prod"
            case.watched, case.others = [], case.watched
        case "never full" | "slowed down":
            start, step = when if variant == "slowed down" else START, rng.choice([600, 900, HOUR])
            case.others = [replace(s, step=step, start=start) for s in case.watched]
            case.change(stop=start)
            case.window, case.options["require_full_window"] = rng.choice([900, 1800]), True
        case "late" | "delay too short" | "delayed" | "long window":
            case.change(lag=rng.choice([780, 900]), step=rng.choice([60, 300]))
            case.window = {"long window": 2 * HOUR, "delayed": 900}.get(variant, 300)
            case.options["evaluation_delay"] = {"delayed": 900, "delay too short": 120}.get(variant, 0)
        case "over 100 percent" | "several cores":
            case.change(level=140 if variant == "several cores" else 35)
            case.threshold, case.metadata = 350, {"unit": "percent"}
        case "negative count" | "heartbeat":
            case.comparator, case.threshold = "<", 0
            case.options |= {"notify_no_data": True, "no_data_timeframe": 120} if variant == "heartbeat" else {}
        case "share" | "share as percent" | "empty numerator" | "no error tag":
            failed = case.expression.replace("{", "{outcome:error,", 1)
            if "share" in variant:
                case.others = [replace(s, tags=s.tags | {"outcome": "error"}, level=1) for s in case.watched]
            case.watched = [replace(s, tags=s.tags | {"outcome": "ok"}, level=200) for s in case.watched]
            case.expression, case.threshold = f"{failed} / {case.expression}", 5
            if variant == "no error tag":
                case.expression, case.watched, case.others = failed, [], case.watched
            elif variant != "share as percent":
                case.expression = f"100 * {case.expression}"
        case "never sent" | "rare errors" | "bug fixed" | "zeros":
            case.others = [replace(first, name=f"{first.name.split('.')[0]}.process.uptime", kind="gauge")]
            chance = {"never sent": 0, "rare errors": 0.0001, "bug fixed": 0.005, "zeros": 1}[variant]
            case.change(level=int(variant != "zeros"), chance=chance, stop=when if "bug" in variant else first.stop)
            case.threshold = 0 if chance in {0, 1} else 10
        case "flaps":
            case.window, gap = 300, rng.choice([HOUR, 2 * HOUR])
            starts = [at + rng.randrange(1500) for at in range(NOW - 12 * DAY, NOW + WEEK, gap)]
            first.bursts = [(at, at + rng.randint(420, 900)) for at in starts]
        case "stuck" | "alerts now":
            age = rng.randint(22 * DAY, 28 * DAY) if variant == "stuck" else rng.randint(2 * HOUR, 4 * HOUR)
            first.bursts = [(NOW - age, first.stop)]
        case "crossed today" | "crossed this week":
            at = NOW - (rng.randint(4 * HOUR, 20 * HOUR) if "today" in variant else rng.randint(DAY, 6 * DAY))
            first.bursts = [(at, at + case.window + rng.randint(600, 2400))]
        case "slow" | "irregular":
            case.change(**{"step": rng.choice([300, 900, HOUR])} if variant == "slow" else {"chance": 0.004})
            case.window = rng.choice([HOUR, 4 * HOUR])
            case.options["require_full_window"] = first.step == 300
        case "nightly" | "weekly":
            case.change(step=DAY if variant == "nightly" else WEEK, phase=rng.randrange(7) * DAY + 2 * HOUR)
            case.window = rng.choice([HOUR, DAY, first.step])
        case "office hours":
            case.change(office_hours=True)
        case "pod replaced":
            case.watched.append(replace(first, tags=first.tags | {case.by[0]: f"{when:x}"}, start=when))
            first.stop = when
        case "past gap":
            case.others = [replace(s, stop=when - 2 * DAY) for s in case.watched]
            case.change(start=when)
        case "new":
            case.created = NOW - rng.randint(3 * HOUR, 2 * DAY)
            case.change(start=case.created - HOUR)
        case "far threshold":
            case.threshold = first.level * 200
        case "up flag":
            case.change(level=1, noise=0)
            case.comparator, case.threshold = "<", 1
        case "falls":
            case.expression += f" - hour_before({case.expression})"
            case.comparator, case.threshold = "<", -first.level / 2
        case "ordinary":
            case.comparator = rng.choice([">", ">", ">=", "<"])
            case.options["require_full_window"] = first.kind == "gauge" and rng.random() < 0.4
            missing = [{"notify_no_data": True, "no_data_timeframe": 120}, {"on_missing_data": "show_no_data"}]
            case.options |= rng.choice([{}, {}, {"evaluation_delay": 60}, *missing])


def vary_delivery(case: Case, variant: str) -> None:
    text, _, handle = case.message.partition("@")
    case.message = {
        "no handle": text,
        "by rule": text,
        "no at sign": text + "Notify: slack-ops-alerts",
        "only on recovery": text + "{{#is_recovery}}Recovered. @" + handle + " {{/is_recovery}}",
        "on alert": text + "{{#is_alert}}It is {{value}}. @" + handle + " {{/is_alert}}",
        "by variable": text + "@slack-{{" + case.by[0] + ".name}}" if case.by else case.message,
    }.get(variant, case.message)
    case.tags += {"by rule": ["routing:central"], "downtime by tag": ["migration:wave-2"]}.get(variant, [])
    if variant == "silenced":
        case.options["silenced"] = {"*": None}
    night = START // DAY * DAY + 5 * HOUR
    case.downtime = {
        "endless downtime": {},
        "downtime by tag": {"monitor_id": None, "monitor_tags": ["migration:wave-2"]},
        "maintenance": {"start": NOW - HOUR, "end": NOW + 8 * HOUR},
        "every night": {"start": night, "end": night + 2 * HOUR, "recurrence": {"type": "days", "period": 1}},
        "ended": {"end": NOW - WEEK},
    }.get(variant)
    if variant == "one group":
        case.downtime = {"scope": [f"{case.by[0]}:{case.watched[0].tags[case.by[0]]}"]}


def generate(rng: Random, queries: list[str], taken: set[str]) -> list[Case]:
    """Return the monitors. Each has a metric of its own, so that no fault spreads to another."""
    usable = r"[^(]*\}(\.as_(count|rate)\(\)|\.rollup\((avg|max), [36]0\))?"
    unsuitable = r" AND |[._](enabled|up|healthy?|status|info|state|connected)\{"  # flags have no level to vary
    queries = [query for query in queries if re.fullmatch(usable, query) and not re.search(unsuitable, query)]
    leaves = [leaf for leaf in map(LEAF.fullmatch, rng.sample(queries, len(queries))) if leaf]
    plan = [(*row, variant) for *row, variants in PLAN for variant, number in variants.items() for _ in range(number)]
    plan += [("healthy", "ordinary", ANY, "ordinary")] * (500 - len(plan))
    cases = []
    for expected, kind, pattern, variant in plan:
        leaf = next(leaf for leaf in leaves if leaf[1] not in taken and re.search(pattern, leaf[0]))
        taken.add(leaf[1])
        case = make_case(rng, leaf, variant)
        case.expected, case.kind, case.note, first = expected, kind, variant, case.watched[0]
        vary_data(rng, case, variant)
        vary_delivery(case, variant)
        if case.threshold is None:
            usual = first.level * (max(case.window // first.step, 1) if case.aggregator == "sum" else 1)
            if "as_rate" in case.expression:
                case.comparator, usual = ">", usual / 5  # a minute's count may fall into an interval of 5 s
            case.threshold = round(usual * (0.25 if case.comparator == "<" else rng.choice([2, 3, 3.5])), 2)
        case.options["thresholds"] = {"critical": case.threshold}
        if variant == "ordinary" and case.comparator != "<" and rng.random() < 0.4:
            case.options["thresholds"]["warning"] = round(case.threshold * 0.8, 2)
        case.name += " is low" if case.comparator == "<" else " is high"
        cases.append(case)
    return cases
