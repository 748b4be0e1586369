"""Whose change it is if requests stop or multiply."""

from sightline_investigation.metrics.volume import Volumes
from tests.investigation.metrics.builders import SPLIT, calls, serves, system
from tests.support.tables import table

STOPS, SURGES = {"hits": (100, 0)}, {"hits": (100, 900)}
WEB = "web>bank", serves("web")
COLUMNS = "items, options, expected"


def explain(items, *, asked=("bank",), alerting=False, degraded=()):
    """Return the changes behind the requests of `bank`; in brackets, if they are no cause by themselves."""
    lines = []
    for change in Volumes(system(*items), SPLIT, asked, alerting).explain("bank", degraded):
        line = " from ".join([f"{change.service} {change.signal}", *change.suffers_from])
        lines.append(line if change.score >= 1 else f"({line})")
    return ", ".join(lines)


@table(
    "hits, is_silent",
    {
        "less than a third": ((100, 30), True),
        "more than a third": ((100, 35), False),
        "more requests": ((100, 900), False),
        "none for the last minute": ([100] * 18 + [0] * 2, True),
        "none for half a minute": ([100] * 19 + [0], False),
        "15 are missed": ([7.5] * 18 + [0] * 2, True),
        "fewer are missed": ([7] * 18 + [0] * 2, False),
        "three times its longest pause": ([100, 0] + [100] * 15 + [0] * 3, True),
        "twice that pause": ([100, 0] + [100] * 16 + [0] * 2, False),
    },
)
def test_when_a_service_is_silent(hits, is_silent):
    assert bool(Volumes(system(serves("bank", hits=hits)), SPLIT, (), is_alerting=False).silent) is is_silent


SILENT = serves("bank", **STOPS)


@table(
    COLUMNS,
    {
        "an entry stops": ([SILENT], {}, "bank traffic"),
        "a twentieth is left": ([serves("bank", hits=(100, 5))], {}, "bank traffic"),
        "more is left": ([serves("bank", hits=(100, 6))], {}, "(bank traffic)"),
        "more is left, but it alerts": ([serves("bank", hits=(100, 6))], {"alerting": True}, "bank traffic"),
        "an entry that is not in question": ([SILENT], {"asked": ["web"]}, "bank traffic"),
        "its caller stops calling": ([*WEB, SILENT], {}, "bank traffic from web, web calls"),
        "nothing is in question": ([*WEB, SILENT], {"asked": []}, "bank traffic from web, web calls"),
        "only the caller is in question": ([*WEB, SILENT], {"asked": ["web"]}, "(bank traffic from web), (web calls)"),
        "its caller fails": ([*WEB, SILENT], {"degraded": ["web"]}, "bank traffic from web, (web calls)"),
        "its caller is silent too": (["web>bank", serves("web", hits=(100, 1)), SILENT], {}, "bank traffic from web"),
        "and it has lost more": (["web>bank", serves("web", hits=(100, 20)), SILENT], {}, "bank traffic from web"),
        "only its telemetry is missing": ([*WEB, SILENT, calls("web", "bank")], {}, "(bank traffic from web)"),
        "even with more calls": ([*WEB, SILENT, calls("web", "bank", **SURGES)], {}, "(bank traffic from web)"),
        "the calls fail": ([*WEB, SILENT, calls("web", "bank", failing=100)], {}, "bank traffic from web, web calls"),
        "other calls succeed": ([*WEB, SILENT, calls("web", "db")], {}, "bank traffic from web, web calls"),
    },
)
def test_who_explains_a_silence(items, options, expected):
    assert explain(items, **options) == expected


CONSUMER = serves("bank", role="consumer", **STOPS)


def sends(**levels):
    return serves("web", role="producer", **levels)


@table(
    COLUMNS,
    {
        "messages are still sent": ([*WEB, CONSUMER, sends()], {"degraded": ["web"]}, "bank no_answer"),
        "they are not": ([*WEB, CONSUMER, sends(**STOPS)], {}, "bank traffic from web, web calls"),
        "only some are": ([*WEB, CONSUMER, sends(), sends(**STOPS)], {}, "bank traffic from web, web calls"),
        "sending fails": ([*WEB, CONSUMER, sends(failing=100)], {}, "bank traffic from web, web calls"),
        "a healthy sender without spans": ([*WEB, CONSUMER], {}, "bank no_answer"),
        "a failing one": ([*WEB, CONSUMER], {"degraded": ["web"]}, "bank traffic from web, (web calls)"),
        "a silent one": (["web>bank", serves("web", **STOPS), CONSUMER], {}, "bank traffic from web"),
        "it also serves a twentieth": (
            [*WEB, serves("bank", role="consumer", hits=(95, 0)), serves("bank", hits=(5, 0))], {}, "bank no_answer"
        ),
        "it serves more": ([*WEB, CONSUMER, serves("bank", hits=(6, 0))], {}, "bank traffic from web, web calls"),
        "its other requests hide it": ([*WEB, CONSUMER, serves("bank")], {}, "bank traffic from web"),
        "also without a question": ([CONSUMER, serves("bank")], {"asked": []}, "bank traffic"),
        "but not for another's": ([CONSUMER, serves("bank")], {"asked": ["web"]}, ""),
        "it only has fewer messages": ([serves("bank", role="consumer", hits=(100, 50))], {}, ""),
        "it has more": ([serves("bank", role="consumer", hits=(10, 90)), serves("bank")], {}, ""),
    },
)  # fmt: skip
def test_a_consumer_that_stops(items, options, expected):
    assert explain(items, **options) == expected


def test_a_consumer_that_goes_on_has_not_stopped():
    volumes = Volumes(system(*WEB, serves("bank", role="consumer")), SPLIT, (), is_alerting=False)
    assert not volumes.is_stopped_consumer("bank", ())


BUSY = serves("bank", **SURGES)


@table(
    COLUMNS,
    {
        "its only caller calls more": ([*WEB, BUSY], {}, "web calls"),
        "which nobody has asked about": ([*WEB, BUSY], {"asked": []}, "(web calls)"),
        "the caller has twice the requests": (
            ["web>bank", serves("web", hits=(100, 200)), serves("bank", hits=(100, 400))], {}, ""
        ),
        "the caller has a surge too": (["web>bank", serves("web", **SURGES), BUSY], {}, "(bank traffic from web)"),
        "one of two callers": ([*WEB, "jobs>bank", serves("jobs"), BUSY], {}, "(bank traffic)"),
        "more users under an alert": ([BUSY], {"alerting": True}, "bank traffic"),
        "a new service": ([serves("bank", hits=(0, 900))], {"alerting": True}, ""),
    },
)  # fmt: skip
def test_who_explains_more_requests(items, options, expected):
    assert explain(items, **options) == expected


def test_requests_are_counted_by_the_second_and_calls_by_the_request():
    volumes = Volumes(system(*WEB, serves("bank", hits=(300, 0))), SPLIT, (), is_alerting=False)
    assert [(row.text, row.before, row.after, row.unit) for row in volumes.explain("bank", ())] == [
        ("requests answered", 10, 0, "per_second"),
        ("calls to bank", 3, 0, "per_request"),
    ]
