"""Finds credentials in text. Only their kinds and lines are returned, never their values."""

import re
from collections.abc import Iterator
from itertools import pairwise

# The group of each pattern is the random part.
_FORMS = {
    "a private key": r"-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----"
    r"(?:\\[nr]|[\s\"',+#]|[\w-]{1,20}: .{0,60}\n){0,80}+([A-Za-z0-9+/]{40})",
    "an AWS access key": r"A[KS]IA([A-Z2-7]{16})\b",
    "an Azure storage key": r"AccountKey=([A-Za-z0-9+/]{86})==",
    "a GitHub token": r"g(?:h[pousr]_|ithub_pat_)(\w{36,255})",
    "a GitLab token": r"gl(?:pat|dt|rt)-([\w-]{20,255})",
    "a Google API key": r"AIza([\w-]{35})(?![\w-])",
    "an npm token": r"npm_([A-Za-z0-9]{36})\b",
    "a PyPI token": r"pypi-AgE([\w-]{50,255})",
    "a Slack token": r"xox[abprs]-[0-9]{1,13}-([A-Za-z0-9-]{20,255})",
    "a Slack webhook": r"hooks\.slack\.com/services/T\w{1,20}/B\w{1,20}/(\w{24})",
    "a Stripe key": r"[sr]k_live_([A-Za-z0-9]{24,255})",
    "a SendGrid key": r"SG\.[\w-]{22}\.([\w-]{43})",
    "an API key of a model provider": r"sk-(?:ant-api[0-9]{2}|proj|svcacct)-([\w-]{40,255})",
    "a Vault token": r"hv[sbr]\.([\w-]{24,255})",
    "an age key": r"AGE-SECRET-KEY-1([A-Z0-9]{58})",
}
_PATTERNS = {kind: re.compile(form, re.ASCII) for kind, form in _FORMS.items()}
_IN_URL = re.compile(r"://[\w.%+-]{0,64}:([\w.~%+!=-]{8,255})@([\w.-]{1,255})", re.ASCII)
# A host without a dot, such as `db`, counts as local, because its password is usually one for development.
_LOCAL_HOST = re.compile(r"[^.]*|127\.[0-9.]+|(.*\.)?(example(\.\w+)?|test|invalid|localhost)")

# The patterns for named values are applied to the text in lower case, and each begins with fixed text.
# Both make the search several times faster.
_QUOTE = r"""(?:\\?["'`])"""
_BREAK = r"""\s"'`\\,;&|<>)}\]"""
# A value can follow brackets, a folded or indented line, a YAML anchor or tag, a string's prefix, or a conversion.
_VALUE = rf"""(?:[ \t(\[]|[>|\\]-?(?=\n)|\n[ \t]++(?:-[ ])?|[&!][!\w]++[ ]|""(?=")|[bfur@](?=["'])
    |(?:\]byte|buffer\.from|(?:\w{{1,20}}\.)?string|sensitive)(?=\(["'])|<!\[cdata\[){{0,40}}+
    {_QUOTE}?(?:(?:bearer|basic|token)[ ])?
    (?P<value>(?<=["'`])[^\s"'`\\]{{16,2048}}+(?={_QUOTE})|[^{_BREAK}({{\[]{{16,2048}}+(?![^{_BREAK}]))"""
