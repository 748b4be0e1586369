import json
from pathlib import Path

import pytest
from traffic import serve_ten


@pytest.mark.parametrize("past", ["new", "healthy"])
def test_predict(sightline, past):
    if past == "healthy":
        serve_ten(broken=False)
        sightline.baseline(rate="2/s")
    serve_ten(broken=True)
    alerts = sightline.alerts(after="7m", rate="2/s")
    keys = [line[5:] for line in Path("monitors/steady.yaml").read_text().splitlines() if line.startswith("key: ")]
    results = {key: [alerts[key].after_s, alerts[key].groups, alerts[key].state] for key in keys}
    Path(f"{past}.json").write_text(json.dumps(results))
