"""What each release needs, and what the servers' configuration gets for it."""

from dataclasses import replace
from typing import Any

import pytest

from sightline_vault.model.releases import find_unsupported, needs_ipc_lock
from sightline_vault.render.server import configuration
from tests.vault.configuration.canned import hub

HUB = hub()


@pytest.mark.parametrize(
    ("product", "version", "setting"),
    [
        ("vault", "1.21.9", {}),
        ("vault", "2.0.0", {"enable_unauthenticated_access": ["generate-root"]}),
        ("vault", "2.10.0", {"enable_unauthenticated_access": ["generate-root"]}),
        ("openbao", "2.5.2", {}),
        ("openbao", "2.5.3", {"disable_unauthed_generate_root_endpoints": False}),
    ],
)
def test_generate_root_is_open_only_if_nobody_has_a_token_or_on_request(
    product: Any, version: str, setting: dict[str, object]
) -> None:
    """A version that does not guard it gets no setting, as it would not know it."""
    spec = replace(HUB, software=replace(HUB.software, product=product, version=version))
    for changed, expected in (
        (spec, {}),
        (replace(spec, administrators=None), setting),
        (replace(spec, unauthenticated_generate_root=True), setting),
    ):
        found = configuration(changed, 0)
        assert {key: value for key, value in (found | found["listener"]["tcp"]).items() if "unauth" in key} == expected


def test_one_image_of_each_line_needs_ipc_lock() -> None:
    """The releases before and after it do not, nor does OpenBao."""
    versions = ("1.21.5", "1.21.6", "1.21.7", "2.0.0", "2.0.1", "2.0.2", "2.0.10", "latest")
    assert [each for each in versions if needs_ipc_lock(replace(HUB.software, version=each))] == ["1.21.6", "2.0.1"]
    assert not needs_ipc_lock(replace(HUB.software, product="openbao", version="2.0.1"))


def test_a_release_that_would_not_start_is_refused_by_name() -> None:
    """OpenBao 2.7 has no built-in seal for AWS."""
    assert find_unsupported(replace(HUB.software, product="openbao", version="2.6.2")) is None
    assert find_unsupported(replace(HUB.software, version="2.7.0")) is None
    found = find_unsupported(replace(HUB.software, product="openbao", version="2.7.0"))
    assert found is not None
    assert "OpenBao 2.7.0" in found[0]
