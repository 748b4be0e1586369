"""The window, the verdict and the gaps of a report, on series without noise."""

from dataclasses import replace

from sightline_investigation.metrics.analysis import abridge, add_events, analyse
from sightline_investigation.metrics.series import GaugeSeries
from sightline_investigation.model import Event, Question
from tests.investigation.metrics.builders import STEP, calls, release, serves, spread, system
from tests.support.tables import table

WEB, FAILS, SLOW, STOPS = serves("web"), {"failing": 20}, {"ms": (20, 220)}, {"hits": (100, 0)}


START = 1000  # intervals, so that no time is taken for a position in a series


def alert(*intervals, kind="alert"):
    return {"events": tuple(Event((START + interval) * STEP, kind, "Alert") for interval in intervals or [19])}


def locate(window):
    return window.start / STEP - START, window.end / STEP - START


def ask(items, *, services=("web",), start=10, **question):
    question = Question(services, start=start and round((START + start) * STEP), **question)
    return analyse(replace(system(*items), start=START * STEP), question)


def name_causes(report):
    return ", ".join(f"{cause.service}{'?' * (cause.confidence != 'likely')}" for cause in report.causes)


@table(
    "items, question, causes, affected",
    {
        "a callee": ([serves("web", **FAILS), "web>bank", serves("bank", **FAILS)], {}, "bank", ("web",)),
        "a database": ([serves("web", **SLOW), calls("web", "db", **SLOW)], {}, "db", ("web",)),
        "a guess": ([serves("web", **FAILS), "web>bank", serves("bank", **STOPS)], {}, "bank?", ("web",)),
        "a service that is not called": ([WEB, "blog>bank", serves("blog", **FAILS)], {}, "", ()),
        "any service without a map": ([WEB, serves("blog", **FAILS)], {}, "blog?", ()),
        "any entry without a question": ([WEB, "web>bank", serves("blog", **FAILS)], {"services": ()}, "blog", ()),
        "a callee is no entry": (
            [WEB, calls("web", "bank"), "web>bank", serves("bank", **FAILS)], {"services": ()}, "bank?", ()
        ),
        "the caller of a silent service": (
            [serves("web", **STOPS), "edge>web", serves("edge", **FAILS), calls("edge")], {}, "edge?", ("web",)
        ),
        "not the caller of one with its usual traffic": ([WEB, "edge>web", serves("edge", **FAILS)], {}, "", ()),
        "nor that of a consumer to which it still sends": (
            [serves("web", role="consumer", **STOPS), "edge>web",
             serves("edge", **FAILS), serves("edge", role="producer")], {}, "web?", ()
        ),
        "a fifth more time under an alert on it": ([serves("web", ms=(100, 120))], {"symptom": "latency"}, "web", ()),
        "a little less": ([serves("web", ms=(100, 119))], {"symptom": "latency"}, "", ()),
        "under an alert on failures": ([serves("web", ms=(100, 120))], {"symptom": "errors"}, "", ()),
        "a host": (
            [serves("web", **SLOW), "web>a", "web>b", *(
                series for name in "ab" for series in (
                    serves(name, ms=(20, 120)), serves(name, hits=50, host="good"),
                    serves(name, hits=50, **SLOW, host="bad"),
                )
            )], {}, "bad", ("a", "b", "web"),
        ),
    },
)  # fmt: skip
def test_the_causes_and_who_suffers_from_them(items, question, causes, affected):
    report = ask(items, **question)
    assert (name_causes(report), report.affected) == (causes, affected)


@table("symptom, first", {"failures": ("", "errors"), "unless the alert is on latency": ("latency", "latency")})
def test_which_symptom_comes_first(symptom, first):
    report = ask([serves("web", **FAILS, **SLOW)], symptom=symptom)
    assert (len(report.symptoms), report.symptoms[0].measure) == (2, first)


ALL = {"services": ()}


