"""The verdicts on releases whose traffic is written down."""

from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_slo.canary.analysis import select_indicators
from sightline_slo.canary.environments import OtherEnvironmentError, is_same_env, names_other_stage
from sightline_slo.canary.model import Counts, Endpoint, Question, Verdict
from sightline_slo.canary.text import format_markdown, format_text
from sightline_slo.canary.waiting import wait_for_verdict
from tests.slo.canary.builders import NOW, Memory, Traffic, indicator, look, new, stable
from tests.support.tables import table

WORSE, NO_WORSE, TOO_LITTLE = Verdict.WORSE, Verdict.NO_WORSE, Verdict.TOO_LITTLE_DATA
OUTAGE = stable(0, 450, first=9, last=7)


@table(
    ("traffic", "verdict", "said"),
    {
        "as good": ([stable(), new()], NO_WORSE, "within the tolerance of 1.0 in 1 SLO"),
        "tenfold": ([stable(), new(bad=5)], WORSE, "worse than 1.0: it has more failed requests in"),
        "the row": ([stable(90, 0, 70), new(10, 3, 10)], WORSE, "billing-availability"),
        "measurably worse, within the tolerance": ([stable(90_000, 90), new(10_000, 60)], NO_WORSE, "within"),
        "few requests": ([stable(9, 0), new(1)], TOO_LITTLE, "more requests"),
        "one failure in few requests": ([stable(9, 0), new(1), new(0, 1, 5, 5)], TOO_LITTLE, "more requests"),
        "one large burst": ([stable(90, 0), new(50), new(0, 40, 6, 6)], TOO_LITTLE, "more requests"),
        "cold start": ([stable(), new(), new(0, 60, 15, 14)], NO_WORSE, "within"),
        "still warming up": ([stable(), new(first=1)], TOO_LITTLE, "warming up"),
        "shared outage": ([stable(), OUTAGE, new(), new(0, 55, 9, 7)], NO_WORSE, "within"),
        "outage reported earlier": ([stable(), stable(0, 450, 1), new(first=6), new(0, 50, 2)], TOO_LITTLE, ""),
        "uneven outage": ([stable(90_000), stable(0, 27_000, 15), new(10_000, 4500)], TOO_LITTLE, "an outage"),
        "worse before an outage": ([stable(), OUTAGE, new(bad=10), new(0, 45, 9, 7)], WORSE, "more failed"),
        "far worse in an outage": ([stable(), stable(0, 90, 15), new(bad=90)], WORSE, "more failed"),
        "a fix for an outage": ([stable(), stable(0, 450, 20), new()], NO_WORSE, "within"),
        "sends nothing": ([stable()], TOO_LITTLE, "sent nothing; the versions with requests are: 1.0"),
        "crashed at the start": ([stable(), new(last=15)], TOO_LITTLE, "no requests in the last 90 seconds"),
        "crashed after good minutes": ([stable(), new(first=40, last=3)], TOO_LITTLE, "no requests in the last 90"),
        "turned bad after good minutes": ([stable(), new(first=55), new(0, 4, 2)], TOO_LITTLE, "last minutes"),
        "fails when alone": ([stable(last=3), new(first=30, last=3), new(1000, 1000, 2)], TOO_LITTLE, "last minutes"),
        "breaks the stable version": ([stable(), stable(0, 300, 14), new()], TOO_LITTLE, "may have caused"),
        "cold after probes": ([stable(), new(6, 0, 7), new(100, 0, 2), new(0, 15, 2, 2), new(0, 2, 1)], TOO_LITTLE, ""),
        "a cold scale-up": ([stable(), new(first=8), new(100, 30, 2, 2), new(100, 2, 1)], TOO_LITTLE, "last minutes"),
        "two outages before": ([stable(), stable(0, 800, 50, 49), stable(0, 800, 30, 29), new(bad=30)], WORSE, "more"),
        "no telemetry for a time": ([stable(last=30), stable(first=15), new(100, 0, 35, 30), new()], NO_WORSE, ""),
        "reports in turns": ([*(stable(1800, 8, 2 * at, 2 * at) for at in range(1, 40)),
                              *(new(200, 50, 2 * at - 1, 2 * at - 1) for at in range(1, 8))], WORSE, "more failed"),
        "another service counts the good": ([stable(bad=-100), new(bad=100)], TOO_LITTLE, "no SLO can be split"),
        "only health checks": ([stable(), new(endpoint="/healthz")], TOO_LITTLE, "health checks"),
        "health checks in both": ([stable(endpoint="/healthz"), new(endpoint="GET /metrics")], TOO_LITTLE, "scrapes"),
        "deserted": ([stable(), new(400, last=10), new(endpoint="/readyz")], TOO_LITTLE, "no requests in the last 90"),
        "failing probes": ([stable(), new(), new(20, 20, endpoint="/readyz")], NO_WORSE, "within"),
        "ran before, alone": ([new(first=100)], TOO_LITTLE, "give the release a new version"),
        "ran before, beside another": ([stable(), new(first=70)], TOO_LITTLE, "use --since"),
        "aborted and tried again": ([stable(), new(100, 50, 50, 40), new()], TOO_LITTLE, "has started again"),
        "rare requests are no restart": ([stable(9, 0), new(1, 0, 40, 40), new(1, 0, 1)], TOO_LITTLE, "more requests"),
        "the older of two": ([new(900, first=30), stable(100, 0, first=15)], TOO_LITTLE, "before the other versions"),
        "first release": ([new()], TOO_LITTLE, "no other version ran"),
        "stable has no version": ([replace(stable(), version=""), new(bad=9)], WORSE, "than (no version)"),
        "no version at all": ([replace(stable(), version="")], TOO_LITTLE, "no SLO can be split"),
        "only failures lack a version": ([stable(bad=0), new(), Traffic("", 15, 1, 0, 50)], TOO_LITTLE, "no SLO can"),
        "every event is bad in both": ([stable(bad=900), new(900, 900)], TOO_LITTLE, "allows every request"),
    },
)  # fmt: skip
def test_verdict(traffic, verdict, said):
    report = look(indicator(*traffic))
    assert report.verdict is verdict, report.summary
    assert said in report.summary
    assert not report.compared_with_before


