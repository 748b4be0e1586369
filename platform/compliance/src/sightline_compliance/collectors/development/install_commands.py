"""Finds the commands of a shell script that run code from the network without a hash, much as Scorecard does."""

import re
from collections.abc import Callable, Iterator
from posixpath import basename

_TOKEN = re.compile(r"""#.*|\|\||[;&|()`\n]|(?:\\["']|"[^"]*"|'[^']*'|[^\s;&|()`"'])+""")
_PREFIX = re.compile(
    r"(?:(?:if|then|do|else|time|exec|env|sudo|nice|(?:timeout|gosu|su-exec) [\w:-]+|(?:poetry|uv) run|[!{]"
    r"|-u \S+|-\S*|\w+=\S*|\S*python[\d.]*(?: -[A-Za-ln-z]+)* -m) )*(?:\S*/)?"
)
_DOWNLOAD = r"(?:curl|wget|iwr|irm|Invoke-WebRequest|Invoke-RestMethod)\b"
_RUNNER = r"(?:(?:ba|z|da|k|a)?sh|python[\d.]*|perl|ruby|node|php|pwsh|iex|Invoke-Expression|source|eval|\.)"
_SUBSTITUTED = re.compile(rf"""(?m)(?:^|[\s/;&]|c '){_RUNNER}(?: +-\w+)*[ <]+["']?[$<]?[(`] *{_DOWNLOAD}""")
_NOT_RUN = re.compile(r"""(?m)^[ \t]*(?:#.*|echo (?:"[^"\n]*"|'[^'\n]*'|[^;&\n])*+)""")
_VERIFIES = re.compile(r"(?i)\S*(sha\d*|check)sum.*( -?-c|[|)]$)|(cosign|slsa-verifier|gh attestation|gpg) .*verify")
_UNPINNED = re.compile(
    r"pipx (?:install|run)\b|uvx\b|uv tool (?:install|run)\b|gem install\b|(?:pnpm|yarn) (?:dlx|add|global add)\b"
    r"|npm(?: -g| --global)? (?:install|i|add|update)(?= |$)(?!.*#[0-9a-f]{40}$)"
    r"|go (?:install|run|get)(?= .*@(?!v\d+\.\d+\.\d|[0-9a-f]{40}))"
    r"|cargo install\b(?! --list|(?=.*--locked).*(?:--version|--rev|--path|@\d))"
    r"|choco install\b(?!.*--require-?checksum)"
)
_PIP = re.compile(r"(?:uv(?: -\S+)* )?pip[\d.]*(?: -\S+)* install\b")
_PIP_VALUE = re.compile(
    r" (?:-[ciftp]|--(?:(?:build-)?constraints?|[a-z-]*index-url|find-links|target|python|(?:no|only)-binary"
    r"|prefix|cache-dir|(?:default-)?timeout|retries|trusted-host|root-user-action"
    r"|root|proxy|upgrade-strategy|link-mode)) \S+"
)
_REQUIREMENTS = re.compile(r" (?:-r ?|--requirement[ =])(\S+)")


def find_unpinned(script: str, is_locked: Callable[[str, str], bool], files: set[str]) -> Iterator[str]:
    """Yield what is wrong, without arguments, which can be secret.

    `is_locked("pypi", FILE)` says whether a list has hashes, and `is_locked("npm", NAME)` whether a lock has a program.
    `files` has the unverified downloads of earlier steps, and is updated.
    """
    script = re.sub(r"\\\n|(?<=\|)[ \t]*\n", " ", re.sub(r"\$\{\{.{0,2000}?\}\}", "$_", script))
    script = re.sub(r"(?<!\S)`#[^`\n]*`", "", script)  # a comment within a command
    if _SUBSTITUTED.search(_NOT_RUN.sub("", script)):
        yield "a download is run without verification"
    piped, commands = False, list(_list_commands(script))
    verifies = any(_VERIFIES.match(command + end) for command, end in commands)
    for command, end in commands:
        program, *words = command.split(" ")
        plain = [word for word in words if not word.startswith("-")]
        is_runner = re.fullmatch(_RUNNER, program)
        installs = not verifies and re.match(r"chmod .*(?:\+\w*x|[57]\d\d) |install ", command)
        executed = plain[:1] if is_runner else plain if installs else []
        reads_input = is_runner and (program.endswith("sh") or not plain or re.match(r"--?$|\d?>", words[0]))
        if (piped and reads_input) or files & {program, *map(basename, executed)}:
            yield "a download is run without verification"
        if re.match(_DOWNLOAD, program):
            named = re.findall(r"(?: -\w*[oO] | --output(?:-document)?[ =]|> ?|://[^/\s]*/)([^\s?]+)", command)
            files |= set() if end == "|" else set(filter(None, map(basename, named)))
            piped = True
        elif _VERIFIES.match(command + end):
            files.clear()
        elif match := _UNPINNED.match(command):
            yield f"`{match[0]}` takes packages that no hash fixes"
        elif (match := _PIP.match(command)) and not _has_hashes(command[match.end() :], is_locked):
            yield "`pip install` takes packages that no hash fixes"
        elif program == "npx" and plain and words[0] not in {"--no", "--no-install"} and not is_locked("npm", plain[0]):
            yield "`npx` runs a package that no lock file has"
        piped = piped and end == "|"


def _list_commands(script: str) -> Iterator[tuple[str, str]]:
    """Yield each command, without quotes, its folder and words such as `sudo`, and the operator after it."""
    words: list[str] = []
    for token in _TOKEN.findall(script + "\n"):
        if token[0] in ";&|()`\n":
            if re.search(r"(?:sh|\bsu)(?: \S+){0,4} -[a-z]*c[a-z]*$", " ".join(words[:-1])):
                yield from _list_commands(words[-1][1:-1])
            command = " ".join(re.sub(r"""["'\s]""", "", word) for word in words)
            yield _PREFIX.sub("", command, count=1), token
            words = []
        elif token[0] != "#":
            words.append(token)


def _has_hashes(arguments: str, is_locked: Callable[[str, str], bool]) -> bool:
    """Whether pip gets only lists with hashes, which it then enforces, or own code without its dependencies."""
    rest = _REQUIREMENTS.sub("", _PIP_VALUE.sub("", re.split(r" \d?>", arguments)[0])).split()
    packages = [word for word in rest if word[0] != "-"]
    if "--no-deps" in rest:
        packages = [word for word in packages if not re.fullmatch(r"[./].*|[^:]*(/[^:]*|\.whl)|.*@[0-9a-f]{40}", word)]
    listed = all(is_locked("pypi", name) for name in _REQUIREMENTS.findall(arguments))
    return "--require-hashes" in rest or "--no-index" in rest or (listed and not packages)
