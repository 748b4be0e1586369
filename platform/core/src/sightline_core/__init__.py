"""What all packages share: the `sightline` command, findings, specs, plans, HTTP and output."""

import sys

from sightline_core.moved_modules import MovedModuleFinder

sys.meta_path.append(MovedModuleFinder())
