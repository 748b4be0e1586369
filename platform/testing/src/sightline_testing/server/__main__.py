"""Serves one process of pytest, whose connection is the standard input."""

import os
import socket

from sightline_testing.server.host import Host
from sightline_testing.server.relay import Relay

if __name__ == "__main__":
    host = Host(Relay())
    host.serve(socket.socket(fileno=0))
    host.delete_folder()
    os._exit(0)  # nothing is worth saving
