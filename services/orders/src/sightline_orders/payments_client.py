"""Client of the payments service."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal

from sightline_telemetry import HttpClient, HttpClientError, Response, get_logger

if TYPE_CHECKING:
    from sightline_orders.store import Order

PAY_TIMEOUT_S = 4.0
CANCEL_TIMEOUT_S = 1.5
FAILED = "/problems/payment-failed"
_log = get_logger(__name__)


@dataclass(frozen=True, slots=True)
class PaymentResult:
    """The result of a payment, and its reason.

    `kind`: `authorised`; `declined` by the customer's bank; `failed`, with nothing charged; `invalid` card number;
    `unknown`, the payments service did not respond.
    """

    kind: Literal["authorised", "declined", "failed", "invalid", "unknown"]
    reason: str = ""


class Payments:
    """Requests payments. Repeating a request is safe: each payment key is charged at most once."""

    def __init__(self, http: HttpClient, url: str) -> None:
        self._http = http
        self._url = url

    def pay(self, order: Order, card: str) -> PaymentResult:
        """Charge the card; cancel the payment if its result is not known."""
        request_body = {"key": order.payment_key, "amount": order.total, "currency": order.currency, "card": card}
        try:
            response = self._http.post(f"{self._url}/payments", json=request_body, timeout_s=PAY_TIMEOUT_S)
        except HttpClientError as error:
            _log.warning("payment without a response", order=order.id, timeout=error.timeout)
            return self.cancel(order, "timeout" if error.timeout else "unreachable")
        if response.status == 422:
            return PaymentResult("invalid")
        if response.ok:
            return _read_result(response, "timeout")
        if _body(response).get("type") == FAILED:
            return PaymentResult("failed", "processor_error")
        # For example a database error: the charge may have been stored although the request failed.
        return self.cancel(order, "processor_error")

    def cancel(self, order: Order, reason: str) -> PaymentResult:
        """Cancel a payment that has no result yet; return the result otherwise."""
        try:
            response = self._http.request(
                "DELETE", f"{self._url}/payments/{order.payment_key}", timeout_s=CANCEL_TIMEOUT_S
            )
        except HttpClientError:
            return PaymentResult("unknown", reason)
        return _read_result(response, reason) if response.ok else PaymentResult("unknown", reason)


def _read_result(response: Response, reason: str) -> PaymentResult:
    payment = _body(response)
    status = payment.get("status")
    if status == "authorised":
        return PaymentResult("authorised")
    if status == "declined":
        return PaymentResult("declined", str(payment["reason"]))
    if status == "failed":
        return PaymentResult("failed", str(payment["reason"]))
    if status == "cancelled":
        return PaymentResult("failed", reason)
    return PaymentResult("unknown", reason)


def _body(response: Response) -> dict[str, Any]:
    try:
        body = response.json()
    except ValueError:
        body = None
    return body if isinstance(body, dict) else {}
