"""A fault that begins under the alerts of an earlier one gets its own message, once."""

from dataclasses import replace

import pytest

from sightline_investigation.alert_groups import Group
from sightline_investigation.model import Change, ChangeEvent, ExampleSpan, Report, Window
from sightline_investigation.watch.faults import is_later_fault
from tests.investigation.watch.builders import at, likely
from tests.investigation.watch.test_incidents import World
from tests.support.tables import table


def fault(start, service="web", signal="errors", error="KeyError: 1", **fields):
    change = Change(service, signal, "text", 0, 1, "ratio", 9)
    trace = ExampleSpan("f00d", "1", service, "GET /", 0, 1, error)
    cause = replace(likely(service), changes=(change,), trace=trace, **fields)
    return Report("cause", "prod", Window(at(start), at(start + 60)), None, at(start), causes=(cause,))


@table(
    "report, is_later",
    {
        "another service": (fault(300, "bank"), True),
        "another symptom": (fault(300, signal="self_time", error=""), True),
        "another error": (fault(300, error="TypeError"), True),
        "a trigger": (fault(300, trigger=ChangeEvent("flag", at(300), "web", "a")), True),
        "the same again": (fault(300, error="KeyError: 2"), False),
        "the same onset, more exactly": (fault(30, error="TypeError"), False),
        "an earlier one": (fault(-300, "bank"), False),
    },
)
def test_what_is_a_later_fault(report, is_later):
    assert is_later_fault(report, fault(0)) is is_later


@table(
    "tag, is_later",
    {"the same statement": ("update_stock", False), "another one": ("delete_from_carts", True)},
)
def test_a_statement_that_is_still_spelled_as_a_tag_is_recognised(tag, is_later):
    known = fault(0, statement="UPDATE stock")
    known = replace(known, causes=(replace(known.causes[0], trace=ExampleSpan("f", "1", "web", "UPDATE stock", 0, 1)),))
    report = fault(300, statement=tag)
    report = replace(report, causes=(replace(report.causes[0], trace=None),))
    assert is_later_fault(report, known) is is_later


def test_a_fault_that_was_said_to_have_ended_is_news_when_it_is_back():
    assert is_later_fault(fault(300), fault(0, ended_at=at(60)))


class Night(World):
    """Explains all alerts by one report."""

    report = fault(0)

    def explain(self, alerts, _env, _now):
        return [Group(tuple(range(len(alerts))), self.report)]


@pytest.fixture
def night():
    world = Night()
    world.set("Alert", "web")
    assert world.hear(120) == [("opened", "web")]
    return world


def test_a_later_fault_is_announced_at_the_next_check_and_the_earlier_one_not_again(night):
    night.report = fault(130, "bank")
    (message,) = night.run(60)
    assert message.title.startswith("Another fault has begun. Likely cause: Errors in bank")
    night.report = fault(0)
    assert night.hear(600) == []


def test_a_new_alert_with_a_later_fault_of_the_same_service_has_one_message(night):
    night.report = fault(130, error="TypeError")
    night.set("Alert", "cart")
    assert [message.cause.trace.error for message in night.run(600)] == ["TypeError"]
