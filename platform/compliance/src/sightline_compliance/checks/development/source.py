"""Checks of the tracked files: no credentials, and an owner for each."""

import re
from dataclasses import replace

from sightline_compliance.checking import NotConfiguredError, Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude, group_with_entries
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import decode, read_text
from sightline_compliance.collectors.development.secret_scanner import find_secrets
from sightline_compliance.project.model import Project
from sightline_core.files import MAX_FILE_BYTES
from sightline_core.quantities import count_of

_OWNER_FILES = (".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS", ".gitlab/CODEOWNERS")
"""In the order in which GitHub looks for them, and then GitLab's own."""
_OWNER = re.compile(r"@@?[\w./-]+|[^@\s]+@[\w.-]+")
_SECTION = re.compile(r"\^?\[[^\]]+\](?:\[[0-9]+\])?(?=\s|$)")
_Section = list[tuple[re.Pattern[str], list[str]]]
_KEY_STORES = (".p12", ".pfx")
_GENERATED = ("Podfile.lock", ".sln")
"""Files that put a checksum or an ID beside a package's name, such as `FirebaseAuth`."""
_OVERLAP = 4096
_TEST_FOLDER = r"(^|/)_*(?i:tests?|testing|test[_-]?data|fixtures?|spec|e2e)_*/"
_TEST_FILE = re.compile(rf"{_TEST_FOLDER}|(^|/)(test[_.-]|conftest\.)[^/]*$|([_.-](test|spec)|Tests?)\.\w+$")
_SELF_MADE = re.compile(r"private key|random value")
"""The kinds that tests make for themselves. A provider's token works wherever it is kept."""


@check(
    "tracked-secrets",
    "No tracked file contains a credential of a known form",
    controls={
        "samm:I-SD-1-B": "No credential of a known form is in the tracked text files; weak passwords are not found.",
        "iso27001:A.5.17": "No key or token of a known form is in the tracked text files; the history is not read.",
        "iso27001:A.8.28": "No credential of a known form is written into the tracked text files.",
    },
    fix="Revoke the credential, since the history keeps it; then read it from a secret store. "
    "List one that was made only for tests in `development.accepted`.",
)
def check_secrets(project: Project) -> Result:
    """Search all text files."""
    source, searched = find_source(project), 0
    problems: list[Problem] = []
    own = set(source.list_own())
    for name in source.files:
        if name.lower().endswith(_KEY_STORES):
            problems.append(Problem(name, "a store of private keys"))
        with (project.root / source.locate(name)).open("rb") as file:
            start = file.read(_OVERLAP)
            if b"\0" in start and not start.startswith((b"\xff\xfe", b"\xfe\xff")):
                continue
            searched += 1
            content, before = start + file.read(MAX_FILE_BYTES), 0
            while content:
                secrets = find_secrets(decode(content), by_name=name in own and not name.endswith(_GENERATED))
                problems += [Problem(f"{name}:{before + line}", kind) for line, kind in secrets]
                # The end of a piece is searched again, as a credential may lie across the cut.
                more = file.read(MAX_FILE_BYTES)
                before += content.count(b"\n", 0, max(len(content) - _OVERLAP, 0))
                content = more and content[-_OVERLAP:] + more
    summary = f"{count_of(searched, 'text file')} searched, {len(source.files) - searched} binary"
    grouped = group_with_entries(project, "tracked-secrets", problems, _is_made_for_tests, "Made for tests")
    return conclude(project, "tracked-secrets", summary, grouped if searched else ["no text file"], **source.describe())


def _is_made_for_tests(path: str, kind: str) -> bool:
    return bool(_SELF_MADE.search(kind) and _TEST_FILE.search(path))


@check(
    "code-owners",
    "Every tracked file has a code owner",
    controls={"ssdf:PO.2.1": "A person or a team is named as responsible for each part of the code."},
    fix="Begin CODEOWNERS with a line such as `* @OWNER/TEAM`.",
)
def check_owners(project: Project) -> Result:
    """Apply CODEOWNERS to each file: in each section, the last line that matches counts."""
    source = find_source(project)
    name = next((path for path in _OWNER_FILES if path in source.files), None)
    if name is None:
        raise NotConfiguredError(source.describe_lack("CODEOWNERS"), help="add .github/CODEOWNERS")
    sections, invalid = _read_owners(read_text(project, source.locate(name)), source.files)
    owners: set[str] = set()
    problems: list[Problem] = []
    for file in source.files:
        by_section = [
            next((named for pattern, named in reversed(rules) if pattern.fullmatch(file)), []) for rules in sections
        ]
        owners.update(*by_section)
        problems += [] if any(by_section) else [Problem(file, "has no owner")]
    summary = f"{count_of(len(source.files), 'file')}, {count_of(len(owners), 'owner')} in {name}"
    skipped = [f"{name}:{line}: {why}" for line, why in invalid.items()]
    summary += f"; {count_of(len(skipped), 'invalid line')} skipped" if skipped else ""
    lacking = problems if owners else [f"{name} names no owner of any file"]
    result = conclude(project, "code-owners", summary, lacking, invalid_lines=skipped)
    return replace(result, problems=[*skipped, *result.problems]) if result.problems else result


def _read_owners(text: str, files: tuple[str, ...]) -> tuple[list[_Section], dict[int, str]]:
    """Return the rules of each section, and why lines are skipped, as GitHub skips invalid ones."""
    invalid = {}
    sections: list[_Section] = [[]]
    default: list[str] = []
    for number, raw in enumerate(text.split("\n"), 1):
        line = re.sub(r"(^|\s)#.*", "", raw).strip()
        if heading := _SECTION.match(line):
            default = list(filter(_OWNER.fullmatch, line[heading.end() :].split()))
            sections.append([])
        elif line:
            pattern, *named = re.split(r"(?<!\\)\s+", line)
            if _OWNER.fullmatch(pattern) and not any(map(_translate(pattern).fullmatch, files)):
                invalid[number] = f"has an owner but no pattern; write `* {pattern}`"
            elif wrong := [word for word in named if not _OWNER.fullmatch(word)]:
                invalid[number] = f"`{wrong[0]}` is no owner; write @USER, @OWNER/TEAM or an e-mail address"
            else:
                sections[-1].append((_translate(pattern.replace("\\", "")), named or default))
    return sections, invalid


def _translate(pattern: str) -> re.Pattern[str]:
    """Follow gitignore, except that `FOLDER/*` does not reach into sub-folders."""
    parts = pattern.strip("/").split("/")
    expression = "" if "/" in pattern.rstrip("/") else "(?:.*/)?"
    for index, part in enumerate(parts, 1):
        if part == "**" and index < len(parts):
            expression += "" if expression.endswith("(?:.*/)?") else "(?:.*/)?"
        else:
            first, *pieces = (re.escape(text).replace(r"\?", "[^/]") for text in re.split(r"\*+", part))
            # Atomic groups, so that many stars take linear time.
            middle = "".join(f"(?>[^/]*?{piece})" for piece in pieces[:-1])
            expression += first + middle + "".join(f"[^/]*{piece}" for piece in pieces[-1:])
            if index < len(parts):
                expression += "/"
    below = "/.*" if pattern.endswith("/") else "" if pattern.endswith("/*") else "(?:/.*)?"
    return re.compile(expression + below if pattern.strip("/") else ".*", re.DOTALL)