_IS = rf"{_QUOTE}?[ \t]*+[:=][ \t]*+"
_LINK = rf"""{_QUOTE}?\]?(?:
    (?::[ ]?[\w&\[\]?]++(?:[ ](?:\|[ ]\w++|str))?|:[ ]&'static[ ]str|[ ]string|\[\d*\])?
     [ \t]*+(?:=>|:-|<-|[:?]?=|:)[ \t]*+                          # KEY = VALUE, also with a type
    |[ ](?:--value|--body|-b)[ =]|\n[ \t]*+-[ ]|</name>\s*+<value> # the value is the next option, item or element
    |(?:[,(]|\)?[ ](?:or|\|\||\?\?|\|[ ]default))\s*+(?={_QUOTE}) # set("KEY", "VALUE"), setKey("VALUE"), KEY or "VALUE"
    |>|</key>\s*+<string>|(?<![\s(]token)(?<![\s(]secret)[ \t]++  # XML, --key VALUE; not prose
    |[ ]?[,:]?(?:[ ]?\{{)?(?:\s++(?:\#|(?:type|description|sensitive|noecho)\b).{{0,200}}+){{0,5}}
     \s*+{_QUOTE}?(?:parameter)?(?:value|default){_IS})           # name: KEY, then value: VALUE
"""
_NAME_END = r"(?P<end>[\w.-]{0,60}+)"
_KEYWORDS = ("pass", "pwd", "secret", "token", "key", "auth", "credential")
_NAMED = [
    *(re.compile(word + _NAME_END + _LINK + _VALUE, re.VERBOSE) for word in _KEYWORDS),
    re.compile(rf"value{_IS}{_VALUE}{_QUOTE}?,?\s++{_QUOTE}?(?:name|key){_IS}{_QUOTE}?{_NAME_END}", re.VERBOSE),
]
# Datadog's exporter: https://github.com/open-telemetry/opentelemetry-collector-contrib/tree/main/exporter/datadogexporter
_COLLECTOR_KEY = re.compile(r"""api:(?:\s++(?:site|fail_on_invalid_key):.{0,99}){0,2}\s++key: ["']?([0-9a-f]{32})\b""")
_LOGIN_OPTION = re.compile(r""" -(?:u|-user)[ =]["']?[\w.@-]{0,64}:([\w.~%+/!=-]{16,255})(?![^\s"'])""")
_NAMED_KIND = "a random value that is named like a secret"
_NAME_BACKWARDS = re.compile(r"[\w./-]*")
_WORD_BREAK = re.compile(r"[./-]|(?<=[a-z0-9])(?=[A-Z])")
_SECRET_NAME = re.compile(
    r"(?:pass(?:word|wd|phrase)|secret|token|credentials?|(?<![a-z])(?:pass|pwd|authorization|auth(?=$|_header|_str))"
    r"|(?:api|app|access|secret|private|master|license|auth|[a-z0-9]_)key(?:s|base)?)(?![a-z])"
)
_HARMLESS_NAME = re.compile(
    r"checksum|^hashed_|public_?keys?(?:_token|_hex|_pem|_base64)?$|(?:^page|^next|next_page|continuation)_?token$"
    r"|(?<![a-z])(?:pub|publishable|site|host|gpg|pgp|recv|kms|cache|idempotency|partition|row|object)_keys?$"
    r"|(?<![a-z])(?:sort|foreign|translation|message|apt|sonar_project|web_socket)_keys?$"
    r"|_(?:ref|revision|tag|uid|tenant|subscription|class|tsx?|java|rs|rb|html|css)$"
    # The `secret_id` of Vault's AppRole is a password: https://developer.hashicorp.com/vault/docs/auth/approle
    r"|(?<!secret)_ids?$|_(?:name|file|path|url|arn|address|hash|sha\d*|digest|fingerprint|commit|version|py|js|go)$"
)
_HARMLESS_VALUE = re.compile(
    r"\$[{(]|\{\{|://|^(?:[\w.]+\.[A-Za-z_]+\d?$|\$[A-Z_]{4}|[A-Z_]{4,}=[^=]|arn:|\^|\$\w+\$|sha\d+[:-]"
    r"|pk_|pub[0-9a-f]{32}$|ENC\[|Ag.{500}|(?:vault:)?v\d:|AAAA[BC]3Nza|0x[0-9a-fA-F]{40}$|\{bcrypt\}|pbkdf2_)"
    r"|\.(?:zip|jar|json|gz)$"
)
"""References, files, patterns, hashes, public keys and addresses, and what a known tool has encrypted."""
_IMAGE_TAG = re.compile(r"/[\w.-]++:[0-9a-f]{40}$")
_HEXADECIMAL = re.compile(r"(?=.*[a-f])[0-9a-f-]{32,}", re.IGNORECASE)
_MIN_CHANGES_IN_ONE_CASE = 0.2
_MAX_NAME_LENGTH = 100
_MIN_DISTINCT_CHARACTERS = 8
_MIN_CHANGES_PER_CHARACTER = 0.35
_LOWER = str.maketrans("ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz")
_PLACEHOLDER = re.compile(r"example|sample|dummy|fake|placeholder|changeme|redacted|xxxx|123456|abcdef", re.IGNORECASE)


