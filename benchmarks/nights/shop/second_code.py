"""The code that the releases and flags of the second night bring. Each `add_…` function is a patch."""

import threading
import time
from typing import Any

from django.db import connection
from integrations import CART_TASK, EVENT_PAGE, is_on, run_before


def add_booking_fees() -> None:
    fees = {"jazz": 2}

    def set_fee(cart: Any) -> None:
        cart.booking_fee = fees[cart.event.slug]

    run_before(CART_TASK, set_fee)


def add_loyalty_points() -> None:
    def read_points(view: Any) -> None:
        if is_on("loyalty-points"):
            with connection.cursor() as cursor:
                cursor.execute(
                    "SELECT loyalty_points FROM pretixbase_item WHERE event_id = %s", [view.request.event.pk]
                )

    run_before(EVENT_PAGE, read_points)


def add_waiting_room() -> None:
    turnstile = threading.Semaphore(0)

    def take_turn(_: object) -> None:
        if turnstile.acquire(timeout=2.5):
            time.sleep(0.01)
            turnstile.release()

    run_before(EVENT_PAGE, take_turn)
