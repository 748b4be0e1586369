"""Orders the versions of a package."""

from __future__ import annotations

import re
from itertools import zip_longest

from packaging.version import Version

_COMMIT = re.compile(r"(?=.*[a-f])[0-9a-f]{7,}")
_SYSTEM = ("pkg:deb/", "pkg:rpm/", "pkg:apk/", "pkg:alpm/")
_EARLY = re.compile(r"[-._]?(?=(?<![a-z])(alpha|beta|pre|rc|snapshot)(?![a-z]))", re.IGNORECASE)


def compare_versions(key: str, old: str, new: str) -> int:
    """Return 1 if `new` is later, -1 if it is earlier, and 0 if they are equal or have no order, as commits.

    PyPI's versions follow PEP 440, and Debian's the Debian Policy, 5.6.12. All others are rewritten to Debian's form,
    with pre-releases before their release.
    """
    if key.startswith("pkg:pypi/"):
        try:
            return (Version(new) > Version(old)) - (Version(new) < Version(old))
        except ValueError:
            pass
    old, new = (re.sub(r"^(v|go)(?=[0-9])", "", each) for each in (old, new))
    if any(not each[:1].isdigit() or _COMMIT.fullmatch(each) for each in (old, new)):
        return 0
    for before, after in zip(_split(key, old), _split(key, new), strict=True):
        for one, other in zip_longest(_weigh(before), _weigh(after), fillvalue=((0,), 0, "")):
            if one != other:
                return 1 if other > one else -1
    return 0


def _split(key: str, version: str) -> tuple[str, str, str]:
    """Return the epoch, the upstream version and the revision."""
    if key.startswith(_SYSTEM):
        epoch, _, rest = version.partition(":") if ":" in version else ("", "", version)
        upstream, _, revision = rest.rpartition("-") if "-" in rest else (rest, "", "")
        return epoch, _EARLY.sub("~", upstream) if key.startswith("pkg:apk/") else upstream, revision
    if key.startswith(("pkg:npm/", "pkg:golang/", "pkg:cargo/", "pkg:nuget/")):
        return "", version.partition("+")[0].replace("-", "~", 1), ""
    return "", _EARLY.sub("~", version), ""


def _weigh(part: str) -> list[tuple[tuple[int, ...], int, str]]:
    """Return each run of other characters with the number behind it. `~` is before the end, letters before signs."""
    return [
        (
            (*(-1 if each == "~" else ord(each) + (0 if each.isalpha() else 256) for each in text), 0),
            len(number.lstrip("0")),
            number.lstrip("0"),
        )
        for text, number in re.findall(r"([^0-9]*)([0-9]*)", part)
    ]
