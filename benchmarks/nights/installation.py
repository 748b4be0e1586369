"""Installs pretix, Redis and a database with a few events, once for all nights."""

import fcntl
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from processes import Address, make_environment
from stores import DATABASE, Postgres

SHOP_CODE = Path(__file__).resolve().parent / "shop"
INSTRUMENTED = ("celery", "django", "logging", "psycopg2", "redis", "requests")
PACKAGES = (
    "pretix==2026.10.2",
    "gunicorn",
    "opentelemetry-distro",
    "opentelemetry-exporter-otlp-proto-http",
    *(f"opentelemetry-instrumentation-{name}" for name in INSTRUMENTED),
)


@dataclass(frozen=True)
class Installation:
    """The folder of pretix's programs, Redis's server, and the files of a stopped PostgreSQL."""

    programs: Path
    redis: Path
    template: Path


def describe_storage(database: Address, folder: Path) -> dict[str, str]:
    """Return the variables that tell pretix its database and the folder for its files."""
    return {
        "DJANGO_SETTINGS_MODULE": "pretix.settings",
        "PRETIX_CONFIG_FILE": "/dev/null",
        "PRETIX_PRETIX_DATADIR": str(folder),
        "PRETIX_DATABASE_BACKEND": "postgresql",
        "PRETIX_DATABASE_NAME": DATABASE,
        "PRETIX_DATABASE_USER": DATABASE,
        "PRETIX_DATABASE_PASSWORD": DATABASE,
        "PRETIX_DATABASE_HOST": database.host,
        "PRETIX_DATABASE_PORT": str(database.port),
    }


def install(folder: Path, database: Address) -> Installation:
    """Add what `folder` lacks. The address is used while the template is made."""
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        installation = Installation(folder / "venv/bin", install_redis(folder / "redis"), folder / "template")
        if not installation.template.exists():
            subprocess.run([sys.executable, "-m", "venv", folder / "venv"], check=True)
            subprocess.run([installation.programs / "pip", "install", "--quiet", *PACKAGES], check=True)
            make_template(installation, database)
    return installation


def install_redis(folder: Path) -> Path:
    if found := shutil.which("redis-server"):
        return Path(found)
    program = folder / "bin/redis-server"
    if not program.exists():
        subprocess.run(["micromamba", "create", "-qy", "-p", folder, "-c", "conda-forge", "redis-server"], check=True)
    return program


def make_template(installation: Installation, address: Address) -> None:
    with tempfile.TemporaryDirectory(prefix="night-") as name:
        scratch = Path(name)
        scratch.chmod(0o755)
        database = Postgres(address, scratch / "database", scratch / "database.log", template=None)
        database.start()
        try:
            role = f"CREATE ROLE {DATABASE} LOGIN PASSWORD '{DATABASE}'"
            database.run(role, f"CREATE DATABASE {DATABASE} OWNER {DATABASE}", database="postgres")
            environment = make_environment(describe_storage(address, scratch / "pretix"))
            python = installation.programs / "python"
            subprocess.run([python, "-m", "pretix", "migrate", "--verbosity=0"], env=environment, check=True)
            subprocess.run([python, SHOP_CODE / "seed.py"], env=environment, check=True)
            database.run("ANALYZE")
        finally:
            database.stop()
        unfinished = installation.template.with_suffix(".unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        shutil.copytree(database.folder, unfinished)
        unfinished.rename(installation.template)
