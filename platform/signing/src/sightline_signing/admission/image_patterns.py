"""Our patterns for repositories in the languages of a cluster: globs, JMESPath and CEL.

Kyverno's `*` crosses slashes, and it calls `nginx` `docker.io/nginx`. So globs only preselect, and the decision is a
regular expression on the canonical repository.
"""

import json
import re
from collections.abc import Sequence
from typing import Any

from sightline_signing.policy.patterns import matches, to_regex

CONTAINERS = ("containers", "initContainers", "ephemeralContainers")
_HAS_HOST = "^([^/]*[.:][^/]*|localhost)/"
_HUB_ALIAS = "^(index|registry-1)[.]docker[.]io/"
_OFFICIAL = "^docker[.]io/([^/]+)$"


def to_inert_regex(*patterns: str) -> str:
    """Return a regular expression for any of the patterns, without a character that ends a string or a variable."""
    regex = "|".join(map(to_regex, patterns))
    return re.sub(r"""\\([\\{}$])|(['"`])""", lambda match: f"\\x{ord(match[1] or match[2]):02x}", regex)


def to_globs(patterns: Sequence[str]) -> list[str]:
    """Return Kyverno's `imageReferences` for all spellings of the repositories. They may match others too."""
    globs = []
    for pattern in patterns:
        glob = re.sub(r"\*+", "*", pattern)
        globs += [f"{glob}:*", f"{glob}@*"]
        if matches(pattern.partition("/")[0], "docker.io"):
            globs += ["docker.io/*", "*.docker.io/*"]
    return list(dict.fromkeys(globs))


def build_extractors(patterns: Sequence[str] = ()) -> dict[str, Any]:
    """Return Kyverno's `imageExtractors` for all images of a pod; with patterns, other images get a name of no rule."""
    paths = {name: f"/spec/{name}/*/image" for name in CONTAINERS} | {"volumes": "/spec/volumes/*/image/reference"}
    steps = [
        "regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '')",
        f"regex_match('{_HAS_HOST}', @) && @ || join('', ['docker.io/', @])",
        f"regex_replace_all('{_HUB_ALIAS}', @, 'docker.io/')",
        f"regex_replace_all('{_OFFICIAL}', @, 'docker.io/library/$1')",
        f"regex_match('{to_inert_regex(*patterns)}', @)",
    ]
    selecting = {"jmesPath": f"({' | '.join(steps)}) && @ || 'unmatched.invalid/image'"} if patterns else {}
    return {"Pod": [{"name": name, "path": path, **selecting} for name, path in paths.items()]}


def list_in_cel(pod: str) -> str:
    """Return the CEL for all images of `object` or `oldObject`."""
    lists = [f"{pod}.spec.?{name}.orValue([]).map(c, c.?image.orValue(''))" for name in CONTAINERS]
    lists.append(f"{pod}.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''))")
    return " + ".join(lists)


def name_repository_in_cel(image: str) -> str:
    """Return the CEL for the canonical repository of an image."""
    return (
        f"[{image}.find('^[^@]*').find('^(.*/)?[^/:]*')]"
        f".map(r, r.matches('{_HAS_HOST}') ? r : 'docker.io/' + r)"
        f".map(r, r.matches('{_HUB_ALIAS}') ? 'docker.io' + r.find('/.*') : r)"
        f".map(r, r.matches('{_OFFICIAL}') ? 'docker.io/library' + r.find('/.*') : r)[0]"
    )


def match_in_cel(repository: str, patterns: Sequence[str]) -> str:
    """Return the CEL for whether a repository matches any of the patterns."""
    return f"{repository}.matches({json.dumps(to_inert_regex(*patterns))})" if patterns else "false"