@table(("bad", "verdict"), {"good": (4, NO_WORSE), "bad": (50, WORSE)})
def test_a_version_that_runs_alone_is_compared_with_the_hour_before(bad, verdict):
    slo = indicator(stable(last=16), new(900, bad))
    report = look(slo)
    assert (report.verdict, report.compared_with_before) == (verdict, True)
    assert report.slos[0].stable.total == pytest.approx(60 * 900)
    assert "weaker" in report.notes[0]
    assert "no other version runs beside it" in look(slo, needs_stable=True).summary


@table(("bad", "verdict"), {"good": (80, NO_WORSE), "bad": (500, WORSE)})
def test_old_pods_with_only_probes_are_no_stable_version(bad, verdict):
    slo = indicator(stable(2000, 80, last=16), stable(200, 0, first=15), new(2000, bad))
    for report in (look(slo), look(slo, needs_stable=True)):
        assert (report.verdict, report.compared_with_before) == (verdict, True)


def test_a_service_with_another_name_in_its_metrics_waits_for_all_its_slos():
    named = {"measured": frozenset({"web"})}
    report = look(indicator(stable(), new(), **named), indicator(stable(), key="checkout", **named))
    assert [slo.verdict for slo in report.slos] == [NO_WORSE, TOO_LITTLE]


def test_an_aborted_release_is_no_part_of_the_baseline():
    report = look(indicator(stable(), Traffic("0.9", 40, 20, 900, 300), new(bad=5)))
    assert (report.verdict, report.stable_versions) == (WORSE, ("1.0",))
    assert report.slos[0].burst < 1.5


def test_since_refuses_requests_from_before_the_rollout():
    slo = indicator(stable(last=31), new(900, first=30))
    assert look(slo).verdict is NO_WORSE
    assert (look(slo, since_minutes=5).verdict, look(slo, since_minutes=5).is_final) == (TOO_LITTLE, True)


def test_tolerance_and_warm_up_can_be_set():
    slo = indicator(stable(9000, 45), new(1000, 15))
    assert [look(slo, tolerance=budgets).verdict for budgets in (1, 6)] == [WORSE, NO_WORSE]
    slo = indicator(stable(), new(), new(0, 30, 15, 11))
    assert [look(slo, warm_up_s=seconds).verdict for seconds in (60, 300)] == [WORSE, NO_WORSE]


