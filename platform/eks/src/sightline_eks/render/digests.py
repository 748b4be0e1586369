"""The digests of an environment's files: the last field of `environment.json`.

They reveal edits by hand. They are not a signature: whoever can edit a file can also compute its digest.
"""

import hashlib
import json
import re
from collections.abc import Mapping

from sightline_core.json_output import dumps

DIGESTS = "digests"
_FIELD = re.compile(r',\n  "digests": \{[^{}]*\}(?=\n\}\n\Z)')


def add_digests(files: Mapping[str, str], summary_path: str) -> dict[str, str]:
    """Return the files of one environment, with the digests of all of them in its summary."""
    digests = {path: hash_file(text) for path, text in sorted(files.items())}
    digests[summary_path] = hash_summary(files[summary_path], summary_path, digests)
    return {**files, summary_path: dumps(json.loads(files[summary_path]) | {DIGESTS: digests})}


def hash_file(text: str) -> str:
    """Return the digest of a file's normalised text."""
    return f"sha256:{hashlib.sha256(normalise_newlines(text).encode(errors='surrogatepass')).hexdigest()}"


def hash_summary(text: str, summary_path: str, digests: Mapping[str, str]) -> str:
    """Return the digest of a summary, which covers its other fields and the digests of the other files."""
    others = {path: digest for path, digest in digests.items() if path != summary_path}
    return hash_file(strip_digests(text) + json.dumps(others, sort_keys=True))


def strip_digests(text: str) -> str:
    """Return a summary's normalised text as it was before `add_digests`. Its other fields keep their lines."""
    return _FIELD.sub("", normalise_newlines(text))


def normalise_newlines(text: str) -> str:
    """Return a text with LF for each CRLF, which Git writes with `core.autocrlf`."""
    return text.replace("\r\n", "\n")
