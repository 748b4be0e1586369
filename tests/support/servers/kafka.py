"""Apache Kafka as one KRaft node."""

import socket
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.support.servers import ports, program
from tests.support.servers.process import Server
from tests.support.servers.tls import Authority

USER, PASSWORD = "detector", "not-a-real-password"


@dataclass(frozen=True)
class Broker:
    """At `address`, anybody may do anything. At `secure_address`, `USER` needs TLS, SASL/PLAIN and ACLs."""

    server: Server
    address: str
    secure_address: str
    ca: Path


@contextmanager
def run_broker(folder: Path) -> Iterator[Broker]:
    """Start an empty broker. As by default, it creates the topics that a client asks for."""
    from cryptography.hazmat.primitives import serialization as pem

    plain, secure, controller = ports.free(3)
    authority = Authority(folder)
    certificate, key = authority.issue("broker", ["127.0.0.1"])
    private = pem.load_pem_private_key(key.read_bytes(), None)
    pkcs8 = private.private_bytes(pem.Encoding.PEM, pem.PrivateFormat.PKCS8, pem.NoEncryption())
    key.write_bytes(pkcs8 + certificate.read_bytes())
    login = f'org.apache.kafka.common.security.plain.PlainLoginModule required user_{USER}="{PASSWORD}";'
    config = folder / "server.properties"
    config.write_text(f"""
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:{controller}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:{plain},SASL_SSL://127.0.0.1:{secure},CONTROLLER://127.0.0.1:{controller}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
listener.name.sasl_ssl.plain.sasl.jaas.config={login}
sasl.enabled.mechanisms=PLAIN
ssl.keystore.type=PEM
ssl.keystore.location={key}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
log.dirs={folder}/data
log.cleaner.dedupe.buffer.size=16000000
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
""")
    java = [program.need("kafka"), "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    storage = ["kafka.tools.StorageTool", "format", "--cluster-id", "c2lnaHRsaW5lLXRlc3RzIQ", "--config", str(config)]
    subprocess.run([*java, *storage], check=True, capture_output=True)
    with closing(Server("kafka", [*java, "kafka.Kafka", str(config)], folder)) as server:
        server.start()
        server.until(lambda: socket.create_connection(("127.0.0.1", plain)).close() or True, 120)
        yield Broker(server, f"127.0.0.1:{plain}", f"127.0.0.1:{secure}", authority.ca)