def test_the_needed_requests_are_enough():
    needed = look(indicator(stable(90, 0), new(10, first=12))).requests_needed
    enough, too_few = ([stable(90, 0), new(10, first=12), new(more, first=1)] for more in (needed, needed - 10))
    assert [look(indicator(*traffic)).verdict for traffic in (enough, too_few)] == [NO_WORSE, TOO_LITTLE]


GOOD = indicator(stable(), new())


@table(
    ("other", "verdict", "its_verdict"),
    {
        "one is worse": (indicator(stable(), new(bad=9)), WORSE, WORSE),
        "one has few requests": (indicator(stable(9, 0), new(1)), TOO_LITTLE, TOO_LITTLE),
        "one never sees the version": (indicator(stable()), TOO_LITTLE, TOO_LITTLE),
        "one is dead": (indicator(), TOO_LITTLE, TOO_LITTLE),
        "one counts time": (indicator(problem="it counts time"), NO_WORSE, Verdict.NOT_JUDGED),
        "one has no budget": (indicator(stable(), new(), budget=0), NO_WORSE, Verdict.NOT_JUDGED),
        "one is of another service": (indicator(stable(), measured=frozenset({"db"})), NO_WORSE, Verdict.NOT_JUDGED),
        "one has other versions": (indicator(Traffic("7", 80, 1, 900)), NO_WORSE, Verdict.NOT_JUDGED),
        "one has a wildcard": (indicator(stable(), new(), measured=frozenset({"b*"})), NO_WORSE, Verdict.NOT_JUDGED),
        "one has another name": (indicator(stable(), new(bad=9), measured=frozenset({"web"})), WORSE, WORSE),
        "one mixes services": (indicator(stable(), new(), measured=frozenset("ab")), NO_WORSE, Verdict.NOT_JUDGED),
    },
)
def test_several_slos(other, verdict, its_verdict):
    report = look(GOOD, replace(other, key="other"))
    assert (report.verdict, report.slos[1].verdict) == (verdict, its_verdict)
    assert ("1 more could not be judged" in report.summary) == (its_verdict is Verdict.NOT_JUDGED)
    assert "other" in "\n".join(format_text(report))


def test_the_evidence_is_the_endpoint_with_the_most_additional_failures():
    usual = [stable(100, 20, endpoint="/flaky"), new(100, 20, endpoint="/flaky")]
    (result,) = look(indicator(*usual, stable(900, 0), new(20, 15), stable(endpoint="/a"), new(endpoint="/a"))).slos
    assert result.endpoint == Endpoint("/pay", Counts(13 * 15, 13 * 20), Counts(0, 13 * 900))
    assert (result.new, result.trace.id) == (Counts(13 * 35, 13 * 220), "of /pay")


def test_an_endpoint_has_no_more_events_than_its_slo():
    (result,) = look(indicator(stable(), new(bad=9, last=8))).slos
    assert (result.endpoint.new, result.endpoint.stable) == (result.new, result.stable)


def test_large_bursts_are_named_as_the_reason_to_wait():
    blips = [stable(0, 25, ago, ago) for ago in range(20, 70, 8)]
    assert "bursts of about" in "".join(format_text(look(indicator(stable(bad=0), *blips, new(20)))))


def test_an_undecided_look_reads_the_events_once():
    slo = indicator(stable(9, 0), new(1))
    look(slo, is_last=False)
    assert slo.source.requests == [["bad", "total"]]


@table(("bad", "verdict"), {"good": (0, Verdict.TOO_LITTLE_DATA), "bad": (9, WORSE)})
def test_durations_that_cannot_be_read_delay_only_a_pass(monkeypatch, bad, verdict):
    original = Memory.read

    def read(source, queries, times, layout):
        if "ms" in queries:
            raise SightlineError("cannot read", why="status 429")
        return original(source, queries, times, layout)

    monkeypatch.setattr(Memory, "read", read)
    report = look(indicator(stable(), new(bad=bad)))
    assert (report.verdict, report.signals[-1].reason) == (verdict, "the durations could not be read: status 429")


