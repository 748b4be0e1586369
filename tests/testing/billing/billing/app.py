from datadog import DogStatsd
from ddtrace.trace import tracer
from flask import Flask, request

from billing import SERVICE, json_logs, provider

app = Flask(__name__)
log = json_logs.get_logger(__name__)
statsd = DogStatsd(constant_tags=[f"service:{SERVICE}"])


@app.post("/pay")
def pay():
    amount = request.form.get("amount", 20, type=int)
    method = request.form.get("method", "card")
    try:
        with tracer.trace("billing.charge") as span:
            span.set_tag("payment.provider", provider.NAME)
            is_accepted = provider.charge(amount)
    except TimeoutError:
        log.exception("The provider did not answer", extra={"reason": "timeout"})
        return {"error": "try again later"}, 502
    outcome = "accepted" if is_accepted else "declined"
    statsd.increment("billing.payments", tags=[f"outcome:{outcome}", f"method:{method}"])
    statsd.distribution("billing.payment.amount", amount)
    return {"outcome": outcome}


@app.post("/refunds")
def refund():
    log.info("A refund was requested")
    return {"outcome": "requested"}, 202
