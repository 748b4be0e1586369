"""Reads the claims of a service account token, without verifying it.

Supports bound tokens and the old tokens that are stored in Secrets.
"""

from __future__ import annotations

import base64
import binascii
import json
import re
from typing import Any

from sightline_vault.auth.evidence import Token

_OLD = "kubernetes.io/serviceaccount/"


def read(jwt: str) -> Token:
    """Return the claims, or `problem` if it is not a service account token. The result contains no secret."""
    if not jwt.strip():
        return Token(given=False)
    parts = jwt.strip().split(".")
    if len(parts) != 3:
        return Token(problem=f"a JWT has three parts, this one has {len(parts)}")
    try:
        claims = json.loads(base64.urlsafe_b64decode(parts[1] + "=" * (-len(parts[1]) % 4)))
    except (binascii.Error, ValueError, RecursionError):
        return Token(problem="the payload is not base64-encoded JSON")
    if not isinstance(claims, dict):
        return Token(problem="the payload is not a JSON object")
    bound = claims.get("kubernetes.io")
    bound = bound if isinstance(bound, dict) else {}
    account = bound.get("serviceaccount")
    account = account if isinstance(account, dict) else {}
    subject = re.fullmatch(r"system:serviceaccount:([^:]+):([^:]+)", _text(claims.get("sub")))
    name = account.get("name") or claims.get(f"{_OLD}service-account.name") or (subject and subject[2])
    if not name:
        return Token(problem="no service account: it is another kind of token")
    return Token(
        issuer=_text(claims.get("iss")),
        audiences=_texts(claims.get("aud")),
        namespace=_text(bound.get("namespace") or claims.get(f"{_OLD}namespace") or (subject and subject[1])),
        service_account=_text(name),
        uid=_text(account.get("uid") or claims.get(f"{_OLD}service-account.uid")),
        expires=_time(claims.get("exp")),
        not_before=_time(claims.get("nbf")),
    )


def _text(value: Any) -> str:
    return value if isinstance(value, str) else ""


def _texts(value: Any) -> tuple[str, ...]:
    if isinstance(value, str):
        return (value,)
    return tuple(each for each in value if isinstance(each, str)) if isinstance(value, list) else ()


def _time(value: Any) -> int:
    return int(value) if isinstance(value, int | float) and abs(value) < 2**53 else 0
