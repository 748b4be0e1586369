"""Keeps the texts of logs and rules from acting in the messages of Datadog and of chats."""

import re

_LOOK_ALIKES = str.maketrans({"@": "\uff20", "{": "\uff5b", "[": "\uff3b", "<": "\uff1c", "%": "\uff05"})
_CHAT_LOOK_ALIKES = str.maketrans({">": "\uff1e", "&": "\uff06"})
"""Apprise turns `!channel>` and `!channel&gt;` into Slack's `<!channel>`."""
_PERCENTAGE = re.compile(r"(?<=\d\s)\uff05")


def to_plain_text(text: str) -> str:
    """Return a text without mentions, template variables, Markdown's links and HTML, by full-width characters."""
    return text.translate(_LOOK_ALIKES)


def to_chat_text(text: str) -> str:
    """Return a plain text that also stays plain in Slack and Teams. Percentages keep their sign."""
    return _PERCENTAGE.sub("%", to_plain_text(text).translate(_CHAT_LOOK_ALIKES))
