"""Stands for the client of a payment provider."""

NAME = "acme"
MAX_AMOUNT = 10_000


def charge(amount):
    """Return whether the provider accepts a payment. Raise `TimeoutError` if it does not answer."""
    return amount <= MAX_AMOUNT
