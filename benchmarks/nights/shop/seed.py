"""Fills pretix's new database with an organiser, its events, a token for the API and a webhook."""

from datetime import UTC, datetime, timedelta
from decimal import Decimal

import django

EVENTS = ("jazz", "opera", "derby")
PRODUCTS = {"Standing": 29, "Seat": 49, "Box": 120}
"""They get their IDs in this order, on which the visitors rely."""


def seed() -> None:
    from pretix.base.models import Event, Organizer

    organiser = Organizer.objects.create(name="Town hall", slug="hall")
    team = organiser.teams.create(
        name="Box office", all_events=True, all_event_permissions=True, all_organizer_permissions=True
    )
    team.tokens.create(name="Box office", token="box-office")  # noqa: S106 - for a shop on loopback
    webhook = organiser.webhooks.create(target_url="http://127.0.0.1/set-at-the-start", all_events=True)
    for action in ("placed", "paid"):
        webhook.listeners.create(action_type=f"pretix.event.order.{action}")
    for slug in EVENTS:
        event = Event.objects.create(
            organizer=organiser,
            name=slug.title(),
            slug=slug,
            currency="EUR",
            live=True,
            date_from=datetime.now(UTC) + timedelta(days=3650),
            plugins="pretix.plugins.banktransfer",
        )
        quota = event.quotas.create(name="Hall", size=100_000)
        for name, price in PRODUCTS.items():
            quota.items.add(event.items.create(name=name, default_price=Decimal(price), admission=True))


if __name__ == "__main__":
    django.setup()
    from django_scopes import scopes_disabled

    with scopes_disabled():
        seed()
