"""Judge a new version against those beside it, by the SLOs of its service.

It reads the SLOs that are pushed to Datadog or the local backend, or the specs for Prometheus. It only reads.

TIME is ISO 8601 with a zone (2026-05-04T03:02:01Z), Unix seconds, or a time ago (15m).

Exit code 0 if the version is no worse or passes on timeout, 1 if it is worse, 3 with too little data, 2 after an error.
"""

import re
import time
from collections.abc import Callable
from dataclasses import asdict, replace
from functools import partial
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption, FiniteRange
from sightline_core.time_options import read_time
from sightline_slo.canary import analysis, text, waiting
from sightline_slo.canary.model import (
    DEFAULT_TOLERANCE,
    DEFAULT_WAIT_S,
    HOUR_S,
    MINUTE_S,
    SIGNALS,
    Question,
    Report,
    Verdict,
)
from sightline_slo.canary.outlook import MAX_TOLERANCE
from sightline_slo.commands._canary_sources import SourceOptions, open_sources

_EXIT_CODES = {Verdict.NO_WORSE: ExitCode.OK, Verdict.NO_HARM_FOUND: ExitCode.OK, Verdict.WORSE: ExitCode.FAILED}
_MAX_ALONE_S = 30 * MINUTE_S
"""Without --since, a version that has run alone for longer is taken for that of an earlier release."""
_LABEL = re.compile(r"[A-Za-z_][A-Za-z0-9_./-]{0,199}")
_NAMESPACE = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


def _check_label(_context: click.Context, _parameter: click.Parameter, name: str | None) -> str:
    if name is not None and not _LABEL.fullmatch(name):
        raise click.BadParameter("give the name of a label or tag, such as `release`")
    return name or ""


def _add_common_options(function: Callable[..., Any]) -> Callable[..., Any]:
    for option in (
        click.option("--ignore", "ignored", multiple=True, type=click.Choice(SIGNALS),
                     help="Switch off a signal beside the SLOs. Repeatable."),
        click.option("--version-label", metavar="NAME", callback=_check_label,
                     help="The label or tag that has the version. Default: a usual one."),
        click.option("--warm-up", "warm_up_s", type=DurationOption(0, "day"), default="1m", show_default=True,
                     help="Time to ignore after the version's first request."),
        click.option("--tolerance", type=FiniteRange(0.1, MAX_TOLERANCE), default=DEFAULT_TOLERANCE,
                     show_default=True, metavar="BUDGETS", help="How much worse it may be, in error budgets."),
        click.option("--var", "variables", multiple=True, metavar="NAME=VALUE", help="Set a variable. Repeatable."),
        click.option("--specs", multiple=True, metavar="PATH",
                     help="Specs for Prometheus. Default: the project's. Outside a project, add --prometheus."),
        click.option("--prometheus", metavar="URL", help="Read from this Prometheus server. Default: the project's."),
        click.option("--project", envvar="SIGHTLINE_PROJECT", help="Limit to SLOs with this ownership tag."),
        click.option("--env", metavar="ENV", help="An environment of sightline.yaml; outside a project, a tag `env`."),
    ):  # fmt: skip
        function = option(function)
    return function


@click.group("canary", help=__doc__, invoke_without_command=True, subcommand_metavar="[COMMAND]")
@click.option("--service", metavar="NAME", help="The service, as its SLOs name it. Required.")
@click.option("--version", metavar="NEW", help="The new version, as its telemetry has it. Required.")
@click.option("--wait", "wait_s", type=DurationOption(0, "day"), is_flag=False, flag_value="30m", default="0",
              metavar="[DURATION]", help="Wait for a verdict. Without a value: 30m.")  # fmt: skip
