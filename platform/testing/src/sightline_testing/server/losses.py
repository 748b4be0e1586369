"""What the backend has refused or lost."""

from collections import Counter

from sightline_local.backend import Backend
from sightline_testing.server.relay import Relay


def count_losses(backend: Backend, relay: Relay) -> Counter[str]:
    """Return the number of items by protocol."""
    losses = Counter({name: row["rejected"] + row["dropped"] for name, row in backend.intake.counters().items()})
    return losses + Counter({"dogstatsd.udp": relay.count_lost(), "the database": backend.store.lost})


def describe_losses(losses: Counter[str]) -> str:
    """Return a sentence; empty if there are none."""
    listed = ", ".join(f"{count} by {name}" for name, count in losses.items())
    return listed and f"the backend has refused or lost items that are invalid or came too fast: {listed}"
