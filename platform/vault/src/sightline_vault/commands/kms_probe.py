"""Monitor the KMS key of a cluster's seal."""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_vault.commands._options import load_spec, spec_argument, statsd_option


@click.command("kms-probe", help=__doc__)
@spec_argument
@click.option("--once", is_flag=True, help="Check once. Exit code 1 if the key does not work.")
@click.option(
    "--every", "every_s", type=click.FloatRange(min=1), help="Seconds between checks. Default: from the spec."
)
@click.option("--key", metavar="KEY", help="ID, ARN or alias of the key. Default: from the spec.")
@click.option("--region", help="AWS region. Default: from the spec.")
@statsd_option
@click.option("--alive", type=click.Path(dir_okay=False, path_type=Path), help="Touch this file after each check.")
def command(
    spec: Path,
    *,
    once: bool,
    every_s: float | None,
    key: str | None,
    region: str | None,
    statsd: str | None,
    alive: Path | None,
) -> int:
    """Check the key regularly."""
    import os
    import time

    from sightline_core.shutdown import catch_stop
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.model import Naming
    from sightline_vault.seal.kms_errors import Failure
    from sightline_vault.seal.probe import KmsClient, Prober, ProbeResult, format_log, probe, send

    console = Console.detect()
    model = load_spec(spec, console)
    naming = Naming(model)
    metrics = Dogstatsd(naming.statsd if statsd is None else statsd, naming.tags)
    kms, what = KmsClient(region or model.region), key or naming.seal_key

    def report(result: ProbeResult) -> None:
        if not result.ok:
            kms.reset()
        send(result, metrics)
        console.out(format_log(result, model.name))

    with catch_stop() as stop:
        prober = Prober(
            lambda: probe(kms, what, time.time),
            report,
            every_s or model.seal.probe_every_s,
            time.monotonic,
            stop.wait,
            alive,
        )
        if once:
            result = prober.run_once()
            if result.failure in {Failure.DENIED, Failure.CREDENTIALS} and "KUBERNETES_SERVICE_HOST" not in os.environ:
                job = f"kubectl -n {model.namespace} create job kms-check --from=cronjob/{naming.kms_check}"
                console.note(f"only the cluster's pods may use the key: run `{job}`")
            return ExitCode.OK if result.ok else ExitCode.FAILED
        prober.run(lambda: not stop.is_set())
    return ExitCode.OK
