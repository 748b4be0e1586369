"""The Datadog monitors for what a detector sends, as documents for `sightline datadog plan`."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from sightline_core.outputs import shell
from sightline_core.outputs.plain_text import to_plain_text
from sightline_datadog.monitors import build_monitor
from sightline_secops.runtime.health import DROPPED, REJECTED, RUNNING, SERVICE, SILENCE
from sightline_secops.runtime.limits import ORDINARY, name_option


def render_monitors(
    env: str, handles: Sequence[str], silence_s: float, folder: Path, *, by_scope: bool = False
) -> dict[str, str]:
    """Return the files by name.

    Args:
        env: The tag `env` of the detector, as Datadog stores it.
        handles: Who is notified, such as `@slack-security`.
        silence_s: How old the newest event of a source may be.
        folder: The detector's state folder.
        by_scope: Whether each scope of `watch --kafka` can be silent on its own.
    """
    explain = to_plain_text(shell.command("sightline", "secops", "explain", "--state", folder))
    tags = [f"env:{env}", f"service:{SERVICE}"]
    scope = ",".join(tags)
    unusual = ",".join(f"!limit:{name_option(limit)}" for limit in ORDINARY)

    def count_logs(search: str, by: str = "") -> str:
        group = f'.by("{by}")' if by else ""
        return f'logs("{" ".join(tags)} {search}").index("*").rollup("count"){group}.last("1h") > 0'

    def build(name: str, priority: int, query: str, message: str, **options: Any) -> dict[str, Any]:
        # Inside the condition, so that nobody is notified when the monitor recovers by the passing of time.
        message = "\n\n".join(filter(None, ["{{#is_alert}}", message, " ".join(handles), "{{/is_alert}}"]))
        options = {"require_full_window": False, **options}
        return build_monitor(f"Security ({env}): {name}", query, message, tags=tags, priority=priority, options=options)

    # Of a log's texts only the message is quoted: it is the one that cannot mention anybody.
    # A path with dots needs brackets: https://docs.datadoghq.com/monitors/notify/variables/
    monitors = {
        "incident": build(
            "an incident was raised",
            2,
            count_logs("@notify:true @incident.status:raised -@grave:*", "@incident.id"),
            "{{log.attributes.[incident.severity]}} {{log.message}}\n\n"
            "The detector raised an incident. Its log has the reasons and the next step; so has "
            f"`{explain} {{{{[@incident.id].name}}}}`.",
            enable_logs_sample=True,
        ),
        "grave": build(
            "a grave action was seen",
            1,
            count_logs("@notify:true @grave:*", "@incident.id,@grave"),
            "{{log.attributes.[incident.severity]}} {{log.message}}\n\n"
            "The incident has the grave action {{[@grave].name}}, which notifies whatever the budget. Its log has the "
            f"next step; so has `{explain} {{{{[@incident.id].name}}}}`.",
            enable_logs_sample=True,
        ),
        "sigma": build(
            "a Sigma rule matched",
            2,
            count_logs("@notify:true @sigma.level:(high OR critical)", "@sigma.id"),
            "{{log.attributes.[sigma.level]}} {{log.message}}\n\n"
            f"A Sigma rule of the level high or critical matched. Run `{explain} {{{{[@sigma.id].name}}}}`.",
            enable_logs_sample=True,
        ),
        "budget": build(
            "the budget of incidents is exceeded",
            4,
            count_logs("@incident.status:over-budget"),
            f"Incidents did not notify, because the day's budget did not allow it. `{explain}` lists "
            "them. Give feedback on what is expected, or raise --budget.",
        ),
        "detector-silent": build(
            "the detector is silent",
            2,
            f"max(last_10m):max:{RUNNING}{{{scope}}}{' by {scope}' if by_scope else ''} < 1",
            "`sightline secops watch` has stopped, hangs or cannot reach Datadog, so attacks notify nobody. "
            "Read its output, and start it again: it continues where it stopped.",
            on_missing_data="show_and_notify_no_data",
        ),
        "source-silent": build(
            "a log is silent",
            3,
            f"min(last_5m):max:{SILENCE}{{{scope}}} by {{log{',scope' if by_scope else ''}}} > {round(silence_s)}",
            "The newest event of {{log.name}} is {{value}} seconds old. Check that logging was not switched off, "
            "and that the detector may still read the log.",
        ),
        "rejected": build(
            "lines of the logs are rejected",
            4,
            f"sum(last_1h):sum:{REJECTED}{{{scope}}}.as_count() > 0",
            "{{value}} lines were not examined. `rejected.jsonl` in the state folder has their places and the reasons.",
        ),
        "limit": build(
            "a limit is reached",
            3,
            f"sum(last_1h):sum:{DROPPED}{{{scope},{unusual}}} by {{limit}}.as_count() > 0",
            "The detector has dropped data, so incidents can be missing or false. Raise `--{{limit.name}}`.",
        ),
    }
    silent = monitors["detector-silent"]
    silent["message"] = silent["message"].replace("is_alert", "is_no_data")
    return {f"monitor.secops-{key}.json": json.dumps(body, indent=2) + "\n" for key, body in monitors.items()}
