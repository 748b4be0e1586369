"""Each command that reads files or standard input, given 50 MB. None gets as far as a server."""

import resource
import socket
import subprocess
from functools import partial
from pathlib import Path

from slo_backtest import spec
from slo_compile import SIGHTLINE

from growth_cases import CaseError, Refusal
from growth_cases.running import MAX_CPU_S

SIZE = 50_000_000
COMMANDS = (
    "datadog apply big.json",
    "datadog check big.yaml",
    "datadog comment big.md --pull-request 1 --repository shop/shop",
    "datadog import big.json --out out",
    "datadog issue big.md --repository shop/shop",
    "datadog query check",
    "datadog snapshot big.yaml --project p --out out",
    "datadog test big.yaml",
    *(f"{group} {verb} big.yaml --project p" for group in ("datadog", "slo") for verb in ("plan", "push", "drift")),
    "kube check big.yaml",
    "kube check -",
    "kube flows slos.yaml --declared big.yaml",
    "kube runbooks big.md",
    "load ledger big.json",
    *(f"slo {verb} big.yaml" for verb in ("validate", "compile", "test", "status", "explain key", "import pyrra")),
    "slo validate -",
    "slo validate slos.yaml --windows big.yaml",
    "slo plan slos.yaml --project p --snapshot big.json",
    "slo backtest slos.yaml --history big.json",
    "slo backtest slos.yaml --history big.csv",
    "slo backtest slos.yaml --history h.csv --incidents big.csv",
    "slo comment big.yaml --against HEAD",
    "slo gate --policy big.yaml",
    "slo gates big.yaml --env prod",
    "slo sloth generate -i big.yaml",
    "slo sloth validate -i big.yaml",
    *(f"vault {verb} big.yaml" for verb in ("lint", "plan", "apply", "drift", "rollout", "metrics", "kms-probe")),
    *(f"vault snapshot {verb} big.yaml" for verb in ("take", "list", "drill")),
    "vault init big.yaml --to keys.json",
    "vault render big.yaml --out out",
    "vault why --evidence big.yaml",
)


def time_refusal(command: str, folder: Path) -> float:
    """Return the CPU seconds of a whole process that refuses its file `big.*`, or its standard input."""
    big = folder / next((word for word in command.split() if word.startswith("big.")), "stdin")
    big.write_bytes(b"x" * SIZE)
    (folder / "slos.yaml").write_text(spec(1), encoding="utf-8")
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with big.open("rb") as stdin, socket.socket() as closed:
        # A port of our own that accepts nothing, in case a command does not refuse.
        closed.bind(("127.0.0.1", 0))
        env = dict.fromkeys(
            ("DATADOG_HOST", "VAULT_ADDR", "GITHUB_API_URL"), f"http://127.0.0.1:{closed.getsockname()[1]}"
        )
        try:
            done = subprocess.run(
                [SIGHTLINE, *command.split()],
                cwd=folder,
                env=env | {"PYTHONDONTWRITEBYTECODE": "1"},
                stdin=stdin,
                capture_output=True,
                timeout=MAX_CPU_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise CaseError(f"not refused within {MAX_CPU_S} s") from None
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 2 or b"more than 16 MiB" not in done.stderr:
        raise CaseError(f"not refused; exit code {done.returncode}: {done.stderr[:100]!r}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


REFUSALS = [Refusal(command, partial(time_refusal, command)) for command in COMMANDS]