def find_secrets(text: str, *, by_name: bool = True) -> list[tuple[int, str]]:
    """Return the line and the kind of each credential; one for a line, the most specific.

    `by_name` also finds values of no known form that are assigned to a name such as `password`.
    """
    kinds: dict[int, str] = {}
    line, counted = 1, 0
    for position, kind in sorted([*_search_forms(text), *(_search_names(text) if by_name else ())]):
        line, counted = line + text.count("\n", counted, position), position
        if line not in kinds or kind in _PATTERNS:
            kinds[line] = kind
    return list(kinds.items())


def _search_forms(text: str) -> Iterator[tuple[int, str]]:
    for kind, pattern in _PATTERNS.items():
        for match in pattern.finditer(text):
            inside_word = match.start() and text[match.start() - 1].isalnum() and text[match.start() - 2] != "\\"
            if not inside_word and len(set(match[1])) >= _MIN_DISTINCT_CHARACTERS and not _PLACEHOLDER.search(match[1]):
                yield match.start(), kind
    for match in _IN_URL.finditer(text):
        if not _LOCAL_HOST.fullmatch(match[2]) and _is_random(match[1]):
            yield match.start(), "a password in a URL"


def _search_names(text: str) -> Iterator[tuple[int, str]]:
    lower = text.lower() if text.isascii() else text.translate(_LOWER)
    for pattern in _NAMED:
        position = 0
        while match := pattern.search(lower, position):
            # What was taken for a value can hold the next name, as in `--secret api_key=VALUE`.
            position = match.start() + 1
            start, end = match.span("value")
            value = text[start:end].rstrip(".")
            if not _is_secret_name(text, match.end("end")) or _HARMLESS_VALUE.search(value):
                continue
            before = max(start - _MAX_NAME_LENGTH, 0)
            # A constant can spell out its own name, as in `s3BucketPathKey = "s3BucketPath"`.
            repeats_name = lower.endswith(f"{value.lower()}key", 0, match.end("end"))
            if _is_random(value) and not repeats_name and not _IMAGE_TAG.search(text, before, end):
                yield start, _NAMED_KIND
    yield from ((match.start(1), _NAMED_KIND) for match in _COLLECTOR_KEY.finditer(text) if _is_random(match[1]))
    for match in _LOGIN_OPTION.finditer(text):
        if _is_random(match[1]):
            yield match.start(1), "a random value that is given as a password"


def _is_secret_name(text: str, end: int) -> bool:
    """Whether the name that ends at this position is that of a secret, and not of its ID, file or digest."""
    name = _NAME_BACKWARDS.findall(text[max(end - _MAX_NAME_LENGTH, 0) : end][::-1])[0][::-1]
    words = _WORD_BREAK.sub("_", name).lower()
    return bool(_SECRET_NAME.search(words)) and not _HARMLESS_NAME.search(words)


def _is_random(value: str) -> bool:
    """Whether it is long and hexadecimal, or changes between digits, capitals and small letters more than names do."""
    if len(set(value)) < _MIN_DISTINCT_CHARACTERS or not any(map(str.isdigit, value)) or _PLACEHOLDER.search(value):
        return False
    kinds = [(character.isdigit(), character.isupper()) for character in value if character.isalnum()]
    changes = sum(one != other for one, other in pairwise(kinds))
    in_one_case = value.isalnum() and (value.islower() or value.isupper())
    least = _MIN_CHANGES_IN_ONE_CASE if in_one_case else _MIN_CHANGES_PER_CHARACTER
    return changes >= least * len(value) or bool(_HEXADECIMAL.fullmatch(value))