@table(
    "items, question, verdict, reason",
    {
        "all is well": ([WEB], {}, "unchanged", ""),
        "but an alert fires": ([WEB], alert(), "unknown", "an alert fires"),
        "half of a rise": ([serves("web", ms=(100, 125))], {}, "unknown", "a rise in web is too small"),
        "less than half": ([serves("web", ms=(100, 124))], {}, "unchanged", ""),
        "most requests are lost": ([serves("web", hits=(100, 20))], {}, "unknown", "web has lost most"),
        "half of a rise in the busiest entry": ([serves("web", ms=(100, 125))], ALL, "unknown", "a rise in web"),
        "a cause leaves no doubt": ([serves("web", **FAILS)], {}, "cause", ""),
        "no series": ([], {}, "unknown", "none were read"),
        "an unknown service": (
            [serves("blog")], {}, "unknown", "too few requests in the window or the baseline of web"
        ),
        "five requests": ([serves("web", hits=(0.6, 0.5))], {}, "unchanged", ""),
        "fewer": ([serves("web", hits=(0.6, 0.4))], {}, "unknown", "too few requests"),
        "fewer in a callee": ([WEB, "web>bank", serves("bank", hits=0.4)], {}, "unchanged", "too few requests"),
        "no durations": ([serves("web", ms=(20, float("nan")))], {}, "unknown", "no durations of web"),
        "5 % have always failed": ([serves("web", failing=(5, 5))], {}, "unknown", "many requests already fail"),
        "fewer fail now": ([serves("web", failing=(5, 4))], {}, "unchanged", ""),
        "a new entry that fails": (
            [WEB, serves("new", hits=(0, 10), failing=5)], ALL, "unknown", "many requests of new"
        ),
        "less than 5 % of it": ([WEB, serves("new", hits=(0, 20), failing=4)], ALL, "unchanged", "too few requests"),
        "fewer than five times": ([WEB, serves("new", hits=(0, 1), failing=40)], ALL, "unchanged", "too few requests"),
        "a baseline of six intervals": ([WEB], {"start": 6}, "unchanged", ""),
        "of five": ([WEB], {"start": 5}, "unknown", "too short"),
        "of two": ([WEB], {"start": 2}, "unknown", "too short"),
        "of one": ([WEB], {"start": 1}, "unknown", "too few complete intervals"),
        "no window": ([WEB], {"start": 20}, "unknown", "too few complete intervals"),
        "the last interval is empty": ([serves("web", hits=[5] * 19 + [0])], {}, "unchanged", ""),
        "the last two are": ([serves("web", hits=[5] * 18 + [0] * 2)], {}, "unknown", "no service has any at the end"),
    },
)  # fmt: skip
def test_without_a_cause_all_is_well_only_if_nothing_could_hide_one(items, question, verdict, reason):
    report = ask(items, **question)
    assert (report.verdict, bool(report.missing)) == (verdict, bool(reason))
    assert "".join(gap.reason for gap in report.missing).startswith(reason)


def steady(size):
    return serves("web", hits=[100] * size, failing=[0] * size, ms=[20] * size)


@table(
    "size, start, baseline",
    {
        "all but the interval before": (20, 10.4, (0, 9)),
        "a short one keeps that": (20, 6, (0, 6)),
        "an hour": (200, 190, (70, 189)),
        "or as long as the window": (400, 250, (100, 249)),
    },
)
def test_the_baseline_of_a_given_start(size, start, baseline):
    report = ask([steady(size)], start=start)
    assert locate(report.baseline) == baseline
    assert (locate(report.window), report.onset) == ((round(start), size), None)


@table(
    "size, question, start",
    {
        "the last 15 minutes": (100, {}, 70),
        "at most half of the data": (40, {}, 20),
        "from 15 minutes before the first alert": (100, alert(90, 95), 60),
        "a deployment does not move it": (100, alert(90, kind="deployment"), 70),
    },
)
def test_the_window_if_nothing_has_changed(size, question, start):
    assert locate(ask([steady(size)], start=None, **question).window) == (start, size)


@table("start, window", {"that in question": (5, (5, 20)), "else 15 minutes": (None, (-10, 20))})
def test_the_window_without_series(start, window):
    assert locate(ask([], start=start).window) == window


@table("ms, causes", {"a quarter more than enough": (163, "web"), "less": (162, "")})
def test_a_window_that_was_searched_for_needs_a_larger_rise(ms, causes):
    assert name_causes(ask([serves("web", ms=(100, ms))], start=None)) == causes


def test_a_cause_has_its_path_and_a_limited_score():
    (cause,) = ask([serves("web", **FAILS), calls("web", "db", **FAILS)]).causes
    assert (cause.path, cause.changes[0].score) == (("web", "db"), 10)


