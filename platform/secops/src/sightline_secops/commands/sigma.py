"""Run Sigma rules on logs, or convert them to Datadog's detection rules.

RULES is a file, or a folder that is searched for .yml and .yaml files. A rule that cannot be used is named with the
reason.
"""

import time
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import require_extra
from sightline_core.quantities import count_of
from sightline_secops.commands._options import (
    FOLDER,
    RULES,
    inputs_argument,
    json_option,
    print_json,
    since_option,
    stream_options,
)
from sightline_secops.events.counts import Rejected

_MANIFEST = ".sightline-sigma.json"
_SHOWN_REJECTED = 3


@click.group("sigma", help=__doc__)
def command() -> None:
    """Group the commands."""
    require_extra("sigma", "sigma", what="`sightline secops sigma`")


@command.command("run")
@click.argument("rules", type=RULES)
@inputs_argument
@since_option
@stream_options
@json_option
def run(
    *,
    rules: Path,
    inputs: tuple[str, ...],
    since_s: float | None,
    as_json: bool,
    clusters: dict[str, str],
    **limits: int,
) -> int:
    """Print what the rules match, by rule, actor and day.

    INPUT is a file, a folder, s3://BUCKET/PREFIX, or -. Exit code 1 if a rule matches or cannot be run, 3 if the
    inputs have no events.
    """
    from dataclasses import asdict

    from sightline_secops.commands._detection import describe_counts, find_start, open_matcher
    from sightline_secops.events.limits import Limits
    from sightline_secops.events.stream import EventStream
    from sightline_secops.runtime.input_warnings import InputWarnings
    from sightline_secops.runtime.text import describe_finding

    console = Console.detect()

    def reject(rejected: Rejected) -> None:
        if stream.counts.broken <= _SHOWN_REJECTED:
            console.warn(f"{rejected.origin}: rejected: {rejected.reason}")

    with open_matcher([rules], console) as matcher:
        assert matcher is not None  # noqa: S101 - there is a path
        since, bounds = find_start(since_s), Limits.select(limits)
        stream = EventStream(
            inputs, since=since, reject=reject, inspect=matcher.inspect, limits=bounds, clusters=clusters
        )
        warnings = InputWarnings(stream, console.warn, time.time)
        for _ in stream.read():
            pass
        warnings.check()
        matches = sorted(matcher.take(), key=lambda match: (match.start, match.id))
    failed = sum(rule.failed for rule in matcher.skipped)
    if as_json:
        data = {
            "matches": [asdict(match) for match in matches],
            "rules": [rule.id for rule in matcher.rules],
            "skipped_rules": [asdict(rule) for rule in matcher.skipped],
            "counts": asdict(stream.counts),
        }
        print_json(console, data)
    else:
        for match in matches:
            console.out_lines("\n".join([*describe_finding(match), ""]))
        matched = f"{len({match.rule for match in matches})} of {count_of(len(matcher.rules), 'rule')} matched"
        console.out(matched + (f"; {failed} could not be run" if failed else ""))
        console.out(describe_counts(stream.counts))
    if matches or failed:
        return ExitCode.FAILED
    return ExitCode.OK if stream.counts.events else ExitCode.NOTHING


@command.command("convert")
@click.argument("rules", type=RULES)
@click.argument("folder", type=FOLDER)
@json_option
def convert(*, rules: Path, folder: Path, as_json: bool) -> int:
    """Write a Datadog detection rule for each rule into FOLDER.

    Each file is a body for POST /api/v2/security_monitoring/rules. Exit code 1 if a rule cannot be converted, 3 if
    there is none.
    """
    from dataclasses import asdict

    from sightline_core import rendered_folder
    from sightline_secops.commands._detection import read_rules, report_skipped

    console = Console.detect()
    loaded, skipped = read_rules([rules])
    from sightline_secops.sigma.detection_rules import list_case_sensitive_fields, render_rules

    files, refused = render_rules(loaded)
    skipped = sorted(skipped + refused)
    report_skipped(skipped, console)
    places = {rule.place for rule in refused}
    for rule in loaded:
        if rule.place not in places and (fields := list_case_sensitive_fields(rule)):
            fix = f"compare the values of {', '.join(fields)} with your logs, then mark them `|cased`"
            console.warn(f"{rule.place}: `{rule.title}` is case-sensitive in Datadog; {fix}")
    if files:
        rendered_folder.write(folder, files, _MANIFEST)
    failed = sum(rule.failed for rule in skipped)
    if as_json:
        data = {"files": [str(folder / name) for name in files], "skipped_rules": [asdict(rule) for rule in skipped]}
        print_json(console, data)
    else:
        written = f"{count_of(len(files), 'detection rule')} written to {folder}"
        console.out(written + (f"; {failed} could not be converted" if failed else ""))
    if failed:
        return ExitCode.FAILED
    return ExitCode.OK if files else ExitCode.NOTHING
