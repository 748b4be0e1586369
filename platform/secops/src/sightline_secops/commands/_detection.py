"""What `replay`, `watch` and `sigma` have in common."""

import os
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.http_client import is_http_url, require_encryption, secret_variable
from sightline_core.installation import require_extra
from sightline_core.project.discovery import find_valid_project
from sightline_core.quantities import count_of
from sightline_datadog.sent_env import announce_env, choose_env, list_monitored_tags
from sightline_datadog.settings import resolve
from sightline_secops.events.counts import Counts
from sightline_secops.runtime.delivery import Destinations
from sightline_secops.runtime.health import SERVICE

if TYPE_CHECKING:
    from sightline_secops.sigma.matcher import Matcher
    from sightline_secops.sigma.rules import Rule, Skipped

_COUNTS = {
    "double": "duplicates",
    "paired": "halves of pairs",
    "skipped": "skipped",
    "broken": "rejected",
    "waiting": "waiting",
    "late": "late",
    "wrong_clock": "with a wrong clock",
    "repaired": "repaired",
}


def choose_destinations(console_url: str | None, *, datadog: bool) -> Destinations:
    """Return the destinations of the options and the environment; raise a `SightlineError` for an invalid one."""
    if console_url is not None:
        if not is_http_url(console_url):
            raise SightlineError("invalid URL", where="--console", help="use one such as http://127.0.0.1:4280")
        require_encryption(console_url, "incidents", where="--console")
    target = resolve(os.environ, both_keys=False) if datadog else None
    key = secret_variable(os.environ, "SIGHTLINE_API_KEY") if console_url else ""
    env = os.environ.get("DD_ENV", "").strip()
    if datadog:
        env = _choose_env(env, Console.detect())
    return Destinations(target, (console_url or "").rstrip("/"), env or "none", console_key=key or "local")


def _choose_env(variable: str, console: Console) -> str:
    """Return the value of DD_ENV, else the only tag that the project's monitors of the detector read, else nothing."""
    tags = list_monitored_tags(find_valid_project(console.warn), SERVICE)
    chosen = choose_env(tags, variable=variable)
    if tags:
        announce_env(chosen, tags, console, reader="monitor", fix="DD_ENV")
    return chosen.value


def find_start(since_s: float | None) -> float | None:
    """Return the time that `--since` means."""
    return None if since_s is None else time.time() - since_s


def read_rules(paths: Sequence[Path]) -> tuple[list[Rule], list[Skipped]]:
    """Return the Sigma rules, and what was skipped; raise a `SightlineError` if the extra is missing."""
    require_extra("sigma", "sigma", what="a Sigma rule")
    from sightline_secops.sigma.rules import load_rules

    return load_rules(paths)


@contextmanager
def open_matcher(paths: Sequence[Path], console: Console) -> Iterator[Matcher | None]:
    """Yield a matcher of the rules, or None without paths. Its `skipped` has all rules that do not run.

    Raises:
        SightlineError: No rule can be run.
    """
    if not paths:
        yield None
        return
    rules, skipped = read_rules(paths)
    from sightline_secops.sigma.matcher import Matcher

    with closing(Matcher(rules)) as matcher:
        matcher.skipped = sorted(skipped + matcher.skipped)
        report_skipped(matcher.skipped, console)
        if not matcher.rules:
            help_text = "use rules for aws/cloudtrail, kubernetes/audit, vault/audit or sightline/sign-in"
            raise SightlineError("no Sigma rule can be run", where=", ".join(map(str, paths)), help=help_text)
        yield matcher


def report_skipped(skipped: Sequence[Skipped], console: Console) -> None:
    """Name each rule that failed, and count those that were not meant to be used."""
    for rule in skipped:
        if rule.failed:
            console.warn(f"{rule.place}: `{rule.title}` is not used: {rule.reason}")
    for reason, count in sorted(Counter(rule.reason for rule in skipped if not rule.failed).items()):
        console.note(f"{count_of(count, 'rule')} not used: {reason}")


def describe_counts(counts: Counts) -> str:
    """Return what became of the records."""
    rest = [f"{number:,} {name}" for key, name in _COUNTS.items() if (number := getattr(counts, key))]
    return ", ".join([f"records: {counts.read:,} read", f"{counts.events:,} events", *rest])
