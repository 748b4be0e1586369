"""Runs scripts that start daemons, such as a private Docker engine."""

import os
import signal
import subprocess


def run_with_cleanup(command, **options):
    """Run a command and capture its text. If the test times out, the command gets SIGTERM, so that its traps run."""
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(command, text=True, start_new_session=True, **pipes, **options) as process:
        try:
            output = process.communicate()
        except BaseException:
            os.killpg(process.pid, signal.SIGTERM)
            process.communicate()
            raise
    return subprocess.CompletedProcess(command, process.returncode, *output)
