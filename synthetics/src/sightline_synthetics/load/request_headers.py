"""RunHeaders the requests of a run: a trace context, the run's ID as baggage, and the traffic token."""

import secrets
from collections.abc import MutableMapping
from dataclasses import dataclass
from functools import lru_cache
from urllib.parse import quote

from sightline_core.http_client import find_origin
from sightline_telemetry import load_runs, traffic_tokens

_find_origin = lru_cache(maxsize=256)(find_origin)


def traceparent() -> str:
    """Return a new `traceparent` header with the sampled flag.

    The IDs do not depend on the seed, so that two runs have different traces. All 128 bits are random, because some
    tracers read an ID with zeros in the upper half as a 64-bit ID, which then differs from the ID in logs.
    """
    return f"00-{secrets.token_hex(16)}-{secrets.token_hex(8)}-01"


@dataclass(frozen=True, slots=True)
class RunHeaders:
    """The headers of a run, which only its `targets` (URLs) get; `token` is empty for customer traffic."""

    run_id: str
    targets: tuple[str, ...]
    token: str = ""

    def apply(self, url: str, headers: MutableMapping[str, str]) -> str:
        """Mark a request to a target, and unmark one that was redirected elsewhere; return its trace ID, if any.

        A `traceparent` and other baggage of the request are kept. `headers` must ignore the case of names.
        """
        ours = f"{load_runs.KEY}={quote(self.run_id, safe='')}"
        baggage = [member for member in str(headers.get("baggage") or "").split(",") if member]
        origin = _find_origin(url)
        if not origin or all(origin != _find_origin(target) for target in self.targets):
            if ours in baggage:
                baggage.remove(ours)
                for name in ("traceparent", "baggage", traffic_tokens.HEADER):
                    headers.pop(name, None)
                if baggage:
                    headers["baggage"] = ",".join(baggage)
            return ""
        if ours not in baggage:
            headers["baggage"] = ",".join([*baggage, ours])
        if self.token:
            headers[traffic_tokens.HEADER] = self.token
        if "traceparent" not in headers:
            headers["traceparent"] = traceparent()
        return str(headers["traceparent"])[3:35]
