"""Fault injection: switches that are off by default and protected by a token."""

import hashlib
import hmac
import threading
import time
from dataclasses import asdict, dataclass
from typing import Any

from flask import Blueprint, request
from flask.typing import ResponseReturnValue

from sightline_service import body
from sightline_service.problems import Problem, invalid, not_found
from sightline_telemetry import get_logger, record_fault
from sightline_telemetry.request import current_request

MAX_DELAY_MS = 60_000
_log = get_logger(__name__)


@dataclass(frozen=True, slots=True)
class Fault:
    """An active fault: affects this `ratio` of operations; `delay_ms` applies to faults that delay."""

    ratio: float = 1.0
    delay_ms: int = 1500


class Faults:
    """The fault switches of a service.

    Args:
        known: the names of its switches.
        token: the bearer token of the admin API; empty = the API is disabled.
    """

    def __init__(self, known: tuple[str, ...], token: str) -> None:
        self.known = known
        self._token = token
        self._on: dict[str, Fault] = {}
        self._lock = threading.Lock()

    def check(self, name: str, occasion: str) -> Fault | None:
        """Return the fault if it affects this operation, as `find` does, and record it on the active spans."""
        fault = self.find(name, occasion)
        if fault is not None:
            record_fault(name)
        return fault

    def find(self, name: str, occasion: str) -> Fault | None:
        """Return the fault if it affects this operation, without recording it.

        The choice is a hash of `occasion`, so that every run affects the same operations.
        """
        with self._lock:
            fault = self._on.get(name)
        if fault is None or _hash_fraction(f"{name}:{occasion}") >= fault.ratio:
            return None
        return fault

    def delay(self, name: str, occasion: str) -> None:
        """Sleep if the fault affects this operation."""
        fault = self.check(name, occasion)
        if fault is not None:
            time.sleep(fault.delay_ms / 1000)

    def switch(self, name: str, fault: Fault | None) -> None:
        """Turn a switch on; None turns it off."""
        with self._lock:
            if fault is None:
                self._on.pop(name, None)
            else:
                self._on[name] = fault
        _log.warning("fault switched", fault=name, on=fault is not None)

    def blueprint(self) -> Blueprint:
        """Return the routes of the admin API."""
        admin = Blueprint("faults", __name__, url_prefix="/admin/faults")
        admin.before_request(self._guard)
        admin.add_url_rule("", view_func=self._list, methods=["GET"])
        admin.add_url_rule("/<name>", view_func=self._put, methods=["PUT"])
        admin.add_url_rule("/<name>", view_func=self._delete, methods=["DELETE"])
        return admin

    def _guard(self) -> None:
        if not self._token:
            raise not_found("such page")
        given = request.headers.get("Authorization", "").removeprefix("Bearer ")
        if not hmac.compare_digest(given.encode(), self._token.encode()):
            raise Problem(401, "unauthorised", "Unauthorised", headers={"WWW-Authenticate": "Bearer"})
        # An operator is no customer: in a quiet service, this request would pass for healthy traffic.
        if (served := current_request()) is not None:
            served.exclude()

    def _list(self) -> ResponseReturnValue:
        with self._lock:
            on = {name: asdict(fault) for name, fault in self._on.items()}
        return {"faults": {name: on.get(name) for name in self.known}}

    def _put(self, name: str) -> ResponseReturnValue:
        self._require(name)
        given = body.json_object("ratio", "delay_ms") if request.get_data() else {}
        fault = Fault(_ratio(given), body.integer(given, "delay_ms", lowest=0, highest=MAX_DELAY_MS)
                      if "delay_ms" in given else Fault().delay_ms)  # fmt: skip
        self.switch(name, fault)
        return asdict(fault)

    def _delete(self, name: str) -> ResponseReturnValue:
        self._require(name)
        self.switch(name, None)
        return "", 204

    def _require(self, name: str) -> None:
        if name not in self.known:
            raise not_found(f"fault `{name[:80]}`; available: {', '.join(self.known) or 'none'}")


def _ratio(given: dict[str, Any]) -> float:
    value = given.get("ratio", 1.0)
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= 1:
        raise invalid("`ratio` must be a number from 0 to 1.", member="ratio")
    return float(value)


def _hash_fraction(text: str) -> float:
    return int.from_bytes(hashlib.sha256(text.encode()).digest()[:6]) / 2**48