@click.option("--pass-on-timeout", is_flag=True, help="Go on if the time is over and no harm was found; a weaker pass.")
@click.option("--since", metavar="TIME", help="When the rollout began, at the earliest. Default: 1h.")
@click.option("--slo", "slos", multiple=True, metavar="KEY", help="Judge only this SLO. Repeatable.")
@_add_common_options
@click.option("--format", "form", type=click.Choice(["text", "markdown", "json"]), help="Default: text.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
@click.pass_context
def main(
    context: click.Context,
    /,
    *,
    service: str | None,
    version: str | None,
    wait_s: float,
    since: str | None,
    slos: tuple[str, ...],
    tolerance: float,
    warm_up_s: float,
    version_label: str,
    ignored: tuple[str, ...],
    pass_on_timeout: bool,
    form: str | None,
    as_json: bool,
    **sources: Any,
) -> int:
    """Print the verdict and its evidence."""
    if context.invoked_subcommand:
        _refuse_options(context)
        return ExitCode.OK
    if not (service and service.strip() and version and version.strip()):
        raise click.UsageError("give --service NAME and --version NEW")
    if as_json and form not in {None, "json"}:
        raise click.UsageError("use either --json or --format")
    question = Question(service, version, _read_since(since, wait_s), tolerance, round(warm_up_s), slos)
    question = replace(question, version_label=version_label, ignored=ignored, pass_on_timeout=pass_on_timeout)
    if wait_s:
        question = replace(question, deadline=int(time.time() + wait_s))
    if since is None:
        question = replace(question, alone_since=int(time.time()) - _MAX_ALONE_S)
    console = Console.detect()
    indicators = analysis.select_indicators(open_sources(SourceOptions(**sources).select(), console)(), question)
    interval_s = max((indicator.source.late_s for indicator in indicators), default=MINUTE_S)
    report = waiting.wait_for_verdict(partial(analysis.analyse, indicators, question), wait_s, interval_s, console.note)
    names = sorted({indicator.source.name for indicator in indicators})
    if as_json or form == "json":
        console.out(dumps(envelope({**asdict(report), "sources": names})), end="")
    else:
        for line in text.format_markdown(report) if form == "markdown" else text.format_text(report):
            console.out(line)
    return _EXIT_CODES.get(report.verdict, ExitCode.NOTHING)


def _refuse_options(context: click.Context) -> None:
    """Options before the name of a subcommand would be lost."""
    if any(context.get_parameter_source(name) is click.core.ParameterSource.COMMANDLINE for name in context.params):
        raise click.UsageError(f"put the options after `{context.invoked_subcommand}`")


def _read_since(given: str | None, wait_s: float) -> int:
    now = int(time.time())
    since = now - HOUR_S if given is None else read_time("--since", given, now * 1000) // 1000
    if since > now:
        raise click.BadParameter("it must be in the past", param_hint="--since")
    if now + wait_s - since > analysis.MAX_AGE_S:
        raise click.UsageError(f"--since and --wait may cover at most {analysis.MAX_AGE_S // HOUR_S} hours together")
    return since


@main.command("serve")
@click.option("--listen", default="127.0.0.1:4292", show_default=True, metavar="HOST:PORT", help="The address.")
@click.option("--wait", "wait_s", type=DurationOption(MINUTE_S, "day"), default="30m", show_default=True,
              help="How long the template asks.")  # fmt: skip
@_add_common_options
def serve_command(
    *,
    listen: str,
    wait_s: float,
    tolerance: float,
    warm_up_s: float,
    version_label: str,
    ignored: tuple[str, ...],
    **sources: Any,
) -> int:
    """Answer the analyses of Argo Rollouts, at /verdict?service=NAME&version=NEW."""
    from sightline_core.health_server import parse_address, serve
    from sightline_core.shutdown import catch_stop
    from sightline_slo.canary.server import Judge

    address = parse_address(listen)
    console = Console.detect()
    list_indicators = open_sources(SourceOptions(**sources).select(), console)

    def look(question: Question, now: int, *, is_last: bool) -> Report:
        return analysis.analyse(analysis.select_indicators(list_indicators(), question), question, now, is_last=is_last)

    defaults = Question("", "", 0, tolerance, round(warm_up_s), version_label=version_label, ignored=ignored)
    judge = Judge(look, replace(defaults, needs_stable=True), round(wait_s), console.note)
    with catch_stop() as stop, serve(address, lambda path, _authorization: judge.answer(path, int(time.time()))) as url:
        console.note(f"listening at {url}")
        stop.wait()
    return ExitCode.OK


def _check_namespace(_context: click.Context, _parameter: click.Parameter, name: str) -> str:
    if not _NAMESPACE.fullmatch(name):
        raise click.BadParameter("use up to 63 lower-case letters, digits and `-`")
    return name


@main.command("render")
@click.option("--namespace", required=True, callback=_check_namespace, help="The namespace of the Rollouts.")
@click.option("--image", required=True, help="An image with Sightline and its extra `datadog`.")
@click.option("--wait", "wait_s", type=DurationOption(MINUTE_S, "day"), default="30m", show_default=True,
              help="Pause a rollout that has no verdict after this time.")  # fmt: skip
@click.option("--pass-on-timeout", is_flag=True, help="Go on instead if no harm was found, unless a Rollout declines.")
@click.option("--controller-namespace", default="argo-rollouts", show_default=True, callback=_check_namespace,
              help="The namespace of Argo Rollouts, which may call the server.")  # fmt: skip
@_add_common_options
def render_command(
    *,
    namespace: str,
    image: str,
    wait_s: float,
    controller_namespace: str,
    tolerance: float,
    warm_up_s: float,
    version_label: str,
    ignored: tuple[str, ...],
    pass_on_timeout: bool,
    **sources: Any,
) -> int:
    """Print the AnalysisTemplate for Argo Rollouts, and the server that it calls."""
    from sightline_core import yaml_writer
    from sightline_slo.canary.manifests import Installation, build_manifests
    from sightline_slo.canary.server import SINCE_S
    from sightline_slo.commands._canary_installation import configure_server

    if wait_s >= SINCE_S:
        raise click.BadParameter(f"it must be less than {SINCE_S // HOUR_S} hours", param_hint="--wait")
    console = Console.detect()
    if wait_s < warm_up_s + 6 * MINUTE_S:
        console.warn("a step is judged by its own traffic, so this --wait may end before any version can pass")
    arguments = [f"--tolerance={tolerance:g}", f"--warm-up={round(warm_up_s)}s"]
    arguments += [f"--ignore={signal}" for signal in ignored]
    if version_label:
        arguments.append(f"--version-label={version_label}")
    if wait_s != DEFAULT_WAIT_S:
        arguments.append(f"--wait={round(wait_s)}s")
    installation = Installation(namespace, image, round(wait_s), controller_namespace, arguments)
    installation = replace(installation, pass_on_timeout=pass_on_timeout)
    installation = configure_server(installation, SourceOptions(**sources), console)
    console.out(yaml_writer.dump(*build_manifests(installation)), end="")
    return ExitCode.OK
