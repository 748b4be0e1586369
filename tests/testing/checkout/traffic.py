"""A checkout with two providers. As a program, it serves two requests a second, which fail from a Unix time on."""

import itertools
import json
import logging
import sys
import time

from datadog import DogStatsd
from ddtrace.trace import tracer

statsd = DogStatsd()
log = logging.getLogger("checkout")


def serve(provider, *, broken):
    """In an outage, acme times out, the queue is long, and the heartbeat stops."""
    failed = broken and provider == "acme"
    tags = [f"provider:{provider}"]
    with tracer.trace("web.request", service="checkout", resource="POST /pay", span_type="web") as span:
        span.set_tag("provider", provider)
        span.error = int(failed)
        if failed:
            log.error("no answer", extra={"reason": "timeout", "provider": provider})
    statsd.increment("checkout.declined" if failed else "checkout.paid", tags=tags)
    statsd.distribution("checkout.latency", 3 if failed else 0.2)
    statsd.gauge("checkout.queue", 100 if broken else 5)
    statsd.service_check("checkout.provider", 2 if failed else 0, tags=tags)
    if not broken:
        statsd.gauge("checkout.heartbeat", 1)


def serve_ten(*, broken):
    for provider in ["acme", "zenith"] * 5:
        serve(provider, broken=broken)


class JsonFormatter(logging.Formatter):
    def format(self, record):
        fields = {name: value for name, value in vars(record).items() if name in {"reason", "provider", "status"}}
        fields["env"] = "prod"
        if span := tracer.current_span():
            fields |= {"trace_id": f"{span.trace_id:032x}", "span_id": f"{span.span_id:016x}"}
        return json.dumps({"level": record.levelname, "message": record.getMessage(), **fields})


log.addHandler(logging.StreamHandler(sys.stdout))
log.handlers[0].setFormatter(JsonFormatter())

if __name__ == "__main__":
    started, broken_from = map(float, sys.argv[1:])
    for number, name in enumerate(itertools.cycle(["acme", "zenith"])):
        due = started + number / 2
        time.sleep(max(due - time.time(), 0))
        serve(name, broken=due >= broken_from)
