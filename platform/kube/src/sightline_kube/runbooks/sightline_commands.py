"""Checks `sightline` commands with the definitions of its own command line."""

from dataclasses import dataclass

import click

from sightline_core.cli import sightline
from sightline_core.errors import SightlineError
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_kube.runbooks.shell import HIDDEN

OWN = "sightline"
_HELP = frozenset({"-h", "--help", "--version"})


@dataclass(frozen=True, slots=True)
class Problem:
    """A mistake in a command."""

    message: str
    help: str


def wrong_call(words: tuple[str, ...]) -> Problem | None:
    """Return the error in the arguments of `sightline`; None if they are valid."""
    command: click.Command = sightline
    context = click.Context(command, info_name=OWN, **command.context_settings)
    rest = [*words]
    while isinstance(command, click.Group):
        if not rest:
            return Problem(f"`{context.command_path}` requires a sub-command", _listed(command, context))
        if rest[0] in _HELP or _unknown(rest[0]):
            return None
        if rest[0].startswith("-") and command.invoke_without_command:
            break
        name = rest.pop(0)
        if name.startswith("-"):
            return Problem(f"`{context.command_path}` has no option {name}", "add a sub-command")
        try:
            subcommand = command.get_command(context, name)
        except SightlineError as error:
            return Problem(error.message, error.help)
        if subcommand is None:
            near = did_you_mean(name, command.list_commands(context))
            hint = f"did you mean `{context.command_path} {near}`?" if near else _listed(command, context)
            return Problem(f"unknown sub-command `{context.command_path} {name}`", hint)
        command = subcommand
        context = click.Context(command, parent=context, info_name=name, **command.context_settings)
    return _wrong_arguments(command, context, rest)


def _wrong_arguments(command: click.Command, context: click.Context, words: list[str]) -> Problem | None:
    options = {
        name: param
        for param in command.get_params(context)
        if isinstance(param, click.Option)
        for name in (*param.opts, *param.secondary_opts)
    }
    given: set[str | None] = set()
    positional = 0
    queue = [*words]
    while queue:
        word = queue.pop(0)
        if word == "--":
            positional += len(queue)
            break
        if not word.startswith("-") or word == "-":
            positional += 1
            continue
        name, equals, value = word.partition("=")
        option = options.get(name)
        if option is None and command.context_settings.get("ignore_unknown_options"):
            # It passes them on to another program, as `slo sloth` does.
            return None
        if option is None:
            hint = suggestion(name, options, f"available: {', '.join(sorted(options))}")
            return Problem(f"`{context.command_path}` has no option {name}", hint)
        given.add(option.name)
        # An option such as `--wait [DURATION]` may stand alone.
        stands_alone = (option.metavar or "").startswith("[") and (not queue or queue[0].startswith("-"))
        if not (option.is_flag or option.count or stands_alone):
            if not equals and not queue:
                return Problem(f"the option {name} of `{context.command_path}` requires a value", "add a value")
            value = value if equals else queue.pop(0)
            if isinstance(option.type, click.Choice) and not _unknown(value) and value not in option.type.choices:
                return Problem(f"invalid value `{value}` of {name} in `{context.command_path}`", _choices(option.type))
    if _HELP & {*words}:
        return None
    return _missing(command, context, given, positional)


def _missing(command: click.Command, context: click.Context, given: set[str | None], positional: int) -> Problem | None:
    params = command.get_params(context)
    for param in params:
        if isinstance(param, click.Option) and param.required and param.name not in given:
            return Problem(f"`{context.command_path}` requires the option {param.opts[0]}", "add it")
    arguments = [param for param in params if isinstance(param, click.Argument)]
    least = sum(1 for argument in arguments if argument.required)
    many = any(argument.nargs == -1 for argument in arguments)
    if positional < least:
        return Problem(f"`{context.command_path}` requires {least} arguments, not {positional}", context.get_usage())
    if positional > len(arguments) and not many:
        return Problem(
            f"`{context.command_path}` takes {len(arguments)} arguments, not {positional}", context.get_usage()
        )
    return None


def _unknown(word: str) -> bool:
    return HIDDEN in word or "$" in word


def _listed(command: click.Group, context: click.Context) -> str:
    return f"available: {', '.join(command.list_commands(context))}"


def _choices(kind: click.Choice[str]) -> str:
    return f"use one of {', '.join(map(str, kind.choices))}"
