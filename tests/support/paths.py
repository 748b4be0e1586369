"""Paths that many suites need."""

import sys
from pathlib import Path

SIGHTLINE = str(Path(sys.executable).with_name("sightline"))
