"""Plans that leave windows without their page, and downtimes and rules that apply to the parts of a page."""

from sightline_datadog.documents import Kind
from sightline_datadog.sync.combined_pages import check_pages_remain, check_routing, list_pages
from tests.datadog.sync.builders import PAGE, WINDOW, assert_findings, change, plan_of, remote
from tests.support.tables import table

OLD_PAGE, OLD_WINDOW = remote("monitor page", "1", tags=PAGE), remote("monitor fast", "2", tags=WINDOW)
SILENCE = change("update monitor fast", "2", {"tags": WINDOW})
DELETE_PAGE = change("delete monitor page", "1")
NO_PAGE = ["error DDP013: the windows of `slo:pay` would notify nobody"]


@table(
    ("owned", "changes", "findings"),
    {
        "on, windows alone": ([], [SILENCE], NO_PAGE),
        "a new window alone": ([], [change("create monitor fast", None, {"tags": WINDOW})], NO_PAGE),
        "on, together": ([], [SILENCE, change("create monitor page", None, {"tags": PAGE})], []),
        "the page exists": ([OLD_PAGE], [SILENCE], []),
        "the page of another SLO": ([remote("monitor p", tags=["slo:pay-api", *PAGE[1:]])], [SILENCE], NO_PAGE),
        "off, the page alone": ([OLD_PAGE, OLD_WINDOW], [DELETE_PAGE], NO_PAGE),
        "off, together": ([OLD_PAGE, OLD_WINDOW], [DELETE_PAGE, change("update monitor fast", "2", {})], []),
        "both are deleted": ([OLD_PAGE, OLD_WINDOW], [DELETE_PAGE, change("delete monitor fast", "2")], []),
        "a duplicate is deleted": ([OLD_PAGE, OLD_WINDOW, remote("monitor page", "3", tags=PAGE)], [DELETE_PAGE], []),
        "an SLO has the page's ID": ([OLD_PAGE, OLD_WINDOW], [change("delete slo x", "1"), SILENCE], []),
        "not this plan's doing": ([OLD_WINDOW], [change("create monitor x", None, {})], []),
        "no longer a page": ([OLD_PAGE], [SILENCE, change("update monitor page", "1", {})], NO_PAGE),
        "other monitors": ([remote("monitor x", "3")], [change("create monitor y", None, {})], []),
    },
)
def test_silent_windows_need_their_page(owned, changes, findings):
    assert_findings(check_pages_remain(plan_of(*changes), owned), findings)


SLO_MONITORS = {
    "page": PAGE,
    "fast": WINDOW,
    "burn": ["slo:pay", "part:burn", "severity:page"],
    "ticket-burn": ["slo:pay", "part:burn", "severity:ticket"],
    "older-window": [*WINDOW, "severity:page"],
    "traffic": ["slo:pay", "severity:page"],
    "other": ["slo:pay-api", "part:window"],
}
SITE_MONITORS = {
    "outage": ["site:web", "env:prod", "alert:failing", "severity:page"],
    "only-cart": ["site:web", "env:prod", "alert:failing", "journey:cart", "team:a", "severity:page"],
    "cart": ["part:site.web", "site:web", "env:prod", "alert:failing", "journey:cart", "team:a"],
    "login": ["part:site.web", "env:prod", "alert:failing", "journey:login", "team:b"],
    "staging": ["part:site.web", "env:staging", "alert:failing", "journey:cart"],
    "slow": ["part:site.web", "env:prod", "alert:slow", "journey:cart"],
    "admin": ["part:site.web-admin", "env:prod", "alert:failing"],
    "lonely": ["site:blog"],
}


def keep(monitors, *changes):
    """Return a plan that keeps monitors, whose keys are also their IDs, and these monitors."""
    made = plan_of(*(change(f"keep monitor {key}", key) for key in monitors), *changes)
    return made, [remote(f"monitor {key}", key, tags=tags) for key, tags in monitors.items()]


def name_parts(made, objects):
    return {page.id: [part.id for part in parts] for page, parts in list_pages(made, objects)}


def test_the_parts_of_each_page():
    made, objects = keep(SLO_MONITORS | SITE_MONITORS)
    assert name_parts(made, [*objects, remote("monitor theirs", "9", project="other", tags=WINDOW)]) == {
        "page": ["fast", "burn", "older-window"],
        "outage": ["cart", "login"],
        "only-cart": ["cart"],
    }


