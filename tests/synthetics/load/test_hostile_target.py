"""Load tests with broken targets and invalid options."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from sightline_core import cli
from sightline_synthetics.load.shop_client import JsonShop, Response
from sightline_synthetics.load.shopper import CheckoutStatus
from sightline_synthetics.load.visit_ledger import read_totals
from sightline_synthetics.load.visits import Card
from tests.synthetics.load.kit import Target


@pytest.mark.parametrize("body", ["", "[]", "<html>", '{"id":5}', '{"products":5}', '{"products":[1,{}]}', "[" * 99999])
def test_an_invalid_response_is_not_an_order(body: str) -> None:
    """With status 200, but without an order, the checkout is unknown; nothing raises."""

    def send(*_: object, **__: object) -> Response:
        return Response.of(200, body, "")

    shop = JsonShop(send)
    assert not shop.products(None)
    assert shop.checkout("cart", Card.GOOD, "key").status is CheckoutStatus.UNKNOWN


@pytest.mark.slow
def test_a_redirect_is_not_followed(tmp_path: Path) -> None:
    """No request goes to the other host."""
    ledger = tmp_path / "ledger"
    with Target(lambda _: (200, {}, b"{}")) as elsewhere:
        away = {"location": f"http://localhost:{elsewhere.port}/away", "content-type": "text/html; charset=no"}
        with Target(lambda _: (302, away, b"\xff")) as target:
            done = subprocess.run(
                [
                    *(sys.executable, "-P", "-c", "from sightline_core.cli import main; main()", "load", "run"),
                    *("--target", target.url, "--visits", "3", "--rate", "0"),
                    *("--users", "1", "--ledger", str(ledger), "--json"),
                ],
                capture_output=True,
                text=True,
                timeout=60,
                check=False,
            )
    assert elsewhere.asked == []
    assert len(target.asked) >= 3
    assert json.loads(done.stdout)["data"]["bought"]["orders"] == 0, done.stderr
    assert "Traceback" not in done.stderr
    assert read_totals(ledger).visits == 3


@pytest.mark.parametrize("option", ["--rate", "--declined", "--max-fail-ratio", "--max-p95"])
def test_nan_is_refused(option: str, capsys: pytest.CaptureFixture[str]) -> None:
    """The ranges of click accept it."""
    assert cli.run(["load", "run", "--target", "http://127.0.0.1:1", option, "nan"]) == 2
    assert "nan is not a finite number" in capsys.readouterr().err


def test_an_unwritable_ledger_is_an_error(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The command fails before locust starts."""
    with Target(lambda _: (200, {}, b"")) as target:
        argv = ["load", "run", "--target", target.url, "--ledger", str(tmp_path)]
        assert cli.run(argv) == 2
    err = capsys.readouterr().err
    assert "error: cannot write the ledger" in err
    assert str(tmp_path) in err
