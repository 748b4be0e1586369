"""The name of this machine. Like the Agent, the backend adds it as `host` to metrics that have none."""

import socket

HOSTNAME = socket.gethostname()
