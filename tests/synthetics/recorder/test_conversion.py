"""The conversion of scripts; `test_recorder.py` has those of the real recorder."""

import sys
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.recorder.codegen import find_browser
from sightline_synthetics.recorder.conversion import Conversion, convert_script
from sightline_synthetics.recorder.journey_file import save_journey

OPEN = 'page.goto("https://shop.test/")'


def write_script(*lines: str) -> str:
    return "def test_example(page: Page) -> None:\n" + "".join(f"    {line}\n" for line in lines)


def convert(*lines: str, target: str = "") -> Conversion:
    conversion = convert_script(write_script(*lines), "script.py", name="buy", target=target)
    assert conversion is not None
    compile(conversion.text, "buy.py", "exec")
    return conversion


@pytest.mark.parametrize(
    ("locator", "secret"),
    [
        ('get_by_label("Passwort")', "BUY_PASSWORD"),
        ('locator("#userPwd")', "BUY_PASSWORD"),
        ("""locator('input[type="password"]')""", "BUY_PASSWORD"),
        ('get_by_test_id("api_key")', "BUY_TOKEN"),
        ('get_by_label("One-time code")', "BUY_CODE"),
        ('get_by_role("textbox", name="Card number")', "BUY_CARD"),
        ('get_by_label("Passenger")', None),
        ('get_by_label("Shipping address")', None),
    ],
)
def test_password_like_fields(locator: str, secret: str | None) -> None:
    conversion = convert(OPEN, f'page.{locator}.fill("hunter22")')
    assert [hidden.secret for hidden in conversion.secrets] == ([secret] if secret else [])
    assert ("hunter22" in conversion.text) == (secret is None)


def test_a_secret_is_replaced_wherever_it_appears() -> None:
    conversion = convert(
        OPEN,
        'page.get_by_label("Password").fill("hunter")',
        'page.get_by_label("Password").press("CapsLock")',
        'page.get_by_label("Password").fill("hunter 2&X")',
        'page.get_by_label("Again").fill("hunter 2&X")',
        'page.get_by_label("Old password").fill("other-one")',
        'page.get_by_role("button", name="Use hunter 2&X").click()',
        'page.goto("https://shop.test/?p=hunter+2%26X")',
        'expect(page.locator("p")).to_contain_text("It is hunter 2&X.")',
    )
    assert [hidden.secret for hidden in conversion.secrets] == ["BUY_PASSWORD", "BUY_PASSWORD_2"]
    assert "hunter" not in repr(conversion)
    assert '"/?p=" + quote_plus(visit.secret("BUY_PASSWORD"))' in conversion.text


def test_a_token_in_an_address_becomes_a_secret() -> None:
    conversion = convert('page.goto("https://shop.test/?keyword=printer&access_token=made%2Bup-42")')
    assert "made" not in repr(conversion)
    assert '"/?keyword=printer&access_token=" + visit.secret("BUY_TOKEN")' in conversion.text
    assert [hidden.locator for hidden in conversion.secrets] == ["the address, after `access_token=`"]


def test_only_urls_at_the_target_become_paths() -> None:
    urls = ("https://me:pw@shop.test/a?b=1#c", "https://shop.test.example/", "https://shop.test:8443/")
    text = convert(*(f"page.goto({url!r})" for url in urls), target="https://Shop.test:443/start").text
    assert '@journey("buy", target="https://shop.test")' in text
    assert [line.strip() for line in text.splitlines() if "goto" in line] == [
        'page.goto(visit.url("/a?b=1#c"))',
        f'page.goto("{urls[1]}")',
        f'page.goto("{urls[2]}")',
    ]


def test_steps_end_with_a_navigation_and_its_assertions() -> None:
    link = """page.get_by_role("link", name='Say "hi"\\n\\\\').first.click()"""
    conversion = convert(
        OPEN,
        'page.get_by_role("searchbox", name="Search").fill("mug")',
        'page.get_by_role("searchbox", name="Search").press("Enter")',
        'expect(page.locator("h1")).to_be_visible()',
        link,
        link,
        'page1.goto("https://shop.test/help")',
        "page1.close()",
    )
    assert conversion.steps == ("open /", "submit Search", 'click Say "hi" \\', 'click Say "hi" \\ (2)', "open /help")
    assert conversion.text.endswith('page1 = context.new_page()\n        page1.goto(visit.url("/help"))\n')


def test_options_of_the_context_are_kept_without_credentials() -> None:
    options = '**playwright.devices["Pixel 7"], locale="de-DE", http_credentials={"password": "hunter22"}'
    conversion = convert(f"context = browser.new_context({options})", OPEN)
    assert 'device="Pixel 7", context={"locale": "de-DE"})' in conversion.text
    assert "hunter22" not in repr(conversion)
    assert "`http_credentials` was left out" in conversion.notes[0]


@pytest.mark.parametrize(
    ("text", "code", "message"),
    [
        ("await page.goto('x');\n}", 2, "not a Python file"),
        ("print(1)", 2, "no recording"),
        (write_script(OPEN) * 2, 2, "several tests"),
        (write_script("page.close()"), 3, "nothing was recorded"),
    ],
)
def test_no_journey_is_saved_from_another_file(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], text: str, code: int, message: str
) -> None:
    (tmp_path / "script.py").write_text(text)
    assert run(["journeys", "record", "buy", "--from", f"{tmp_path}/script.py", "--dir", f"{tmp_path}/out"]) == code
    assert message in capsys.readouterr().err
    assert not list(tmp_path.glob("out/*"))


@pytest.mark.parametrize("name", ["log-in", "import", "re", "expect"])
def test_a_journey_is_saved_once(tmp_path: Path, name: str) -> None:
    (tmp_path / "script.py").write_text(write_script(OPEN))
    command = ["journeys", "record", name, "--from", f"{tmp_path}/script.py", "--dir", f"{tmp_path}/out"]
    assert run(command) == 0
    (saved,) = tmp_path.glob("out/*.py")
    assert list(load_catalog(saved.parent).checks) == [name]
    assert run(command) == 2
    saved.rename(saved.with_name("moved.py"))
    assert run(command) == 2


def test_a_file_that_appears_while_recording_is_kept(tmp_path: Path) -> None:
    (tmp_path / "buy.py").write_text("mine")
    assert save_journey(tmp_path / "buy.py", "new").read_text() == "new"
    assert (tmp_path / "buy.py").read_text() == "mine"


@pytest.mark.skipif(sys.platform != "linux", reason="other systems always have a display")
def test_without_a_display_it_names_the_other_way() -> None:
    with pytest.raises(SightlineError, match="needs a display") as raised:
        find_browser({})
    assert "--from FILE" in raised.value.help
