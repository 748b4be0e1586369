"""Skips for tests that need something which Linux has and macOS lacks."""

import socket
from pathlib import Path

import pytest

needs_dev_full = pytest.mark.skipif(not Path("/dev/full").exists(), reason="this system has no /dev/full")


def require_loopback_address(address):
    try:
        socket.create_server((address, 0)).close()
    except OSError:
        pytest.skip("needs all of 127.0.0.0/8 on loopback, as Linux has it")
