"""Faults that follow each other, or overlap, each get their own cause and an action that is true now."""

import pytest

from sightline_investigation.losses import add_losses
from sightline_investigation.metrics.analysis import analyse
from sightline_investigation.model import ChangeEvent, Event, Question
from sightline_investigation.output.summary import summarize
from tests.investigation.metrics.builders import calls, serves, system
from tests.investigation.traces import END, Telemetry, call, node

pytestmark = pytest.mark.slow
START = END - 900
DATABASE = "PostgreSQL `shop` at 10.1.2.3:5433"
TAGS = {"db.system.name": "postgresql", "db.namespace": "shop", "server.address": "10.1.2.3", "server.port": 5433}
COLUMNS = ", ".join(f'"item"."field_{letter}"' for letter in "abcdefghijklmnop")
WIDE = f'SELECT {COLUMNS} FROM "item" JOIN "price"'  # noqa: S608 - the text of a span


def query(text="SELECT name FROM customer", ms=4, **fields):
    return node("web", "SELECT", ms, kind="client", tags=TAGS | {"db.query.text": text}, **fields)


def page(*steps, route="GET /", version="1", **fields):
    return node("web", route, 20, *steps, version=version, **fields)


def night(request):
    """Return fifteen minutes of one request a second, which `request` gives for each second."""
    return Telemetry().add(request, range(START, END))


def alert(second):
    return (Event((START + second) * 1000, "alert", "web"),)


def at(second):
    return (START + second) * 1000


def test_an_earlier_outage_is_no_baseline_and_the_statement_keeps_its_tables():
    def request(second):
        if 500 <= second < 570:
            return page(error="ConnectionError: no cache")
        return page(*[query()] * 6, query(WIDE, 900 if second >= 800 else 4))

    report = night(request).ask("web")
    (cause,) = report.causes
    assert (cause.title, cause.confidence) == (f"Slow requests in {DATABASE}", "likely")
    assert cause.action.endswith('This statement waited: SELECT "item"."field_a", … FROM "item" JOIN "price"')
    assert (report.onset, report.impact[0].before.errors, len(report.episodes)) == (at(800), 0, 2)
    assert report.impact[0].before.per_second == pytest.approx(1, abs=0.02)


@pytest.mark.parametrize("following", ["1", "3"])
@pytest.mark.parametrize("start", [None, at(600)])
def test_a_version_that_is_gone_is_not_rolled_back(following, start):
    def request(second):
        if 600 <= second < 680:
            return page(query(), *[query("SELECT text FROM review WHERE item = 7", 15)] * 30, version="2")
        return page(query(), version="1" if second < 600 else following)

    cause = night(request).ask("web", start=start).causes[0]
    assert cause.title.startswith("N+1 in web, which runs one query ")
    assert cause.title.endswith(" times a request: SELECT text FROM review WHERE item = ?")
    assert cause.action == (
        f"The slowness ended at 07:58:20 UTC. Version 2 of web was replaced by {following} at 07:58:19 UTC. "
        "Nothing is left to undo."
    )


def test_a_flag_that_is_off_again_is_not_reset_even_before_the_failures_are_seen_to_end():
    changes = (
        ChangeEvent("flag", at(800), "web", "new-tax", "on", "off"),
        ChangeEvent("flag", at(898), "web", "new-tax", "off", "on"),
    )
    report = night(lambda second: page(error="KeyError" * (second >= 800))).ask("web", reported_changes=changes)
    assert report.causes[0].action.startswith("The flag new-tax of web is off again since 08:01:58 UTC. Check whether")
    assert [event.kind for event in report.timeline if "flag" in event.text] == ["change", "change"]


def test_a_release_before_a_healthy_time_is_only_nearby():
    release = ChangeEvent("release", at(700), "web", value="2")
    report = night(lambda second: page(error="KeyError" * (second >= 780))).ask("web", reported_changes=(release,))
    assert (report.causes[0].trigger, report.nearby_changes) == (None, (release,))


def test_a_setting_before_a_healthy_time_does_not_take_the_blame_from_a_store():
    def request(second):
        error = "sequence has reached its maximum" * (second >= 800)
        return page(query(error=error), error=error)

    setting = ChangeEvent("configuration", at(750), "web", "MAIL_FROM")
    cause = night(request).ask("web", reported_changes=(setting,)).causes[0]
    assert (cause.title, cause.confidence, cause.trigger) == (f"Errors in {DATABASE}", "possible", None)


