"""The fields and the reader of `version: sightline/drills/v1`."""

import re
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.diagnostics import Diagnostic, has_errors, ordered
from sightline_core.durations import Form
from sightline_core.spec import (
    Codes,
    Doc,
    Named,
    Parsed,
    ParseError,
    Pattern,
    Range,
    Spec,
    as_duration,
    read_spec_text,
    spec_class,
)
from sightline_core.variables import VARIABLE
from sightline_drills.codes import INVALID

VERSION = "sightline/drills/v1"
MAX_DURATION_S = 86_400
LATER_PAGES_S = 120
"""How long further pages are counted after the first one: two of Datadog's evaluations."""
_QUOTED = re.compile(r"""\\.|'[^']*'|"((?:\\.|[^"\\])*)\"""")
_SHELL_SYNTAX = re.compile(r"[;|&<>`$*\n]|(^|\s)~")
_DURATION_HELP = "use a duration from 1s to 24h, such as 90s or 1h30m"


def _split_command(text: str) -> tuple[str, ...]:
    try:
        words = tuple(shlex.split(text))
    except ValueError as error:
        raise ParseError(f"invalid command: {str(error).lower()}", help="write it as a list of words") from None
    if not words:
        raise ParseError("empty command", help="name a program and its arguments")
    # Taken literally, `rm -f *.flag` would succeed and leave the fault on.
    unquoted = _QUOTED.sub(lambda match: "$" if "$" in (match[1] or "") else "_", VARIABLE.sub("_", text.strip()))
    if _SHELL_SYNTAX.search(unquoted):
        raise ParseError(
            "a command is not run by a shell", help="use ${NAME}, single quotes, a list of actions, or sh -c '…'"
        )
    return words


Duration = Annotated[
    int, as_duration(_DURATION_HELP, Form("dhms", "[0-9]{1,6}", several=True), maximum_s=MAX_DURATION_S)
]
Text = Annotated[str, Pattern(r"\S(.*\S)?", help="use one line of text")]
Command = Annotated[tuple[str, ...], Parsed(_split_command)] | Annotated[tuple[str, ...], Range(least=1)]


@spec_class
class Request:
    """An HTTP request, which must be answered with a status of 2xx."""

    url: Text
    method: Literal["GET", "POST", "PUT", "PATCH", "DELETE"] = "POST"
    headers: Mapping[str, str] = field(default_factory=dict)
    json: Annotated[Any, Doc("The body.")] = None


@spec_class
class Action:
    """A step that starts or ends a fault."""

    ONE_OF: ClassVar = ("command", "request", "shop")

    command: Annotated[
        Command | None, Doc("A line or a list of words, run in the file's folder without a shell. It must exit with 0.")
    ] = None
    request: Annotated[Request | None, Doc("An HTTP request, whose status must be 2xx.")] = None
    shop: Annotated[
        Text | None,
        Doc(
            "Only with --shop: `kill`, `start`, `pause` or `resume` and a service or `redis`; "
            "`start SERVICE VERSION`; or `lock` or `unlock` and the service whose database is meant."
        ),
    ] = None
    timeout: Annotated[Duration, Doc("How long it may take, such as 3m. `stop` is tried at least three times.")] = 60


Actions = Action | Annotated[tuple[Action, ...], Range(least=1)]


@spec_class
class Selector:
    """The monitors that meet all given conditions."""

    ANY_OF: ClassVar = (("id", "name", "tags"),)

    id: Annotated[
        int | None,
        Range(above=0),
        Doc(
            "A monitor's ID. Only this selects a part of a composite that has no recipient. "
            "If `combine` or `combine_as` has silenced that part, `fires` also needs the combined monitor to notify."
        ),
    ] = None
    name: Annotated[Text, Doc("A part of the name, in any case.")] = ""
    tags: Annotated[tuple[Text, ...], Range(least=1), Doc("Tags that the monitor must all have.")] = ()
    group: Annotated[tuple[Text, ...], Doc("Tags of the groups of a multi alert that count.")] = ()

    def is_substitute(self, monitor_id: int) -> bool:
        """Whether a selected monitor is a page that notifies in the place of the monitor with `id`."""
        return self.id not in {None, monitor_id}

    def __str__(self) -> str:
        """Return the conditions as text."""
        return " ".join(str(part) for part in (self.id, self.name, *self.tags, *self.group) if part)


@spec_class
class Expectation(Selector):
    """Monitors of which one must alert."""

    within: Annotated[Duration, Doc("The time from the beginning of `start`, at most 24h.")] = field(kw_only=True)


