"""Derives names that AWS accepts from the declared ones. Different names never give the same result."""

import hashlib
import re

_WORDS = re.compile(r"[a-z][a-z0-9]*(-[a-z][a-z0-9]*)*")
_MAX_NAME_LENGTH = 63
"""The limit of a bucket's name."""


def identifier(name: str) -> str:
    """Return letters and digits for a logical ID or a `Sid`: `VaultSeal` for `vault-seal`.

    If that would lose a part of the name, its hash is added. The result must stay the same in all releases:
    CloudFormation replaces a resource whose logical ID changes.
    """
    joined = "".join(word.capitalize() for word in re.findall(r"[A-Za-z0-9]+", name))
    return joined if _WORDS.fullmatch(name) and len(name) <= _MAX_NAME_LENGTH else joined[:32] + _hash(name)


def replica_bucket(bucket: str, region: str) -> str:
    """Return the name of a bucket's replica: `BUCKET-REGION`, shortened with a hash if that is too long."""
    name = f"{bucket}-{region}"
    if len(name) <= _MAX_NAME_LENGTH:
        return name
    end = f"-{_hash(bucket)}-{region}"
    return bucket[: _MAX_NAME_LENGTH - len(end)].rstrip(".-") + end


def bucket_key(bucket: str) -> str:
    """Return the name of a key that is named after a bucket. An alias cannot have dots, and a bucket no underscores."""
    return bucket.replace(".", "_")


def _hash(name: str) -> str:
    return hashlib.sha256(name.encode()).hexdigest()[:8]
