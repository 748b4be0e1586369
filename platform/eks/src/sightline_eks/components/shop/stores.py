"""PostgreSQL and Redis in the Kustomize base: one server each, on an EBS volume."""

from sightline_eks.components.shop import shared
from sightline_eks.components.shop.credentials import REDIS_USERS
from sightline_eks.components.shop.topology import POSTGRES, REDIS, STORE_PORTS, list_clients
from sightline_eks.model.component import STORAGE_CLASS, Json
from sightline_eks.model.secret_injection import SECRETS_FOLDER
from sightline_kube.builders import CONTAINER_SECURITY, build_object

CONNECTIONS = "MAX_CONNECTIONS"
_POOLED = 16  # the two pools of `sightline_service.database.Database` with their overflow
_POSTGRES_USER, _REDIS_USER = 70, 999  # of the official Alpine images
_POSTGRES_HOME, _POSTGRES_SOCKETS = "/var/lib/postgresql/data", "/var/run/postgresql"

# The image's own scripts run once only, so they would neither add a service nor change a password.
_PREPARE = r"""set -eu
if [ ! -d "$PGDATA" ]; then
  rm -rf "$PGDATA.new"
  initdb --pgdata="$PGDATA.new" --username=postgres --encoding=UTF8 --data-checksums --auth=reject
  mv "$PGDATA.new" "$PGDATA"
fi
chmod 700 "$PGDATA"
rm -f "$PGDATA/postmaster.pid"
printf '%s\n' 'local all postgres trust' 'host sameuser all all scram-sha-256' > "$PGDATA/pg_hba.conf"
pg_ctl start --timeout=600 --options="-c listen_addresses= -c log_min_error_statement=panic -k $PGHOST"
for service in "$@"; do
  psql --quiet --set=ON_ERROR_STOP=1 --set=name="$service" --set=file="$PASSWORDS/$service" <<'SQL'
\set password `cat :'file'`
SELECT format('CREATE ROLE %I LOGIN', :'name') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'name') \gexec
SELECT format('CREATE DATABASE %1$I OWNER %1$I', :'name')
  WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
ALTER ROLE :"name" PASSWORD :'password';
SQL
done
pg_ctl stop --timeout=600
"""


def count_connections(replicas: int) -> int:
    """Return the connections that the services may open during a rollout, and some for an administrator."""
    starting, ending = 1, 1
    return len(list_clients(POSTGRES)) * (replicas + starting + ending) * _POOLED + 10


def build_postgres() -> tuple[Json, ...]:
    """Return a server with a role and a database for each service. The superuser has only the pod's socket."""
    variables = {"PGDATA": f"{_POSTGRES_HOME}/cluster", "PGHOST": _POSTGRES_SOCKETS, "PGUSER": "postgres"}
    common = {
        "image": POSTGRES,
        "resources": shared.build_resources("250m", "1Gi"),
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [
            {"name": "data", "mountPath": _POSTGRES_HOME},
            {"name": "sockets", "mountPath": _POSTGRES_SOCKETS},
        ],
    }
    prepare = {
        "name": "prepare",
        "command": ["sh", "-c", _PREPARE, "prepare", *list_clients(POSTGRES)],
        "env": _list_variables(variables | {"PASSWORDS": SECRETS_FOLDER}),
    }
    answers = {"exec": {"command": ["pg_isready", "--quiet"]}}
    settings = ("listen_addresses=*", "unix_socket_directories=$(PGHOST)", f"max_connections=$({CONNECTIONS})")
    server = {
        "name": POSTGRES,
        "command": ["postgres", *(f"--{setting}" for setting in settings)],
        "env": _list_variables(variables | {CONNECTIONS: str(count_connections(2))}),
        "ports": [{"name": POSTGRES, "containerPort": STORE_PORTS[POSTGRES]}],
        **shared.build_probes(alive=answers, ready=answers),
    }
    pod = {
        "initContainers": [prepare | common],
        "containers": [server | common],
        "volumes": [{"name": "sockets", "emptyDir": {"sizeLimit": "1Mi"}}],
    }
    return _build_store(POSTGRES, _POSTGRES_USER, pod, "20Gi")


def build_redis() -> tuple[Json, ...]:
    """Return a server with an append-only file, and a user for each service that may only use streams."""
    settings = {
        "dir": "/data",
        "appendonly": "yes",
        "save": "",
        "aclfile": f"{SECRETS_FOLDER}/{REDIS_USERS}",
        # Beyond this, writes fail and wait in the outboxes. Rewriting the file can take as much again.
        "maxmemory": "192mb",
    }
    ping = {"exec": {"command": ["redis-cli", "-e", "--no-auth-warning", "--user", "probe", "--pass", "any", "ping"]}}
    server = {
        "name": REDIS,
        "image": REDIS,
        "command": ["redis-server", *(word for name, value in settings.items() for word in (f"--{name}", value))],
        "ports": [{"name": REDIS, "containerPort": STORE_PORTS[REDIS]}],
        **shared.build_probes(alive=ping, ready=ping),
        "resources": shared.build_resources("50m", "512Mi"),
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }
    return _build_store(REDIS, _REDIS_USER, {"containers": [server]}, "2Gi")


def _build_store(name: str, user: int, pod: Json, size: str) -> tuple[Json, ...]:
    claim = {
        "accessModes": ["ReadWriteOncePod"],
        "storageClassName": STORAGE_CLASS,
        "resources": {"requests": {"storage": size}},
    }
    spec = {
        "replicas": 1,
        "serviceName": name,
        "selector": shared.build_selector(name),
        "template": shared.build_pod_template(name, user, {"terminationGracePeriodSeconds": 60, **pod}),
        "volumeClaimTemplates": [build_object("v1", "PersistentVolumeClaim", "data", spec=claim)],
    }
    stateful_set = shared.build_object("apps/v1", "StatefulSet", name, spec)
    return shared.build_service_account(name), shared.build_service(name, name), stateful_set


def _list_variables(values: dict[str, str]) -> list[Json]:
    return [{"name": name, "value": value} for name, value in values.items()]
