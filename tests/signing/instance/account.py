"""moto's server with both additions that an instance needs: CloudFormation, and signatures of digests in KMS."""

import sys
from contextlib import contextmanager

from tests.support.servers import cloudformation, moto_digests, ports, program
from tests.support.servers.json_requests import ask
from tests.support.servers.moto import CREDENTIALS
from tests.support.servers.process import Server

ENVIRONMENT = CREDENTIALS | {"AWS_EC2_METADATA_DISABLED": "true"}


@contextmanager
def serve_account(folder):
    """Serve an empty account."""
    (port,) = ports.free(1)
    line, url = [sys.executable, "-m", __name__, "-H", "127.0.0.1", "-p", str(port)], f"http://127.0.0.1:{port}"
    server = Server("moto", line, folder, ENVIRONMENT | {"PYTHONPATH": str(program.CHECKOUT)})
    try:
        server.start()
        server.until(lambda: ask("GET", f"{url}/moto-api/", timeout=5).ok, 120)
        yield cloudformation.Account(url)
    finally:
        server.close()


if __name__ == "__main__":
    with cloudformation._adapted(f"http://127.0.0.1:{sys.argv[-1]}"):
        moto_digests.main()
