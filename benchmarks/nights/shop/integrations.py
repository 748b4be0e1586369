"""The shop's own additions to pretix: calls to third parties, and feature flags."""

import functools
import json
import os
import pkgutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import requests

EVENT_PAGE = "pretix.presale.views.event:EventIndex.get_context_data"
CART_REQUEST = "pretix.presale.views.cart:CartAdd.post"
ORDER_REQUEST = "pretix.api.views.order:EventOrderViewSet.create"
CART_TASK = "pretix.base.services.cart:CartManager.commit"


def run_before(method_name: str, step: Callable[[Any], None]) -> None:
    """Make a method of pretix first call `step` with its object."""
    class_name, _, attribute = method_name.rpartition(".")
    owner = pkgutil.resolve_name(class_name)
    method = getattr(owner, attribute)

    @functools.wraps(method)
    def extended(self: object, *arguments: object, **keywords: object) -> object:
        step(self)
        return method(self, *arguments, **keywords)

    setattr(owner, attribute, extended)


def is_on(flag: str) -> bool:
    return flag in json.loads(Path(os.environ["SHOP_FLAGS_FILE"]).read_text())


def call(provider: str, path: str, question: dict[str, object]) -> None:
    url = os.environ[f"SHOP_{provider}_URL"] + path
    timeout = float(os.environ.get(f"SHOP_{provider}_TIMEOUT", "8"))
    requests.post(url, json=question, timeout=timeout).raise_for_status()


def screen_buyer(view: Any) -> None:
    call("FRAUD", "/v1/score", {"event": view.request.event.slug})


def look_up_tax(cart: Any) -> None:
    call("TAX", "/v2/rates", {"event": cart.event.slug})


def install() -> None:
    run_before(CART_REQUEST, screen_buyer)
    run_before(ORDER_REQUEST, screen_buyer)
    run_before(CART_TASK, look_up_tax)