@table(("routes", "has_instances"), {"many groups": (300, True), "too many": (3500, False)})
def test_a_large_service_is_read_more_coarsely(routes, has_instances):
    traffic = [stable(1, 0, first=1, endpoint=f"/{number}") for number in range(routes)]
    report = look(indicator(stable(9000), new(1000), *traffic))
    assert (report.verdict, report.start % 60) == (NO_WORSE, 0)
    assert any("Read without instances" in note for note in report.notes) != has_instances


def test_several_environments_are_refused():
    with pytest.raises(SightlineError, match="counts several environments"):
        look(indicator(stable(env="prod"), new(env="staging")))
    slos = [indicator(place="prod"), indicator(place="staging"), indicator(place="dev", services=("cart",))]
    with pytest.raises(SightlineError, match="several places"):
        select_indicators(slos, Question("Billing", "1.1", NOW))
    assert select_indicators(slos, Question("cart", "1.1", NOW)) == slos[2:]
    with pytest.raises(SightlineError, match="no SLO has the service `biling`"):
        select_indicators(slos, Question("biling", "1.1", NOW))
    with pytest.raises(SightlineError, match="no SLO `latency`"):
        select_indicators(slos, Question("cart", "1.1", NOW, slos=("latency",)))


@pytest.mark.parametrize(("bad", "verdict"), [(0, "too_little_data"), (30, "worse")])
def test_an_slo_with_only_another_environment_prevents_a_pass_but_hides_no_failure(bad, verdict):
    def read(*_arguments, **_options):
        raise OtherEnvironmentError(["staging"], "prod")

    foreign = indicator(key="billing-latency")
    foreign.source.read = read
    assert look(indicator(stable(), new(bad=bad)), foreign).verdict == verdict


@pytest.mark.parametrize(
    ("name", "env", "is_same", "is_other_stage"),
    [
        ("Production-EU", "prod_eu", True, False),
        ("prod-us", "prod-eu", False, False),
        ("pre-production", "prod", False, True),
        ("shop-staging2", "prod", False, True),
        ("shop-prod", "stg", False, True),
        ("shop-prod", "eu", False, False),
        ("devices", "prod", False, False),
    ],
)
def test_names_of_environments(name, env, is_same, is_other_stage):
    assert (is_same_env(name, env), names_other_stage(name, env)) == (is_same, is_other_stage)


def test_without_an_slo_there_is_too_little_data():
    assert (look().verdict, look().is_final) == (TOO_LITTLE, True)


def test_names_stay_text_in_markdown():
    markdown_it = pytest.importorskip("markdown_it", reason="the extra `local` is not in this environment")
    name = "`|<b>[a](http://x) @all\n# h"
    traffic = [replace(stable(endpoint=name), version=f"0{name}"), replace(new(bad=9, endpoint=name), version=name)]
    lines = format_markdown(look(indicator(*traffic, key=name), indicator(key=name, problem=name), version=name))
    html = markdown_it.MarkdownIt().enable("table").render("\n".join(lines))
    assert [html.count(tag) for tag in ("<b>", "<a ", "<h1>", "<td>")] == [0, 0, 0, 6]
    assert html.count("@all") == sum(part.partition("</code>")[0].count("@all") for part in html.split("<code>")[1:])


UNDECIDED, DECIDED, FAILURE = look(indicator(stable())), look(GOOD), SightlineError("no answer")


@table(
    ("answers", "wait_s", "times"),
    {
        "one look": ([UNDECIDED], 0, [0]),
        "until a verdict": ([UNDECIDED, DECIDED], 600, [0, 60]),
        "until the time is over": ([UNDECIDED] * 3, 90, [0, 60, 90]),
        "an outage is waited out": ([UNDECIDED, FAILURE, DECIDED], 600, [0, 60, 120]),
        "an error at first": ([FAILURE], 600, [0]),
        "an error at last": ([UNDECIDED, FAILURE], 60, [0, 60]),
    },
)
def test_waiting(answers, wait_s, times):
    slept = []
    looks = []

    def answer(now, *, is_last):
        looks.append(now)
        assert is_last == (now == wait_s)
        if answers[len(looks) - 1] is FAILURE:
            raise FAILURE
        return answers[len(looks) - 1]

    try:
        result = wait_for_verdict(answer, wait_s, 60, print, clock=lambda: sum(slept), sleep=slept.append)
    except SightlineError as error:
        result = error
    assert (result, looks) == (answers[-1], times)
