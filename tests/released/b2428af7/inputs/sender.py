"""Sends a log, and a metric with an unbounded tag, to the backend of `sightline run`."""

import os
import socket
import sys
import uuid

address = (os.environ["DD_AGENT_HOST"], int(os.environ["DD_DOGSTATSD_PORT"]))
with socket.socket(type=socket.SOCK_DGRAM) as statsd:
    statsd.sendto("\n".join(f"orders:1|c|#order:{uuid.uuid4()}" for _ in range(30)).encode(), address)
sys.stderr.write("sent\n")