@spec_class
class ExpectedCause:
    """What `sightline investigate --watch` must name as the cause."""

    service: Annotated[Text, Doc("A service, dependency or place, as `sightline investigate` names it.")]
    within: Annotated[Duration, Doc("The time from the first page.")] = 300


@spec_class
class Drill:
    """A fault, and the alerts that it must and must not cause."""

    ANY_OF: ClassVar = (("fires", "quiet"),)

    name: Annotated[str, Pattern("[a-z0-9][a-z0-9_-]{0,62}", help="use lower-case letters, digits, - and _")]
    description: str = ""
    service: Annotated[Text, Doc("The service at fault, for the report. It selects no monitor.")] = ""
    start: Annotated[
        Actions, Doc("Starts the fault. Without it, the drill checks that a healthy system stays quiet.")
    ] = ()
    stop: Annotated[Actions, Doc("Ends the fault. It must be safe to repeat.")] = ()
    fires: Annotated[tuple[Expectation, ...], Range(least=1), Doc("For each entry, one monitor must alert.")] = ()
    quiet: Annotated[
        tuple[Selector, ...],
        Range(least=1),
        Doc("Monitors that must not alert. One that `fires` also selects is exempt, unless the entry has a `group`."),
    ] = ()
    at_least_s: Annotated[Duration, Named("for"), Doc("The least time to watch; else it ends once it is decided.")] = 0
    max_pages: Annotated[int | None, Range(least=0), Doc("The most pages of all monitors with `monitor_tags`.")] = None
    cause: Annotated[Text | ExpectedCause | None, Doc("What must be named as the cause of the pages.")] = None

    @property
    def start_actions(self) -> tuple[Action, ...]:
        """`start` as a tuple."""
        return self.start if isinstance(self.start, tuple) else (self.start,)

    @property
    def stop_actions(self) -> tuple[Action, ...]:
        """`stop` as a tuple."""
        return self.stop if isinstance(self.stop, tuple) else (self.stop,)

    @property
    def expected_cause(self) -> ExpectedCause | None:
        """`cause` in its long form."""
        return ExpectedCause(self.cause) if isinstance(self.cause, str) else self.cause

    @property
    def judges_pages(self) -> bool:
        """Whether its verdict depends on all paging monitors."""
        return self.max_pages is not None or self.cause is not None

    @property
    def limit_s(self) -> int:
        """How long the fault lasts if no alert fires."""
        return max([self.at_least_s, *(expected.within for expected in self.fires)])

    @property
    def later_pages_s(self) -> int:
        """The least time for which pages are counted after the first one; none if `for` sets the end."""
        if self.max_pages is None or self.at_least_s == self.limit_s:
            return 0
        return LATER_PAGES_S

    @property
    def longest_s(self) -> int:
        """How long the fault lasts at most, unless `start` takes longer."""
        cause_s = self.expected_cause.within if self.expected_cause else 0
        return self.limit_s + max(self.later_pages_s, cause_s)


@spec_class
class DrillFile:
    """A file of drills."""

    drills: Annotated[tuple[Drill, ...], Range(least=1)]
    monitor_tags: Annotated[tuple[Text, ...], Doc("Only monitors with all these tags count.")] = ()
    vars: Annotated[Mapping[str, str], Doc("Values of ${name} in actions.")] = field(default_factory=dict)


def read_drills(text: str, file: str) -> tuple[Spec[DrillFile] | None, list[Diagnostic]]:
    """Return the drills, None if they have errors, and the findings."""
    spec, findings = read_spec_text(DrillFile, text, file, Codes(INVALID), version=VERSION)
    if spec is not None:
        names = set()
        for drill in spec.value.drills:
            span = spec.span(drill, "name")
            if drill.name in names:
                spec.report(INVALID, f"duplicate drill `{drill.name}`", span, help="rename one of them")
            names.add(drill.name)
            for name, why in _list_missing_fields(drill):
                spec.report(INVALID, f"missing field `{name}`", span, help=why)
    return None if has_errors(findings) else spec, ordered(findings)


def _list_missing_fields(drill: Drill) -> Iterator[tuple[str, str]]:
    if not drill.start and (drill.stop or drill.fires or drill.cause):
        yield "start", "add the command or request that starts the fault"
    if drill.start and not drill.stop:
        yield "stop", "add the command or request that ends the fault"
    if drill.start and not drill.service:
        yield "service", "name the service at fault"
    if not drill.limit_s:
        yield "for", "without `fires`, say how long the monitors must stay quiet, such as `for: 10m`"
