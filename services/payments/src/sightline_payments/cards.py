"""Test cards: the number determines whether the bank declines."""

from __future__ import annotations

DECLINES = {
    "4000000000009995": "insufficient_funds",
    "4000000000000069": "expired_card",
    "4100000000000019": "suspected_fraud",
}
"""Numbers and reasons as in https://docs.stripe.com/testing"""


def is_card(number: str) -> bool:
    """Whether this is a card number: 12 to 19 digits that pass the Luhn check."""
    if not (number.isascii() and number.isdigit() and 12 <= len(number) <= 19):
        return False
    doubled = [int(digit) * (2 if place % 2 else 1) for place, digit in enumerate(reversed(number))]
    return sum(value - 9 if value > 9 else value for value in doubled) % 10 == 0


def provider(number: str) -> str:
    """Return the payment provider of a card."""
    return "paylink" if number.startswith("5") else "cardnet"