@pytest.mark.parametrize(
    ("error", "title", "action"),
    [
        ("FATAL: sorry, too many clients already", "{} has reached its limit of connections", "Find out which clients"),
        ('could not extend file "base/5": No space left on device', "The disk of {} is full", "Free or add disk space"),
        ("canceling statement due to lock timeout", "Slow requests in {}", "Find the transaction that holds the lock"),
    ],
)
def test_the_most_frequent_error_is_quoted_and_has_its_action(error, title, action):
    def request(second):
        if second < 800:
            return page(query())
        return page(query(error=error if second >= 810 else "server closed the connection", ms=500), error="500")

    cause = night(request).ask("web").causes[0]
    assert (cause.title, cause.trace.error) == (title.format(DATABASE), error)
    assert cause.action.startswith(action)


def test_the_error_of_the_requests_counts_if_their_calls_have_no_span():
    refusal = 'connection to server at "10.1.2.3", port 5433 failed: FATAL: too many connections for role "web"'

    def request(second):
        if second < 800:
            return page(query())
        return page(*[query(error="server closed the connection")] * (second < 810), error=refusal)

    cause = night(request).ask("web").causes[0]
    assert (cause.title, cause.trace.error) == (f"{DATABASE} has reached its limit of connections", refusal)


@pytest.fixture(scope="module")
def overlapping():
    """The bank fails from 500 s on, and the search's database is slow from 700 s on."""

    def request(second):
        if second % 2:
            return page(query(ms=800 if second >= 700 else 4), route="GET /search")
        error = "503" * (second >= 500)
        return page(call("web", "bank.example", error=error, status_code=503 if error else 200), error=error)

    return night(request)


def test_overlapping_faults_have_their_own_causes_and_impacts(overlapping):
    failing = overlapping.ask("web", symptom="errors", events=alert(530))
    slow = overlapping.ask("web", symptom="latency", events=alert(730))
    assert [cause.service for cause in failing.causes] == ["bank.example"]
    assert summarize(failing).impact == "Failed requests of web rose from 0 % to 50 %."
    assert [(cause.service, cause.began_earlier) for cause in slow.causes] == [
        ("10.1.2.3:5433", False),
        ("bank.example", True),
    ]
    assert (failing.onset, slow.onset) == (pytest.approx(at(500), abs=2000), pytest.approx(at(700), abs=2000))
    assert summarize(slow).impact.startswith("Mean latency of web rose from ")
    assert "Failed" not in summarize(slow).impact


def test_slowness_that_an_outage_has_hidden_keeps_its_cause_when_another_outage_follows():
    def request(second):
        if second % 4 == 0:
            return page(route="POST /pay", error="KeyError" * (second >= 780))
        return page(query(ms=800 if second >= 560 else 4))

    def add_to_cart(second):
        error = "TypeError" * (450 <= second < 680)
        steps = [] if error else [query(ms=800 if second >= 560 else 4) | {"service": "cart"}]
        added = node("cart", "POST /cart", 5, *steps, error=error)
        return page(call("web", "cart", added, error=error), route="POST /cart", error=error)

    telemetry = night(request)
    telemetry.add(page(call("web", "cart", node("cart", "GET", 5)), route="GET /cart"), range(START, END))
    telemetry.add(add_to_cart, range(START, END))
    slow = telemetry.ask("web", symptom="latency", events=alert(720))
    assert (slow.causes[0].service, slow.onset) == ("10.1.2.3:5433", pytest.approx(at(560), abs=4000))
    assert "Failed" not in summarize(slow).impact
    failing = telemetry.ask("web", symptom="errors", events=alert(810))
    assert [cause.service for cause in failing.causes] == ["web", "10.1.2.3:5433"]


def test_lost_business_is_not_put_down_to_slowness_while_another_fault_fails_requests(overlapping):
    slow = add_losses(overlapping.ask("web", symptom="latency", events=alert(730)), ["orders"], None, at(900))
    reason = "requests also failed for another reason, so a loss is not this cause's"
    assert (slow.losses, slow.missing[-1].reason) == ((), reason)


def test_slowness_does_not_explain_failures_that_it_has_not_produced(overlapping):
    report = overlapping.ask("web", symptom="errors", events=alert(730), start=at(700))
    assert [cause.service for cause in report.causes] == ["bank.example"]


def test_slowness_does_not_explain_a_silence_that_it_has_not_produced():
    telemetry = night(lambda second: page(query(ms=800 if second >= 600 else 4)))
    telemetry.add(node("job", "run", 5, query() | {"service": "job"}), range(START, START + 780))
    report = telemetry.ask("job", symptom="errors", events=alert(850))
    assert report.causes[0].title == "job is silent: it is down, or no requests reach it"
    assert summarize(report).impact == "No requests of job are seen any more."


def test_a_second_fault_of_one_service_has_its_own_trigger_and_error():
    changes = tuple(
        ChangeEvent("flag", at(second), "web", name, "on", "off") for name, second in [("a", 500), ("b", 750)]
    )

    def request(second):
        route, error, since = [("GET /a", "KeyError", 500), ("GET /b", "TypeError", 750), ("GET /", "", 0)][second % 3]
        return page(route=route, error=error * (second >= since))

    cause = night(request).ask("web", reported_changes=changes).causes[0]
    assert (cause.action, cause.trace.error) == (
        "Set the flag b of web back to off.",
        "TypeError",
    )


