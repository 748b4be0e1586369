"""Which place has the bad spans, and who puts a new load on a callee."""

from types import SimpleNamespace

from sightline_investigation.spans.load import Load, find_loads
from sightline_investigation.spans.places import Confinement, Place, confine, find_shared_place, find_unreached_place
from tests.investigation.spans.builders import Sample, grew, part, places
from tests.support.tables import table


@table(
    "inside, outside, expected",
    {
        "80 % of the bad spans": ((80, 100), (20, 900), "proven"),
        "fewer": ((79, 100), (21, 900), None),
        "bad five times as often": ((100, 200), (20, 200), "proven"),
        "less often": ((99, 200), (20, 200), None),
        "few spans are elsewhere": ((50, 100), (0, 3), "untested"),
        "none is": ((50, 100), (0, 0), "untested"),
    },
)
def test_when_bad_spans_are_confined_to_a_place(inside, outside, expected):
    """The pairs are the bad spans and all spans."""
    found = confine(Sample(("node", "a", *inside, (inside[0] + outside[0], inside[1] + outside[1]))), grew("time web"))
    assert found == Confinement(
        *(places("node a") if expected == name else places() for name in ("proven", "untested"))
    )


def proven(*texts):
    return Confinement(places(*texts), places())


def both(confinement, first="time web"):
    return {first: confinement, "time bank": confinement}


UNTESTED = Confinement(places(), places("node a"))


@table(
    "parts, expected",
    {
        "two services": (both(proven("zone a")), "zone a"),
        "two parts of one": (both(proven("zone a"), "time web>bank"), None),
        "a version": (both(proven("version 2")), None),
        "a version does not hide a zone": (both(proven("version 2", "zone a")), "zone a"),
        "a node before its zone": (both(proven("zone a", "node a", "tenant a")), "node a"),
        "a pod is no place for several": (both(proven("pod a", "node a")), None),
        "the place with more parts": (both(proven("zone a", "node a")) | {"time mail": proven("zone a")}, "zone a"),
        "with parts that it cannot prove": (both(proven("node a")) | {"time mail": UNTESTED}, "node a"),
        "but not those that are unclear": (both(proven("node a")) | {"wait mail": UNTESTED}, "node a"),
        "only such parts": (both(UNTESTED), None),
    },
)
def test_the_place_that_several_services_share(parts, expected):
    confinements = {part(text): confinement for text, confinement in parts.items()}
    clear = {own for own in confinements if own.kind != "wait"}
    assert find_shared_place(confinements, clear) == (expected and (Place(*expected.split()), clear))


def zone(name, before=(500, 1000), after=(400, 900), services=("bank", "mail")):
    """The pairs are the requests there, and in all zones."""
    return "zone", name, services, *before, *after


@table(
    "rows, unanswered, expected",
    {
        "it lacks half of the calls": ([zone("a", after=(200, 700))], 600, "a"),
        "it lacks fewer": ([zone("a", after=(200, 700))], 601, None),
        "chance explains it": ([zone("a")], 100, None),
        "it has one service": ([zone("a", after=(0, 500), services=["bank"])], 100, None),
        "it is new": ([zone("a", (0, 1000))], 0, None),
        "it was the only one": ([zone("a", (1000, 1000))], 100, None),
        "nothing is served any more": ([zone("a", after=(0, 0))], 0, None),
        "the clearest": ([zone("a", after=(0, 500)), zone("b", after=(200, 700))], 100, "a"),
    },
)
def test_the_place_that_calls_do_not_reach(rows, unanswered, expected):
    found = find_unreached_place(Sample(*rows), {"bank": unanswered})
    assert found == (expected and (Place("zone", expected), ("bank", "mail")))


def work(before, after, client="jobs", root="jobs", tenant=""):
    return "db", client, root, tenant, before, after


USERS = work(100, 100, "web", "web")


@table(
    "rows, growth, expected",
    {
        "half of the usual work on top": ([USERS, work(0, 50)], 1, Load("jobs", "jobs", "", 0, 0.5)),
        "less": ([USERS, work(0, 49)], 1, None),
        "in two rows": ([USERS, work(0, 25), work(0, 25, tenant="t")], 1, Load("jobs", "jobs", "", 0, 0.5)),
        "the heaviest of two": ([USERS, work(0, 50, "a"), work(0, 75)], 1, Load("jobs", "jobs", "", 0, 0.75)),
        "the usual root doubles its calls": ([work(100, 200, "web", "web")], 1, Load("web", "", "", 1, 2)),
        "not quite": ([work(100, 199, "web", "web")], 1, None),
        "all traffic has doubled": ([work(100, 399, "web", "web")], 2, None),
        "there is no traffic": ([USERS, work(0, 900)], 0, None),
        "a new callee": ([work(0, 900)], 1, None),
        "a tenant has 70 % of it": (
            [work(100, 175, "web", "web"), work(0, 175, "web", "web", "t")], 1, Load("", "", "t", 0, 1.75)
        ),
        "it has less": ([work(100, 200, "web", "web"), work(0, 200, "web", "web", "t")], 1, Load("web", "", "", 1, 4)),
        "a job works for a tenant": ([USERS, work(0, 100, tenant="t")], 1, Load("jobs", "jobs", "", 0, 1)),
    },
)  # fmt: skip
def test_the_heaviest_new_load(rows, growth, expected):
    answers = [[("web", 10, 10 * growth), ("new", 0, 90), ("a", 10, 10 * growth), ("surging", 1, 90)], rows]
    assert dict(find_loads(SimpleNamespace(rows=lambda _sql: answers.pop(0)))) == ({"db": expected} if expected else {})
