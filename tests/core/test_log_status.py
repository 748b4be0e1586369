"""The status that Datadog's documentation gives each value, and the fields that have to give way to a level."""

from http import HTTPStatus

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.log_status import protect_level, to_status

VALUES = {
    "emergency": [0, "EMERG", "fatal", "failed"],
    "alert": [1, "authorised"],
    "critical": [2, "cancelled", "CRIT"],
    "error": [3, "3", "err", "Error"],
    "warning": [4, "warn", "waiting"],
    "notice": [5, "new"],
    "info": [6, 8, -1, 50, "503", HTTPStatus.OK, "exception", "paid", "", None, True, False, {"code": 3}, ["error"]],
    "debug": [7, "declined", "timeout", "verbose"],
    "ok": ["OK", "Success", "SEVERE"],
}


@pytest.mark.parametrize("status", VALUES)
def test_values_get_datadogs_status(status):
    assert {to_status(value) for value in VALUES[status]} == {status}


@given(
    st.sampled_from(["debug", "info", "warning", "error", "critical"]),
    st.dictionaries(
        st.sampled_from(["status", "status_", "severity"]),
        st.sampled_from([value for values in VALUES.values() for value in values]),
    ),
)
def test_the_level_decides_and_no_value_is_lost(level, fields):
    record = {"level": level, **fields}
    protect_level(record)
    first = next(record[name] for name in ("status", "severity", "level") if record.get(name) not in (None, ""))
    assert to_status(first) == level
    assert sorted(map(repr, record.values())) == sorted(map(repr, [level, *fields.values()]))