def test_each_project_name_has_its_own_parts():
    first, objects = keep({"page": PAGE, "fast": WINDOW})
    second = plan_of(
        change("create monitor new", None, {"tags": PAGE}), change("update monitor w", "7", {"tags": WINDOW})
    )
    both = plan_of(*first.changes, *second.changes, parts=(first, second))
    assert name_parts(both, objects) == {"page": ["fast"], "${monitor:new}": ["7"]}


MISSES_SLO = ["warning DDP014: downtime 9 mutes only parts of monitor page, which still pages; let it select the tags"]


@table(
    ("monitors", "selector", "findings"),
    {
        "a window by ID": (SLO_MONITORS, {"monitor_id": "fast"}, MISSES_SLO),
        "a guard by its tag": (SLO_MONITORS, {"monitor_tags": ["part:burn"]}, MISSES_SLO),
        "page and parts": (SLO_MONITORS, {"monitor_tags": ["slo:pay"]}, []),
        "tickets": (SLO_MONITORS, {"monitor_tags": ["severity:ticket"]}, []),
        "a window has no severity": (
            {"page": PAGE, "fast": WINDOW},
            {"monitor_tags": ["part:window", "severity:page"]},
            [],
        ),
        "a site": (SITE_MONITORS, {"monitor_tags": ["site:web"]}, []),
        "a team": (
            SITE_MONITORS,
            {"monitor_tags": ["team:a"]},
            ["monitor outage, which still pages; let it select the tag `site"],
        ),
        "a team's former pages": (SITE_MONITORS, {"monitor_tags": ["team:b", "severity:page"]}, ["of monitor outage"]),
        "the tag of the parts": (SITE_MONITORS, {"monitor_tags": ["part:site.web", "team:b"]}, ["of monitor outage"]),
        "a check with a page": (SITE_MONITORS, {"monitor_tags": ["journey:cart", "env:prod"]}, []),
        "a check without a page": (SITE_MONITORS, {"monitor_tags": ["journey:login"]}, ["of monitor outage"]),
    },
)
def test_a_downtime_that_misses_the_page(monitors, selector, findings):
    made, objects = keep(monitors)
    assert_findings(check_routing(made, [*objects, remote("downtime", "9", monitor_identifier=selector)]), findings)


NOISY = "warning DDP014: notification_rule r notifies for each part of monitor "
MISSED = "warning DDP014: notification_rule r matches some checks, but not what pages in their place: monitor outage;"


@table(
    ("monitors", "selector", "findings"),
    {
        "pages, as guards are tagged": (SLO_MONITORS, {"tags": ["severity:page"]}, [NOISY + "page"]),
        "either severity": (SLO_MONITORS, {"scope": "slo:pay AND (severity:low OR severity:page)"}, [NOISY + "page"]),
        "without parts": (SLO_MONITORS, {"scope": "severity:page AND NOT part:*"}, []),
        "windows alone": (SLO_MONITORS, {"tags": ["part:window"]}, [NOISY + "page"]),
        "another SLO": (SLO_MONITORS, {"tags": ["slo:cart"]}, []),
        "all pages of a site": (SITE_MONITORS, {"tags": ["severity:page"]}, []),
        "a team's checks": (SITE_MONITORS, {"tags": ["team:b"]}, [NOISY + "outage;", MISSED]),
        "a team's former pages": (SITE_MONITORS, {"scope": "team:a AND severity:page AND NOT part:*"}, [MISSED]),
        "a team or the site": (SITE_MONITORS, {"scope": "(team:b OR site:web) AND NOT part:*"}, []),
        "another team": (SITE_MONITORS, {"tags": ["team:c"]}, []),
    },
)
def test_a_rule_that_matches_parts(monitors, selector, findings):
    made, objects = keep(monitors)
    assert_findings(check_routing(made, [*objects, remote("notification_rule r", "9", filter=selector)]), findings)


@table(
    ("text", "target", "findings"),
    {
        "moved to the page": ("update downtime d", "${monitor:page}", []),
        "deleted": ("delete downtime d", "", []),
        "moved to another part": ("update downtime d", "${monitor:burn}", ["downtime d mutes only parts"]),
    },
)
def test_a_downtime_is_judged_as_it_will_be(text, target, findings):
    made, objects = keep(SLO_MONITORS, change(text, "9", {"monitor_identifier": {"monitor_id": target}}))
    made = plan_of(*made.changes, ids=tuple(((Kind.MONITOR, key), key) for key in SLO_MONITORS))
    old = remote("downtime d", "9", monitor_identifier={"monitor_id": "fast"})
    assert_findings(check_routing(made, [*objects, old]), findings)
