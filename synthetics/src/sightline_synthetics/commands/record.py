"""`sightline journeys record`."""

import os
import shlex
import shutil
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.files import read_text
from sightline_core.http_client import is_http_url, without_credentials
from sightline_core.installation import require_extra
from sightline_synthetics import check_model
from sightline_synthetics.commands import options


@click.command()
@click.argument("name")
@click.option("--target", default="", metavar="URL", help="URL to start at. Default: SIGHTLINE_TARGET.")
@options.directory_option
@click.option("--device", default="", help="One of Playwright's devices, such as 'Pixel 7'.")
@click.option(
    "--from", "source", type=click.Path(path_type=Path), help="Convert this file of `playwright codegen` instead."
)
def record(name: str, target: str, directory: Path | None, device: str, source: Path | None) -> int:
    """Record a journey in a browser, and save it as NAME. Exit code 3 if nothing was recorded."""
    require_extra("browser", "playwright", what="a journey")
    if not check_model.NAME.fullmatch(name):
        raise SightlineError(f"invalid name of a journey `{name}`", help=check_model.NAME_HELP)
    if source is None and not (target := target or os.environ.get("SIGHTLINE_TARGET", "")):
        raise SightlineError("no target to record at", help="use --target URL, or --from FILE")
    if target and not is_http_url(target):
        raise SightlineError("invalid URL of the target", where=without_credentials(target), help="use https://HOST")
    text = read_text(source) if source else ""
    from sightline_synthetics.recorder import codegen, journey_file

    executable = "" if source else codegen.find_browser(os.environ)
    if device:
        codegen.check_device(device)
    save = partial(
        _save, path=journey_file.prepare_file(name, directory, os.environ), name=name, target=target, device=device
    )
    return save(text, source) if source else _record(target, executable, device, save)


def _record(target: str, executable: str, device: str, save: Callable[[str, Path], int]) -> int:
    from sightline_synthetics.recorder.codegen import run_recorder

    console = Console.detect()
    # Only its owner can read this directory: the script has the passwords as they were typed.
    script = Path(tempfile.mkdtemp(prefix="sightline-recording-")) / "recording.py"
    script.touch()
    console.note("Recording. Add assertions with the toolbar; to finish, close the browser or press Ctrl-C.")
    result = run_recorder(target, script, executable=executable, device=device, environ=os.environ)
    written = script.read_text(encoding="utf-8", errors="replace")
    if result.error and "page.goto(" not in written:
        shutil.rmtree(script.parent)
        raise SightlineError(
            "the recorder failed", why=result.error, help="check that the browser starts and the target answers"
        )
    try:
        code = save(written, script) if written else _report_nothing()
    except BaseException:
        console.warn(f"the recording is kept in {script}, with any passwords in it; convert it with --from")
        raise
    shutil.rmtree(script.parent)
    if result.error:
        console.warn(f"the recorder ended with an error: {result.error.splitlines()[0]}")
    return ExitCode.INTERRUPTED if result.interrupted else code


def _save(text: str, source: Path, *, path: Path, name: str, target: str, device: str) -> int:
    from sightline_synthetics.recorder.conversion import convert_script, use_double_quotes
    from sightline_synthetics.recorder.journey_file import save_journey

    console = Console.detect()
    conversion = convert_script(text, str(source), name=name, target=target, device=device)
    if conversion is None:
        return _report_nothing()
    saved = save_journey(path, conversion.text)
    console.out(f"Saved {saved}")
    for step in conversion.steps:
        console.out(f"  step    {step}")
    for hidden in conversion.secrets:
        console.out(f"  secret  {hidden.secret}: set it to what was typed into {use_double_quotes(hidden.locator)}")
    for note in conversion.notes:
        console.warn(note)
    console.note("Other typed values are in the file as they are: read it before you commit it.")
    console.note(f"Run it with: sightline journeys run {name} --dir {shlex.quote(str(saved.parent))}")
    return ExitCode.OK


def _report_nothing() -> int:
    Console.detect().warn("nothing was recorded")
    return ExitCode.NOTHING
