"""The three parts with which every output begins."""

from dataclasses import replace

from sightline_investigation.actions import add_action
from sightline_investigation.model import Cause, Change, ChangeEvent, Event, Impact, Loss, Requests, Symptom
from sightline_investigation.output.summary import summarize, write_headline
from tests.investigation.watch.builders import at, report
from tests.support.tables import table

BANK = Cause("bank", "Errors in bank", 9, (Change("bank", "errors", "", 0, 1, "ratio", 9),), confidence="likely")
FAILING = Symptom("errors", "failed requests of web", 0, 0.48, "ratio")
ORDERS = Loss("orders", 126, 0, 378)


def done(kind, name="", value="", previous="", *, service="bank", seconds=-600, **fields):
    return ChangeEvent(kind, at(seconds), service, name, value, previous, **fields)


@table(
    "trigger, after, cause, action",
    {
        "a release": (
            done("release", value="1.1.0", author="deploy-bot", commit="b71e04d" + "0" * 33),
            ", after the release of version 1.1.0 of bank",
            "Version 1.1.0 of bank was released at 07:50:00 UTC by deploy-bot (commit b71e04d).",
            "Roll back version 1.1.0 of bank.",
        ),
        "one without a version": (
            done("release"), ", after the release of a new version of bank",
            "A new version of bank was released at 07:50:00 UTC.", "Roll back the latest release of bank.",
        ),
        "a flag": (
            done("flag", "fast-pay", "on", "off"), ", after a change of the flag fast-pay of bank",
            "The flag fast-pay of bank was changed from off to on at 07:50:00 UTC.",
            "Set the flag fast-pay of bank back to off.",
        ),
        "a flag of no service": (
            done("flag", "fast-pay", "on", service=""), ", after a change of the flag fast-pay",
            "The flag fast-pay was set to on at 07:50:00 UTC.", "Undo the change of the flag fast-pay.",
        ),
        "a configuration": (
            done("configuration", "pool"), ", after a change of the configuration pool of bank",
            "The configuration pool of bank was changed at 07:50:00 UTC.",
            "Undo the change of the configuration pool of bank.",
        ),
    },
)  # fmt: skip
def test_a_trigger_is_named_and_the_action_is_to_undo_it(trigger, after, cause, action):
    answer = report(add_action(replace(BANK, trigger=trigger)))
    assert write_headline(answer) == f"Likely cause: Errors in bank{after}"
    assert (summarize(answer).cause, summarize(answer).action) == (f"Errors in bank (likely). {cause}", action)


def test_a_rise_of_traffic_names_the_bottleneck():
    answer = report(add_action(replace(BANK, trigger=done("traffic", "", "4/s", "0.5/s", service="web"))))
    assert write_headline(answer) == "Likely cause: More traffic at web overloads bank"
    assert summarize(answer).cause.endswith("The traffic of web rose from 0.5/s to 4/s at 07:50:00 UTC.")
    assert summarize(answer).action == "Add capacity to bank, or limit the traffic of web."


@table(
    "fields, end",
    {
        "where it looked": (
            {"searched": ("deployments", "versions")}, "No trigger was found in deployments or versions."
        ),
        "a change of another service is left out": (
            {"searched": ("versions",), "nearby_changes": (done("release", service="web", seconds=-700),)},
            "No trigger was found in versions.",
        ),
        "an earlier one of its own is not": (
            {"nearby_changes": (done("release", value="2", seconds=-700, seen=True),)},
            "Version 2 of bank was released at 07:48:20 UTC, but the fault did not begin with that.",
        ),
        "a report may be that of a pipeline's start": (
            {"nearby_changes": (done("release", value="2", seconds=-700),)},
            "Version 2 of bank was released at 07:48:20 UTC, but it is not known when that took effect.",
        ),
    },
)  # fmt: skip
def test_a_cause_without_a_trigger(fields, end):
    assert summarize(report(BANK, **fields)).cause == f"Errors in bank (likely). {end}"


@table(
    "fields, impact",
    {
        "a symptom and a loss": (
            {"symptoms": (FAILING,), "losses": (Loss("refunds", 1, 9, -24), ORDERS)},
            "Failed requests of web rose from 0 % to 48 %. orders: 126 → 0 a minute, about 380 fewer than usual.",
        ),
        "a percentile": (
            {"symptoms": (Symptom("latency", "p99 latency of web", 250, 1400, "ms"),)},
            "p99 latency of web rose from 250 ms to 1.4 s.",
        ),
        "no baseline": ({"symptoms": (replace(FAILING, before=None),)}, "Failed requests of web: 48 %."),
        "no rise": ({"symptoms": (replace(FAILING, before=0.48),)}, "Failed requests of web: 48 %."),
        "old failures": ({"impact": (Impact("web", None, Requests(60, 30, 1, 5)),)}, "Failed requests of web: 50 %."),
        "silence": (
            {"impact": (Impact("web", Requests(90, 0, 1, 5), Requests(0, 0, 0, None)),)},
            "No requests of web are seen any more.",
        ),
        "fewer requests": (
            {"impact": (Impact("web", Requests(90, 0, 3, 5), Requests(30, 0, 1, 5)),)},
            "Requests of web fell from 3/s to 1/s.",
        ),
        "only an alert": ({"timeline": (Event(at(0), "alert", "Disk is full"),)}, "Alerting: Disk is full."),
    },
)  # fmt: skip
def test_what_users_suffer(fields, impact):
    assert summarize(report(BANK, **fields)).impact == impact


def test_too_little_data_is_not_said_to_be_health():
    assert summarize(report()).impact == "Whether users suffer could not be measured."
    assert summarize(replace(report(), verdict="unchanged")) is None
