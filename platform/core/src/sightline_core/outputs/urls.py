"""Keeps the credentials of URLs out of output, in linear time.

A login is the user and password, or a token, before `@`.
A password should be percent-encoded, but often is not. It is found all the same, unless that reads as another URL:
`https://me:80/x@host` has the host `me` and no login, and `https://me:p@w/x@host` has the host `w`.
"""

import re
from urllib.parse import urlsplit

_LOGIN_IN_URL = re.compile(r"(?<=://)[^/?#]*@")
_LOGIN_IN_TEXT = re.compile(
    r"""://(?:
        [\w.%+~-]*+ : (?![0-9]++/)          # a user, as no port follows
        [^/\s]*+ (?:(?!(?<=:)//)[^\s"'])+   # a password with a slash, which ends before the next URL or a quote
        | [^/\s]+                           # any login without a slash
    )@""",
    re.VERBOSE,
)
_SECRET_PARAMETER = re.compile(r"(?i)(?<=[?&])(?=[^=&#?]*(?:key|token|secret|password|signature))([^=&#?]*=)[^&#]+")


def remove_login(url: str) -> str:
    """Return the same address without its login, to use or store it. Invalid URLs are accepted."""
    if _is_malformed(url):
        if _LOGIN_IN_URL.match(url, url.find("://") + 3):
            # Lock files have `git+ssh://git@host:team/repo@v1`, whose path must stay.
            return _LOGIN_IN_URL.sub("", url, count=1)
        scheme, slashes, rest = url.partition("//")
        # The last `@` may be in a secret parameter, whose name must stay so that its value can be found.
        secret = _SECRET_PARAMETER.search(rest)
        end = rest.rfind("@", 0, secret.start() if secret else None)
        return scheme + slashes + rest[end + 1 :]
    parts = urlsplit(url)
    return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl() if parts.netloc else url


def without_credentials(url: str) -> str:
    """Return a URL for printing, without logins and the values of parameters such as `api_key`.

    A valid URL keeps its host, and is unchanged if it has no credentials.
    """
    if _is_malformed(url):
        url = remove_login(url)
    return _SECRET_PARAMETER.sub(r"\1***", _LOGIN_IN_URL.sub("", url))


def mask_logins(text: str, mask: str = "***") -> str:
    """Return a message with the login of each URL replaced: `https://***@host`. In doubt, too much is replaced."""
    return _LOGIN_IN_TEXT.sub(lambda _: f"://{mask}@", text)


def _is_malformed(url: str) -> bool:
    try:
        _ = urlsplit(url).port
    except ValueError:
        return True
    return False
