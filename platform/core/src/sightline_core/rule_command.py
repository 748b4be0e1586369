"""Explain the code of a finding."""

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode


@click.command("rule", help=__doc__)
@click.argument("codes", nargs=-1, metavar="CODE...")
@click.option("--all", "every", is_flag=True, help="Explain all codes.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
@click.help_option("-h", "--help")
def main(codes: tuple[str, ...], *, every: bool, as_json: bool) -> int:
    """Print the title, explanation and fix of codes."""
    from textwrap import fill

    from sightline_core.codes import find
    from sightline_core.diagnostics import page
    from sightline_core.json_output import dumps, envelope
    from sightline_core.origin import link_code
    from sightline_core.suggestions import did_you_mean

    if not codes and not every:
        raise click.UsageError("missing argument CODE, or --all")
    known = find() if every or len(codes) > 1 else find(codes[0].upper())
    unknown = [code for code in codes if code.upper() not in known]
    if unknown:
        near = did_you_mean(unknown[0].upper(), list(find()))
        raise click.UsageError(f"unknown code {unknown[0]}" + (f"; did you mean {near}?" if near else ""))
    chosen = list(known.values()) if every else [known[code.upper()] for code in codes]
    console = Console.detect()
    if as_json:
        rows = [
            {"code": code, "title": code.summary, "explanation": code.explanation, "fix": code.fix}
            | {"url": link_code(code, page(code))}
            for code in chosen
        ]
        console.out(dumps(envelope(rows)), end="")
    else:
        texts = [
            f"{code}: {code.summary}\n\n{fill(code.explanation, 80)}\n\n{fill(f'Fix: {code.fix}', 80)}"
            for code in chosen
        ]
        console.out_lines("\n\n".join(texts))
    return ExitCode.OK
