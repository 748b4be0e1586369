"""The options of `watch --kafka`."""

import re
from collections.abc import Callable
from typing import Any

import click
from click.core import ParameterSource

from sightline_core.installation import require_extra
from sightline_core.option_types import DurationOption
from sightline_secops.kafka.options import KafkaOptions, parse_properties, parse_scopes

_OPTIONS: dict[str, dict[str, Any]] = {
    "kafka": {"metavar": "HOST:PORT,...", "help": "Read topics from these brokers, as one of any number of workers."},
    "kafka_config": {"type": click.File(encoding="utf-8-sig", errors="replace"), "help": "Properties of librdkafka."},
    "kafka_group": {"default": "sightline-secops", "metavar": "NAME", "help": "The workers' consumer group."},
    "kafka_idle": {"default": "30s", "type": DurationOption(1), "help": "How long to wait for a quiet partition."},
    "scope": {
        "multiple": True,
        "metavar": "NAME=MEMBER,...",
        "help": "Score these apart: ACCOUNT, CLUSTER, ACCOUNT/CLUSTER, topic:TOPIC, or * for the rest. Repeatable.",
    },
}


def kafka_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the options that `take_kafka_options` reads."""
    for name, settings in reversed(_OPTIONS.items()):
        command = click.option(f"--{name.replace('_', '-')}", show_default=True, **settings)(command)
    return command


def take_kafka_options(given: dict[str, Any], warn: Callable[[str], None]) -> KafkaOptions | None:
    """Remove them from `given`, and check them against the command's others. Return None without `--kafka`."""
    brokers, config, group, idle_s, scopes = map(given.pop, _OPTIONS)
    context = click.get_current_context()
    if brokers is None:
        for name in _OPTIONS:
            if context.get_parameter_source(name) is ParameterSource.COMMANDLINE:
                raise click.UsageError(f"--{name.replace('_', '-')} needs --kafka")
        return None
    topics = context.params["inputs"]
    if context.params["rules"]:
        raise click.UsageError("--sigma does not work with --kafka; use `sigma convert`, or a `watch` on files")
    if not re.fullmatch(r"([\w.:\[\]-]+,)+", f"{brokers},"):
        raise click.UsageError("--kafka takes HOST:PORT,...; put the protocol and credentials into --kafka-config")
    if not re.fullmatch(r"\w[\w.-]{0,99}", group, re.ASCII):
        raise click.UsageError("--kafka-group takes up to 100 letters, digits, dots, dashes and underscores")
    for name in (*topics, *filter(None, context.params["clusters"])):
        if name not in topics or not re.fullmatch(r"\w[\w.-]*", name):
            raise click.UsageError(
                f"with --kafka, inputs are topics, and --cluster names one of them; {name!r} is none"
            )
    members = parse_scopes(scopes, topics)
    properties, ignored = parse_properties(config.read(), config.name) if config else ({}, [])
    if ignored:
        warn(f"{config.name}: ignored, as the worker sets them: {', '.join(ignored)}")
    require_extra("kafka", "quixstreams", what="--kafka")
    return KafkaOptions(brokers, group, members, idle_s, properties)
