"""The settings of a detector."""

from dataclasses import dataclass

__all__ = ["Settings"]

LIMITS = {
    "max_profile_bytes": "profiles or parts of them",
    "max_habits": "habits",
    "max_targets": "targets of habits",
    "max_visitors": "names of actors with one event",
    "max_case_bytes": "open cases",
    "max_steps": "steps of cases",
    "max_addresses": "addresses that were watched for password spraying",
    "max_accounts": "accounts that were watched for credential stuffing",
    "max_unraised": "incidents that were over budget or suppressed",
}
"""The settings that are limits, and what is dropped beyond each. `Detector.dropped` has the same keys."""


@dataclass(frozen=True, slots=True)
class Settings:
    """How many incidents a detector raises, from when, and how much it remembers.

    Attributes:
        budget: The most incidents that are raised on one day, in UTC, besides those with a grave action.
        shadow_s: For this long after the first event, incidents do not notify.
        knowledge: Whether the table of techniques is used; the bench switches it off.
        learning: Whether what was learned is used; the bench switches it off.
        max_profile_bytes: The estimated memory of all profiles.
        max_habits: The actions of one actor, and likewise its networks, places, roles and folders together. A group
            has 16 times as many.
        max_targets: The targets of one habit; half of them outlast a window.
        max_visitors: The actors that are remembered only by name.
        max_case_bytes: The estimated memory of all open cases.
        max_steps: The steps of one case.
        max_addresses: The addresses that are watched for password spraying.
        max_accounts: The denied accounts of one source in an hour.
        max_unraised: A day's incidents that do not notify, as a multiple of the budget, or of 4 if that is more.
    """

    budget: int = 7
    shadow_s: float = 3 * 86400
    knowledge: bool = True
    learning: bool = True
    max_profile_bytes: int = 2560 << 20
    max_habits: int = 4096
    max_targets: int = 1024
    max_visitors: int = 150_000
    max_case_bytes: int = 128 << 20
    max_steps: int = 150
    max_addresses: int = 16_384
    max_accounts: int = 8192
    max_unraised: int = 5
