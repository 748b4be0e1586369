"""`make test-isolated` runs this folder with the extra `datadog` alone, where the local backend cannot be imported."""

import os

collect_ignore = ["test_before_after.py", "test_shared_objects.py"] if os.getenv("SIGHTLINE_EXTRA") == "datadog" else []
