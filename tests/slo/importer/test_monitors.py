"""What the monitors of somebody's SLO become: no handle is lost, and each ID is remembered."""

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.sync.remote import RemoteObject
from sightline_slo.compiler import compile_specs
from sightline_slo.importer.datadog import read
from sightline_slo.importer.datadog_alerts import read_handles
from sightline_slo.importer.spec_writer import documents

SLO = {
    "type": "metric",
    "tags": ["service:web"],
    "thresholds": [{"timeframe": "30d", "target": 99.5}],
    "query": {"numerator": "sum:ok{*}.as_count()", "denominator": "sum:all{*}.as_count()"},
}
FAST = 'burn_rate("abc").over("30d").long_window("1h").short_window("5m") > 14.4'
MEDIUM = 'burn_rate("abc").over("30d").long_window("6h").short_window("30m") > 6'
SLOW = 'burn_rate("abc").over("30d").long_window("24h").short_window("2h") > 3'
WEEK = 'burn_rate("abc").over("7d").long_window("1h").short_window("5m") > 16.8'
BUDGET = 'error_budget("abc").over("30d") > {}'


def imported(*monitors, options=None):
    """Import an SLO with monitors, given as (query, message)."""
    remote = [RemoteObject(Kind.SLO, "abc", "home", SLO, None)]
    for number, (query, message) in enumerate(monitors, 1):
        kind = "composite" if query.startswith("1 ") else "slo alert"
        body = {"type": kind, "query": query, "message": message, "options": options}
        remote.append(RemoteObject(Kind.MONITOR, str(number), f"m{number}", body, None))
    (one,) = read(remote, None, "imported")
    return one


def notified(one):
    """Return the handles in the messages of the compiled monitors, by severity."""
    handles = {"page": [], "ticket": []}
    for document in compile_specs(documents([one])).documents[1:]:
        handles["page" if "severity:page" in document.body["tags"] else "ticket"] += read_handles(
            document.body["message"]
        )
    return handles


@pytest.mark.parametrize(
    ("monitors", "page", "ticket"),
    [
        ([(FAST, "up @pagerduty-web"), (BUDGET.format(75), "@slack-budget")], ["@pagerduty-web"], ["@slack-budget"]),
        ([(FAST, "@pagerduty-web"), (MEDIUM, "@slack-web")], ["@pagerduty-web", "@slack-web"], []),
        ([(BUDGET.format(75), "@slack-budget")], [], ["@slack-budget"]),
        ([(FAST, "@pagerduty-web"), (SLOW, "@jira-web")], ["@pagerduty-web"], ["@jira-web"]),
    ],
)
def test_every_handle_is_kept(monitors, page, ticket):
    """Slow burns and budgets are tickets, unless the monitor has a priority."""
    assert notified(imported(*monitors)) == {"page": page, "ticket": ticket}


def test_what_is_left_out_is_named_with_its_handles():
    """A second budget alert, one for another period, and a composite monitor stay as they are."""
    budget, other = BUDGET.format(50), BUDGET.format(90)
    one = imported((FAST, "@a"), (budget, "@b"), (other, "@c and @d"), (WEEK, "@e"), ("1 && 2", "@f"))
    for number, handles in ((3, "@c, @d"), (4, "@e"), (5, "@f")):
        expected = f"home: monitor `m{number}` not imported; it stays in Datadog, and still notifies {handles}"
        assert expected in one.notes


def test_an_escalation_is_kept():
    """Recipients of an escalation must not be notified at once."""
    one = imported((FAST, "@a"), options={"escalation_message": "still down @boss", "renotify_interval": 60})
    assert notified(one)["page"] == ["@a"]
    options = compile_specs(documents([one])).documents[1].body["options"]
    assert (options["escalation_message"], options["renotify_interval"]) == ("still down @boss", 60)


def test_each_object_has_the_id_that_it_was_imported_from():
    """So that `push --adopt` finds it whatever its name is. Two monitors with the same windows are two."""
    one = imported((FAST, "@a"), (FAST, "@b"), (BUDGET.format(75), ""))
    assert one.slo["datadog_ids"] == {"slo": "abc", "page-fast": "1", "page-window-2": "2", "budget": "3"}
    result = compile_specs(documents([one]))
    assert result.findings == ()
    ids = {document.name: document.id for document in result.documents}
    assert ids == {
        "slo web-home": "abc",
        "monitor web-home-page-fast": "1",
        "monitor web-home-page-window-2": "2",
        "monitor web-home-budget": "3",
    }


def test_the_id_of_a_renamed_window_is_an_error():
    """Otherwise its monitor would be left in Datadog, and alert a second time."""
    text = documents([imported((FAST, "@a"))])["web"].replace("name: fast", "name: quick")
    errors = [
        (finding.code, finding.message) for finding in compile_specs({"web.yaml": text}).findings if finding.is_error
    ]
    assert errors == [("SLO002", "`home` has no object `page-fast`")] * 2, "under `datadog_ids` and under `monitors`"


@pytest.mark.parametrize(
    ("message", "handles"),
    [
        (
            "{{#is_alert}}@pagerduty-a{{/is_alert}}{{#is_recovery}}@slack-a{{/is_recovery}}",
            ["@pagerduty-a", "@slack-a"],
        ),
        ("Ask @jo@example.com, or @slack-web.", ["@jo@example.com", "@slack-web"]),
        ("@slack-{{ team.name }} @slack-{{env}}-ops", ["@slack-{{team.name}}", "@slack-{{env}}-ops"]),
        ('@workflow-restart(pod="a", zone=b)', ['@workflow-restart(pod="a",zone=b)']),
        ("mail a@example.com", []),
    ],
)
def test_the_forms_of_handles(message, handles):
    """As in messages of monitors."""
    assert read_handles(message) == handles
