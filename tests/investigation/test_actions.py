"""What to look at or undo first."""

from sightline_investigation.actions import add_action, has_healthy_instance
from sightline_investigation.model import Cause, Change, ChangeEvent, ExampleSpan, TagValue
from tests.support.tables import table

FLAG = ChangeEvent("flag", 0, "jobs", "f")
EMPTY_POOL = "psycopg_pool.PoolTimeout: couldn't get a connection after 2.00 sec"


def tagged(*keys, service="x"):
    return {"tags": tuple(TagValue(key, "7", 1, 0, service) for key in keys)}


def failing(error, kind="database"):
    return {"kind": kind, "trace": ExampleSpan("1", "1", "web", "SELECT", 0, 1, error)}


@table(
    "signals, fields, start",
    {
        "a new client": (["no_answer"], {"kind": "database", "client": "jobs"}, "Look at what jobs runs on x"),
        "a silent database": (["no_answer"], {"kind": "database"}, "Check whether x is up, and accepts"),
        "a slow one": (["latency", "no_answer"], {"kind": "database"}, "Look for locks in x"),
        "it refuses": (["errors"], failing("dial tcp: connect: connection refused"), "Check whether x is up"),
        "it shuts down": (["errors"], failing("FATAL: the database system is shutting down"), "Check whether x is up"),
        "it times out": (["no_answer"], failing("read tcp: i/o timeout"), "Look for locks in x"),
        "no connection comes": (["no_answer"], failing(EMPTY_POOL), "Check whether x accepts new connections"),
        "slow statements hold them all": (["no_answer", "latency"], failing(EMPTY_POOL), "Look for locks in x"),
        "an HTTP client names its pool": (["no_answer"], failing("HTTPConnectionPool: Read timed out"), "Look for"),
        "its users leave": (["errors"], failing("context canceled", "cache"), "Check whether x is blocked"),
        "it names a lock": (["errors"], failing("deadlock detected"), "Find the transaction that holds the lock"),
        "a block is none": (["errors"], failing("could not read block 7"), "Read the error"),
        "a full disk": (["errors"], failing("ENOSPC", "service"), "Free or add disk space for x or what it uses"),
        "a cache at its limit": (["errors"], failing("max number of clients reached", "cache"), "Find out which"),
        "it has ended": (
            ["errors"], {"kind": "node", "measure": "errors", "ended_at": 61_000},
            "The failures ended at 00:01:01 UTC. Find out what happened to x"
        ),
        "though its trigger may remain": (
            ["errors"], {"trigger": FLAG, "ended_at": 61_000}, "The fault ended at 00:01:01 UTC. Check whether the f"
        ),
        "or its traffic may return": (
            ["latency"], {"trigger": ChangeEvent("traffic", 0, "web"), "ended_at": 61_000},
            "The fault ended at 00:01:01 UTC. Before the traffic of web rises again, add capacity to x."
        ),
        "it is read-only": (["errors"], failing("cannot execute INSERT in a read-only transaction"), "Read the error"),
        "a dead cache": (["errors"], failing("ECONNREFUSED", "cache"), "Check whether x is up"),
        "a slow cache": (["latency"], {"kind": "cache"}, "Check the load and the slow commands"),
        "a cold cache": (["calls"], {"kind": "cache"}, "Check whether x has restarted"),
        "a frozen service": (["no_answer"], failing("deadline exceeded", "service"), "Check whether x is running, or"),
        "a restart": (["errors"], {"trigger": ChangeEvent("restart", 0, "x")}, "Check why all instances of x"),
        "a silent provider": (["no_answer"], {"kind": "external"}, "Check the status of x"),
        "a node": (["errors"], {"kind": "node"}, "Drain the node x."),
        "perhaps a node": (
            ["errors"], {"kind": "node", "confidence": "possible"}, "If the evidence convinces you, drain"
        ),
        "perhaps a zone": (
            ["errors"], {"kind": "zone", "confidence": "possible"}, "If the evidence convinces you, move"
        ),
        "looking does no harm": (["cpu"], {"confidence": "possible"}, "Check what uses the CPU of x"),
        "a version before a pod": (["errors"], tagged("k8s.pod.name", "version"), "Roll back version 7 of x."),
        "the version of another service": (["errors"], tagged("version", service="web"), "Read the example trace"),
        "a host": (["errors", "version"], tagged("host"), "Take 7 out of service"),
        "a caller's pod": (["network"], tagged("pod_name", service="web"), "Check the network"),
        "a pod without an owner": (["errors"], tagged("pod_name", service=""), "Read the example trace"),
        "no answer from any pod": (["no_answer"], tagged("pod_name", "version"), "Check whether x is running"),
        "a release that is no trigger": (["errors", "version"], {}, "Read the example trace"),
        "a trigger before a client": (
            ["latency"], {"kind": "database", "client": "jobs", "trigger": FLAG}, "Undo the change of the flag f"
        ),
        "perhaps a trigger": (
            ["errors"], {"trigger": FLAG, "confidence": "possible"}, "If the evidence convinces you, undo"
        ),
        "another tag": (["errors"], tagged("resource_name", "plan"), "Read the example trace"),
        "nothing else": (["errors"], tagged("resource_name"), "Read the example trace"),
    },
)  # fmt: skip
def test_the_action_follows_from_the_kind_the_tags_and_the_changes(signals, fields, start):
    changes = tuple(Change("x", signal, signal, 0, 1, "ratio", 5) for signal in signals)
    assert add_action(Cause("x", "Title", 5, changes, **{"confidence": "likely"} | fields)).action.startswith(start)


@table(
    "instances, expected",
    {
        "one is healthy": ([(50, 50), (50, 0)], True),
        "it is alone": ([(50, 20)], False),
        "the other has too few requests": ([(50, 50), (4, 0)], False),
        "the other fails too": ([(50, 50), (50, 6)], False),
        "both fail a little": ([(100, 8), (100, 2)], False),
        "the fault has ended": ([(50, 0), (50, 0)], False),
    },
)
def test_whether_a_healthy_instance_remains(instances, expected):
    assert has_healthy_instance(instances) == expected
