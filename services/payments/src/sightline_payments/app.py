"""The routes of the payments service. The number of a test card determines whether the bank declines."""

import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from flask import Flask
from flask.typing import ResponseReturnValue

from sightline_payments.store import CANCELLED, Payment, Store
from sightline_service import body, upkeep
from sightline_service.app import make_app
from sightline_service.background import Background
from sightline_service.database import OUTAGES, Database
from sightline_service.faults import Faults
from sightline_service.problems import Problem, invalid, not_found
from sightline_telemetry import get_logger, set_attribute, span
from sightline_telemetry.signals import CURRENCIES

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

FAILING, SLOW = "failing_payment", "slow_payment"
MAX_AMOUNT = 100_000_000
_log = get_logger(__name__)

DECLINES = {
    "4000000000009995": "insufficient_funds",
    "4000000000000069": "expired_card",
    "4100000000000019": "suspected_fraud",
}
"""Numbers and reasons as in https://docs.stripe.com/testing"""


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app of the payments service."""
    database = Database(settings.database_url)
    app, telemetry = make_app(settings, __package__ or "", {"database": database.is_available}, outages=OUTAGES)
    telemetry.instrument_engine(database.engine)
    store = Store(database)
    faults = Faults((FAILING, SLOW), settings.admin_token)
    app.register_blueprint(faults.blueprint())
    upkeep.start(Background(app), telemetry, store.kpis)

    @app.post("/payments")
    def pay() -> ResponseReturnValue:
        """Authorise a card. A key has one result, however often the request is repeated."""
        request_body = _parse_request(body.json_object("key", "amount", "currency", "card"))
        old = store.find(request_body.key)
        if old is None:
            old = store.settle(_authorise(request_body))
        elif old.status != CANCELLED and (old.amount, old.currency) != (request_body.amount, request_body.currency):
            raise Problem(409, "key-reused", "The key belongs to another payment", "Use a new key.")
        return _respond(old)

    def _authorise(request_body: PaymentRequest) -> Payment:
        number, provider = request_body.number, find_provider(request_body.number)
        with span("authorise", attributes={"payment.provider": provider, "payment.amount": request_body.amount}):
            faults.delay(SLOW, request_body.key)
            if faults.check(FAILING, request_body.key):
                status, reason = "failed", "processor_error"
            else:
                reason = DECLINES.get(number, "")
                status = "declined" if reason else "authorised"
            set_attribute("payment.status", status)
        return Payment(
            request_body.key, request_body.amount, request_body.currency, number[-4:], provider, status, reason
        )

    @app.get("/payments/<id:key>")
    def payment(key: str) -> ResponseReturnValue:
        """Return a payment."""
        stored = store.find(key)
        if stored is None:
            raise not_found(f"payment `{key}`")
        return _to_json(stored)

    @app.delete("/payments/<id:key>")
    def cancel(key: str) -> ResponseReturnValue:
        """Cancel a payment that has no result yet; return its state."""
        stored = store.cancel(key)
        _log.info("payment cancellation requested", payment=key, status=stored.status)
        return _to_json(stored)

    return app


@dataclass(frozen=True, slots=True)
class PaymentRequest:
    """The body of a payment request."""

    key: str
    amount: int
    currency: str
    number: str = field(repr=False)


def _parse_request(given: dict[str, Any]) -> PaymentRequest:
    currency = body.text(given, "currency", longest=3, shortest=3)
    number = re.sub(r"[ -]", "", body.text(given, "card", longest=40))
    if currency not in CURRENCIES:
        raise invalid(f"`currency` must be one of {', '.join(sorted(CURRENCIES))}.", member="currency")
    if not is_card(number):
        raise invalid("`card` is not a card's number.", member="card")
    amount = body.integer(given, "amount", lowest=1, highest=MAX_AMOUNT)
    return PaymentRequest(body.identifier(given, "key"), amount, currency, number)


def _respond(payment: Payment) -> ResponseReturnValue:
    if payment.status == "failed":
        _log.error("payment failed", payment=payment.key, reason=payment.reason)
        raise Problem(503, "payment-failed", "The payment could not be processed", reason=payment.reason)
    _log.info(
        "payment settled", payment=payment.key, status=payment.status, reason=payment.reason, amount=payment.amount
    )
    return _to_json(payment)


def _to_json(payment: Payment) -> dict[str, object]:
    return {
        "key": payment.key,
        "status": payment.status,
        "reason": payment.reason or None,
        "amount": payment.amount,
        "currency": payment.currency,
        "last4": payment.last4,
        "provider": payment.provider,
    }


def is_card(number: str) -> bool:
    """Whether this is a card number: 12 to 19 digits that pass the Luhn check."""
    if not (number.isascii() and number.isdigit() and 12 <= len(number) <= 19):
        return False
    doubled = [int(digit) * (2 if place % 2 else 1) for place, digit in enumerate(reversed(number))]
    return sum(value - 9 if value > 9 else value for value in doubled) % 10 == 0


def find_provider(number: str) -> str:
    """Return the payment provider of a card."""
    return "paylink" if number.startswith("5") else "cardnet"
