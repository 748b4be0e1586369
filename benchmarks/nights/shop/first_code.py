"""The code that the releases and flags of the first night bring. Each `add_…` function is a patch."""

import time
from typing import Any

from integrations import CART_TASK, EVENT_PAGE, call, is_on, run_before


def add_countdown() -> None:
    def count_days(view: Any) -> None:
        event = view.request.event
        view.days_of_presale = (event.presale_end - event.date_from).days

    run_before(EVENT_PAGE, count_days)


def add_reviews() -> None:
    def load_reviews(view: Any) -> None:
        if is_on("show-reviews"):
            for number in range(30):
                call("REVIEWS", "/v1/review", {"event": view.request.event.slug, "number": number})

    run_before(EVENT_PAGE, load_reviews)


def add_seat_holds() -> None:
    def await_hold(cart: Any) -> None:
        for attempt in range(4):
            if cart.event.cache.get(f"hold-{cart.cart_id}"):
                return
            time.sleep(0.2 * 2**attempt)

    run_before(CART_TASK, await_hold)
