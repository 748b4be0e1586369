"""Names a request to Vault without the names that users chose for mounts, roles, keys and secrets."""

import re
from collections.abc import Mapping
from functools import cache, lru_cache

from sightline_secops.knowledge.tables import read_data

_FIXED_MOUNTS = ("sys/", "identity/", "cubbyhole/", "auth/token/")
_SAME_TYPE = {"generic": "kv", "oidc": "jwt", "openldap": "ldap", "system": "sys"}
_WORD = re.compile(r"[a-z][a-z0-9_-]{0,47}")
_MAX_PATH = 400
_MAX_MOUNT_DEPTH = 6


def name_action(operation: str, path: str, mount_type: str, mount_point: str) -> str:
    """Return the action of a request, such as `update transit/decrypt/*`.

    Both versions of KV give `read kv/*` and `list kv/*`. Older servers log no mount point, and a path without a mount
    has no type: pass empty texts then.
    """
    # Both ends of a long path are kept, since its last word may decide what it does.
    short = path if len(path) <= _MAX_PATH else path[: _MAX_PATH // 2] + path[-_MAX_PATH // 2 :]
    return _name_action(operation[:64], short.lstrip("/"), mount_type[:64], mount_point[:_MAX_PATH])


@lru_cache(maxsize=8192)
def _name_action(operation: str, path: str, mount_type: str, mount_point: str) -> str:
    verb = operation if _WORD.fullmatch(operation) else "unknown"
    kind, rests = _split(path, mount_type, mount_point)
    if kind == "kv" and verb == "list":
        return "list kv/*"
    template = next(filter(None, (_match(kind, rest.rstrip("/")) for rest in rests)), "*")
    return f"{verb} {kind}/{template}"


def _split(path: str, mount_type: str, mount_point: str) -> tuple[str, list[str]]:
    """Return the type of the mount, and what may be the path below it."""
    for fixed in _FIXED_MOUNTS:
        if path.startswith(fixed):
            return fixed[:-1], [path[len(fixed) :]]
    kind = mount_type.removeprefix("ns_")
    kind = _SAME_TYPE.get(kind, kind) if _WORD.fullmatch(kind) else "unknown"
    is_auth = path.startswith("auth/") or "/auth/" in f"/{mount_point}"
    kind = f"auth/{kind}" if is_auth else kind
    # The mount point begins with the namespace; the path does so only if the client put it there.
    point = mount_point
    while point:
        if f"{path}/".startswith(point):
            return kind, [path[len(point) :]]
        point = point.partition("/")[2]
    parts = path.split("/")
    depths = range(2 if is_auth else 1, min(len(parts), _MAX_MOUNT_DEPTH))
    return kind, ["/".join(parts[depth:]) for depth in depths[: 1 if kind == "kv" else None]]


def _match(kind: str, rest: str) -> str:
    """Return the template of a path below a mount, or an empty text."""
    templates = _load_templates()
    known = templates.get(kind) or templates.get("auth/unknown" if kind.startswith("auth/") else "", {})
    first = rest.partition("/")[0]
    if first not in known:
        return ""
    fallback = f"{first}/*" if kind != "kv" else ""
    return next((template for template, pattern in known[first] if re.fullmatch(pattern, rest)), fallback)


@cache
def _load_templates() -> Mapping[str, Mapping[str, list[tuple[str, str]]]]:
    """Return templates and their patterns by type and first word, those with the most fixed words first."""
    templates: dict[str, dict[str, list[tuple[str, str]]]] = {}
    for kind, text in read_data("vault_paths").items():
        for template in sorted(
            text.split(), key=lambda template: (template.count("*") - template.count("/"), template.count("*"))
        ):
            pattern = "(?s)" + re.escape(template).replace(r"\*", ".+")
            templates.setdefault(kind, {}).setdefault(template.partition("/")[0], []).append((template, pattern))
    return templates
