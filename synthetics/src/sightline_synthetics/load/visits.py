"""Plans visits. A plan depends only on the seed and the number of the visit.

So visit 17 of seed 7 is the same in every run, whichever user makes it.
"""

import random
from dataclasses import dataclass
from enum import StrEnum


class Intent(StrEnum):
    """The kind of a visit."""

    BROWSE = "browse"
    """Views products, without a cart."""
    LEAVE = "leave"
    """Fills a cart and abandons it."""
    EMPTY = "empty"
    """Fills a cart and deletes it."""
    BUY = "buy"
    """Fills a cart and pays."""


class Card(StrEnum):
    """The test cards of the payment provider, by their result."""

    GOOD = "good"
    INSUFFICIENT_FUNDS = "insufficient_funds"
    EXPIRED = "expired_card"
    FRAUD = "suspected_fraud"


@dataclass(frozen=True, slots=True)
class Line:
    """A product for the cart; `pick` in [0, 1) selects it from the list of products."""

    pick: float
    quantity: int


@dataclass(frozen=True, slots=True)
class Visit:
    """The plan of one visit."""

    number: int
    intent: Intent
    card: Card
    searches: bool
    term: float
    views: tuple[float, ...]
    lines: tuple[Line, ...]


@dataclass(frozen=True, slots=True)
class Mix:
    """The shares of the kinds of visits, and of declined cards; the other visits buy."""

    browse: float = 0.30
    leave: float = 0.06
    empty: float = 0.04
    declined: float = 0.05

    def __post_init__(self) -> None:
        """Check the shares."""
        shares = (self.browse, self.leave, self.empty, self.declined)
        if any(not 0 <= share <= 1 for share in shares) or self.browse + self.leave + self.empty > 1:
            raise ValueError(f"invalid shares: {self}; the sum of browse, leave and empty must be at most 1")


def visit(seed: int, number: int, mix: Mix) -> Visit:
    """Return the plan of visit `number` (from 0)."""
    # Must be reproducible, not secret.
    rng = random.Random(f"{seed}:{number}")  # noqa: S311
    intent = _intent(rng.random(), mix)
    card = rng.choice([Card.INSUFFICIENT_FUNDS, Card.EXPIRED, Card.FRAUD]) if rng.random() < mix.declined else Card.GOOD
    searches = rng.random() < 0.5
    term = rng.random()
    views = tuple(rng.random() for _ in range(rng.randint(1, 3)))
    count = 0 if intent is Intent.BROWSE else rng.choice([1, 1, 1, 2, 3])
    lines = tuple(Line(rng.random(), rng.choice([1, 1, 1, 2])) for _ in range(count))
    return Visit(number, intent, card, searches, term, views, lines)


def _intent(draw: float, mix: Mix) -> Intent:
    for share, intent in ((mix.browse, Intent.BROWSE), (mix.leave, Intent.LEAVE), (mix.empty, Intent.EMPTY)):
        if draw < share:
            return intent
        draw -= share
    return Intent.BUY
