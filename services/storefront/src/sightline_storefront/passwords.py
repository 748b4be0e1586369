"""The customers' accounts: names and password hashes from `SIGHTLINE_ACCOUNTS`. There are none by default."""

from __future__ import annotations

import re
from collections.abc import Mapping

from werkzeug.security import check_password_hash

from sightline_core.errors import SightlineError
from sightline_telemetry import scrub
from sightline_telemetry.secret_variables import read_secret

VARIABLE = "SIGHTLINE_ACCOUNTS"
# Not scrypt: it takes 32 MB for each attempt, which would be a large part of the service's memory.
_ENTRY = re.compile(r"([a-z][a-z0-9._-]{0,63}):((pbkdf2:sha256:[1-9][0-9]{0,6})\$\w{8,64}\$[0-9a-f]{64})")


def load_accounts(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the password hash of each account.

    Raises:
        SightlineError: an entry is invalid, or the file cannot be read.
    """
    accounts: dict[str, str] = {}
    methods = set()
    for number, entry in enumerate(read_secret(environ, VARIABLE).split(), 1):
        found = _ENTRY.fullmatch(entry)
        if found is None:
            raise _refuse(number, "it is not NAME:HASH, with a name in lower case and a hash of pbkdf2:sha256")
        name, hashed, method = found.groups()
        methods.add(method)
        if name in accounts:
            raise _refuse(number, "an earlier entry has the same name")
        if scrub.text(name) != name:
            raise _refuse(number, "the name looks like a secret or a card number, so the log would not show it")
        if len(methods) > 1:
            raise _refuse(number, "its number of iterations differs, so the time of an answer would reveal the account")
        accounts[name] = hashed
    return accounts


def check_password(accounts: Mapping[str, str], name: str, password: str) -> bool:
    """Return whether an account has this password. An unknown name takes the same work; `accounts` is not empty."""
    matches = check_password_hash(accounts.get(name) or next(iter(accounts.values())), password)
    return matches and name in accounts


def _refuse(number: int, why: str) -> SightlineError:
    return SightlineError(
        "invalid account",
        where=f"entry {number} of {VARIABLE}",
        why=why,
        help="make each entry as the storefront's README shows, and separate them with spaces or line breaks",
    )