def test_without_a_healthy_time_it_says_so_and_claims_less():
    report = night(lambda second: page(error="KeyError" * (second < 700))).ask("web", start=at(400))
    assert (report.baseline, report.causes[0].confidence) == (None, "possible")
    assert report.missing[0].reason == "no healthy time was found before the window"


def test_the_impact_names_one_service_that_fails():
    telemetry = night(lambda second: page(error="KeyError" * (second >= 800)))
    report = telemetry.add(node("batch", "run", 5), range(START, END)).ask()
    assert summarize(report).impact == "Failed requests of web rose from 0 % to 100 %."


def levels(usual, **others):
    """Return 60 intervals of a level, with others such as `at_20_24=100`."""
    values = [usual] * 60
    for name, level in others.items():
        first, stop = map(int, name.split("_")[1:])
        values[first:stop] = [level] * (stop - first)
    return values


def test_metrics_have_the_same_episodes():
    usual = {"hits": levels(100), "failing": levels(0), "ms": levels(20)}
    metrics = system(
        serves("web", hits=levels(100), failing=levels(0, at_20_45=100), ms=levels(50, at_20_45=2, at_50_60=950)),
        calls("web", "db", hits=levels(100, at_20_45=0), failing=levels(0), ms=levels(20, at_50_60=920)),
        serves("web", version="1", **usual | {"hits": levels(100, at_20_45=0)}),
        serves("web", version="2", **usual | {"hits": levels(0, at_20_45=100), "failing": levels(100)}),
    )
    slow = analyse(metrics, Question(("web",)))
    assert (slow.causes[0].service, slow.causes[0].trigger, slow.impact[0].before.errors) == ("db", None, 0)
    past = analyse(metrics, Question(("web",), symptom="errors", events=(Event(660_000, "alert", "web"),)))
    assert past.causes[0].action == (
        "The failures ended at 00:22:30 UTC. Version 2 of web was replaced by 1 at 00:22:30 UTC. "
        "Nothing is left to undo."
    )


def test_a_logged_exception_stands_in_for_the_error_that_its_span_lacks_and_clears_a_harmless_flag():
    refusal = 'connection to server at "10.1.2.3", port 5433 failed: FATAL: remaining connection slots are reserved'
    broken = page(error="500", logs=[("error", "Internal Server Error", ("exception.message", refusal))])
    flag = ChangeEvent("flag", at(770), "web", "new-footer", "on", "off")
    report = night(lambda second: broken if second >= 800 else page(query())).ask("web", reported_changes=(flag,))
    cause = report.causes[0]
    assert (cause.service, cause.trace.error, cause.trigger) == ("10.1.2.3:5433", refusal, None)


def test_a_failed_call_whose_parent_was_never_ended_belongs_to_its_request():
    def request(second):
        error = "read-only transaction" * (second >= 800)
        return page(node("web", "send", 1, query(error=error), kind="internal", error=error), error=error)

    telemetry = night(request)
    spans = telemetry.tables["input_spans"]
    spans[:] = [span for span in spans if span["resource"] != "send" or not span["error"]]
    assert telemetry.ask("web").causes[0].title == f"Errors in {DATABASE}"


def test_in_metrics_a_store_that_fails_a_few_calls_and_gets_no_more_is_the_cause():
    metrics = system(serves("web", failing=90), calls("web", "db", hits=(500, 50), failing=20))
    assert [(row.service, row.confidence) for row in analyse(metrics, Question(("web",))).causes] == [
        ("db", "possible")
    ]


def test_a_worker_that_stops_during_a_slowdown_is_its_own_cause():
    def request(second):
        task = node("worker", "run", 5, kind="consumer")
        send = node("web", "send", 1, *[task] * (second < 780), kind="producer", tags={"messaging.system": "kafka"})
        polls = [query("SELECT state FROM task")] * (1 if second < 780 else 9)
        return page(query(ms=800 if second >= 650 else 4), send, *polls)

    report = night(request).ask("worker", symptom="errors", events=alert(850))
    assert (report.causes[0].title, report.onset) == (
        "worker does not process its messages",
        pytest.approx(at(780), abs=4000),
    )


def test_a_slow_cause_has_the_largest_part_of_its_endpoint():
    report = night(lambda second: page(query(ms=400 if second >= 800 else 2))).ask("web")
    bottleneck = report.causes[0].bottleneck
    assert (bottleneck.service, bottleneck.endpoint) == ("web", "GET /")
    assert bottleneck.text.startswith("95 % of the time is one query on `customer`, ")
