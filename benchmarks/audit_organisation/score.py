"""Compares the JSON of `sightline audit` with the labels of `serve.py`: `score.py LABELS REPORT`."""

import json
import sys
from pathlib import Path

QUIET = {"no fault found", "not checked"}


def main() -> None:
    """Print each miss and false accusation, and then the figures."""
    labels, report = (json.loads(Path(name).read_text()) for name in sys.argv[1:])
    entries = {entry["id"]: entry for entry in report["data"]["entries"]}
    pairs = [(label, entries[str(label["id"])]) for label in labels["monitors"]]
    faulty = [pair for pair in pairs if pair[0]["expected"] != "healthy"]
    missed = [(label, entry) for label, entry in faulty if entry["verdict"] != label["expected"]]
    accused = [pair for pair in pairs if pair[0]["expected"] == "healthy" and pair[1]["verdict"] not in QUIET]
    for label, entry in missed + accused:
        print(f"{label['expected']} ({label['note']}), but {entry['verdict']}: {entry['query']}")
        print(*(f"    {finding['evidence']}" for finding in entry["findings"][:1]))
    named = [label["new_spelling"] in str(entry["findings"]) for label, entry in faulty if label.get("new_spelling")]
    print(f"found {len(faulty) - len(missed)} of {len(faulty)}, with {sum(named)} of {len(named)} new spellings")
    print(f"accused {len(accused)} of {len(pairs) - len(faulty)}")
    print(f"not checked {sum(entry['verdict'] == 'not checked' for _, entry in pairs)} of {len(pairs)}")
    print("replays", report["data"]["replays"])


if __name__ == "__main__":
    main()
