"""The service map, as the browser draws it."""

import random

import pytest

from tests.console.world import REASON

pytestmark = pytest.mark.browser
FIND_MISTAKES = """() => {
  const boxes = [...document.querySelectorAll('.map .node rect:first-child')];
  const frame = document.querySelector('.map').parentElement.getBoundingClientRect();
  const mistakes = [];
  for (const box of boxes) {
    const {left, right} = box.getBoundingClientRect();
    if (left < frame.left || right > frame.right) mistakes.push(`cut off: ${box.parentElement.textContent}`);
  }
  const areas = boxes.map(box => box.getBBox());
  for (const path of document.querySelectorAll('.map .edge path')) {
    for (let at = path.getTotalLength(); at > 0; at -= 8) {
      const {x, y} = path.getPointAtLength(at);
      if (areas.some(a => x > a.x + 1 && x < a.x + a.width - 1 && y > a.y + 1 && y < a.y + a.height - 1))
        mistakes.push(`behind a node: ${path.parentElement.textContent}`);
    }
  }
  return mistakes;
}"""


@pytest.mark.costly
@pytest.mark.parametrize(("services", "calls"), [(7, 9), (20, 32)])
def test_every_node_is_visible_and_no_edge_runs_behind_one(desk, services, calls):
    """Random graphs, with cycles and with calls that skip ranks."""
    rng = random.Random(services)
    names = [f"service-{number}" for number in range(services)]
    pairs = sorted({tuple(rng.sample(names, 2)) for _ in range(calls)})
    graph = {
        "nodes": [{"service": name, "kind": "service", "requests": 9, "errors": 0, "unanswered": 0} for name in names],
        "edges": [{"from": one, "to": other, "calls": 3, "errors": 0, "p95_ms": 4} for one, other in pairs],
    }
    desk.page.route("**/service-map*", lambda route: route.fulfill(json=graph))
    desk.visit("map")
    assert (desk.page.locator(".map .node").count(), desk.page.locator(".map .edge").count()) == (services, len(pairs))
    assert desk.page.evaluate(FIND_MISTAKES) == []


def test_a_service_has_one_colour(desk):
    """On the map, in the overview's table and bars, and in charts, whichever page is opened first."""
    colours = set()
    for place, selector in (
        ("map", ".node:has-text('payments') rect[class]"),
        ("", "tr:has(.service:has-text('payments')) .spark rect"),
        ("metrics?query=sum:http.server.requests{*} by {service}", ".key:has-text('payments') i"),
    ):
        desk.visit(place)
        colours.add(desk.page.locator(selector).first.evaluate("e => getComputedStyle(e).backgroundColor"))
    assert len(colours) == 1


def test_the_map_leads_to_a_service_and_its_errors_in_the_same_environment(desk):
    env = desk.world.backend.ask("/api/local/v1/contents")["envs"][0]
    desk.visit(f"map?env={env}")
    desk.page.locator(".node[aria-label^='payments:']").click()
    investigate = desk.page.get_by_role("link", name="Investigate", exact=True).last
    desk.page.get_by_label("Callers").get_by_role("link", name="orders").wait_for()
    assert investigate.get_attribute("href") == f"#/investigation?service=payments&env={env}"
    desk.page.get_by_label("Error groups").get_by_role("link", name=REASON).first.click()
    assert REASON in desk.page.locator(".error-panel").inner_text()