def course(service, text):
    """A character is five intervals: `.` healthy, `f` failing, `s` slow, `4` four times as busy, ` ` silent."""
    text = "".join(character * 5 for character in text)
    hits = [{" ": 0, "4": 400}.get(character, 100) for character in text]
    return serves(service, hits=hits, failing=[20 * (c == "f") for c in text], ms=[20 + 200 * (c == "s") for c in text])


@table(
    "courses, question, causes, window",
    {
        "a rise": ({"web": "....ff"}, {}, "web", (20, 30)),
        "one that has ended": ({"web": "...ff.."}, {}, "web", (15, 25)),
        "the measure of the alert": ({"web": "...ffs"}, {"symptom": "latency"}, "web", (25, 30)),
        "an old alert": ({"web": "..ff........ss"}, alert(15), "web", (10, 20)),
        "a larger rise after the alert": ({"web": "...s..ff"}, alert(19), "web", (15, 20)),
        "an alert from before the data": ({"web": "....ff"}, alert(-50), "web", (20, 30)),
        "a silence after the alert": ({"web": "...s..  "}, alert(19), "web", (15, 20)),
        "a service in question has no series": (
            {"web": "....ff"},
            alert(29) | {"services": ("x", "web")},
            "web",
            (20, 30),
        ),
        "a surge after a smaller one has ended": ({"web": "..44....444"}, alert(54), "web?", (40, 55)),
        "silence under an alert": ({"web": "...s  "}, alert(29), "web?", (20, 30)),
        "a callee that the entry does not show": ({"web": "......", "bank": "....ff"}, {}, "bank?", (20, 30)),
        "only traffic has changed": ({"web": "....44"}, alert(29), "web?", (20, 30)),
    },
)
def test_without_a_start_the_window_begins_at_the_onset(courses, question, causes, window):
    report = ask([*(course(*pair) for pair in courses.items()), "web>bank"], start=None, **question)
    assert (name_causes(report), locate(report.window)) == (causes, window)
    assert report.onset == report.window.start
    assert Event(report.onset, "onset", "The change began", causes.rstrip("?")) in report.timeline


def test_a_window_that_another_incident_began_is_cut_to_the_last_15_minutes():
    report = ask(
        [course("web", "." * 8 + "f" * 14), course("bank", "." * 8 + "f" * 8 + "." * 6), "web>bank"], start=None
    )
    assert (name_causes(report), report.window.seconds, report.onset) == ("web", 900, None)


def test_an_incident_that_ended_over_15_minutes_ago_is_not_reported():
    report = ask([course("web", "...f.......")], start=None)
    assert (report.verdict, report.onset) == ("unchanged", None)


@table(
    "items, services, shown",
    {
        "three of those in question": ([serves(name) for name in "abcd"], tuple("dcba"), list("dcb")),
        "else the busiest entry": ([WEB, serves("api", hits=9), "web>bank", serves("bank", hits=900)], (), ["web"]),
        "or one that is harmed": ([WEB, serves("api", hits=90, **FAILS)], (), ["api"]),
        "services that call each other": ([WEB, "web>api", "api>web", serves("api", hits=9)], (), ["web"]),
        "a caller without series": ([WEB, "edge>web", serves("api", hits=9)], (), ["web"]),
    },
)
def test_whose_impact_is_shown(items, services, shown):
    assert [impact.service for impact in ask(items, services=services).impact] == shown


def test_a_cause_has_its_release_its_calls_and_its_usage_and_weak_changes_are_listed_apart():
    items = [serves("web", **FAILS), release("web"), calls("web", hits=(100, 900)), serves("blog", hits=(100, 900))]
    gauges = (GaugeSeries("web", "pod", "kubernetes.cpu.usage.total", spread((1e8, 2e9))),)
    report = analyse(system(*items, gauges=gauges), Question(start=10 * STEP))
    assert {change.signal for change in report.causes[0].changes} == {"errors", "version", "calls", "cpu"}
    assert [(change.service, change.signal) for change in report.other_changes] == [("blog", "traffic")]
    assert [event.text for event in report.timeline] == [
        "The traffic of blog rose from 3.33/s to 30/s",
        "Version 2 of web was released",
    ]


def test_events_are_added_once_and_in_order():
    first, second = alert(1)["events"], alert(2)["events"]
    assert add_events(ask([], events=second), [*second, *first]).timeline == (*first, *second)


def test_three_names_are_listed():
    assert (abridge("abc"), abridge("abcd")) == ("a, b, c", "a, b, c and 1 more")
