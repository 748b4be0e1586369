"""A browser page on the console, which collects the page's errors."""

from typing import TYPE_CHECKING, Literal

from tests.console.clock import NOW
from tests.support.waiting import DEADLINE_S

if TYPE_CHECKING:
    from playwright.sync_api import Browser, ConsoleMessage, Locator

    from tests.console.journeys import Journeys
    from tests.console.world import World

DESKTOP, PHONE, WIDE = (1280, 800), (390, 844), (1920, 1080)
DEADLINE_MS = DEADLINE_S * 1000
_NOTE_CLIPPED_LABELS = """{
  window.clipped = [];
  const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.clearRect = function (...box) {
    window.clipped = window.clipped.filter(([canvas]) => canvas !== this.canvas);
    clearRect.apply(this, box);
  };
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    const size = this.measureText(text);
    if (x < size.actualBoundingBoxLeft || x + size.actualBoundingBoxRight > this.canvas.width
        || y < size.actualBoundingBoxAscent || y + size.actualBoundingBoxDescent > this.canvas.height)
      window.clipped.push([this.canvas, text]);
    fillText.call(this, text, x, y);
  };
}"""


class Desk:
    """The page is entered anew at every visit; `trouble` must stay empty unless a test expects it."""

    def __init__(self, browser: Browser, world: World | Journeys) -> None:
        self.world = world
        self.trouble: list[str] = []
        self._context = browser.new_context(timezone_id="UTC", locale="en-GB")
        # Only the date stands still: timers run, and `page.clock.run_for` fires them early.
        self._context.clock.set_fixed_time(NOW)
        self._context.add_init_script(_NOTE_CLIPPED_LABELS)
        self.page = self._context.new_page()
        self.page.set_default_timeout(DEADLINE_MS)
        self.page.on("console", self._note)
        self.page.on("pageerror", lambda error: self.trouble.append(f"uncaught: {error}"))

    def visit(
        self,
        place: str,
        size: tuple[int, int] = DESKTOP,
        theme: Literal["light", "dark"] = "light",
    ) -> None:
        """Load a page and wait until it shows what was answered."""
        self.page.emulate_media(color_scheme=theme)
        self.page.set_viewport_size({"width": size[0], "height": size[1]})
        self.page.goto("about:blank")
        self.page.goto(f"{self.world.backend.console}#/{place}")
        self.settle()

    def settle(self) -> None:
        """Wait until nothing is awaited any more; a function to wait for would need `eval`, which the page forbids."""
        self.page.locator("main h1").wait_for()
        self.page.locator(".loading, .pending").first.wait_for(state="detached")

    def row(self, text: str) -> Locator:
        """Return the waterfall's row that holds a text."""
        return self.page.locator(".body [role=row]", has_text=text).first

    def focused(self) -> str:
        """Return the text of what has the focus, on one line."""
        return str(self.page.evaluate("document.activeElement.innerText")).replace("\n", " ")

    def attribute(self, name: str) -> str | None:
        """Return an attribute of what has the focus."""
        found = self.page.evaluate("name => document.activeElement.getAttribute(name)", name)
        return None if found is None else str(found)

    def list_clipped_labels(self) -> list[str]:
        """Return the labels of charts that reach beyond their canvas."""
        return self.page.evaluate("clipped.map(([, label]) => label)")

    def close(self) -> None:
        # An answer that is still being fetched would fail the next test.
        self.page.unroute_all(behavior="ignoreErrors")
        self._context.close()

    def _note(self, message: ConsoleMessage) -> None:
        if message.type in {"error", "warning"}:
            self.trouble.append(f"{message.type}: {message.text}")
