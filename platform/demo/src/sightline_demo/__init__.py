"""The command `sightline demo`, which uses the other packages only by their commands and HTTP."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
