"""Finds the controls that users name."""

from __future__ import annotations

from sightline_compliance.frameworks import load_controls
from sightline_core.suggestions import suggestion


def select_controls(pattern: str) -> list[str]:
    """Return the control with an ID, or those that begin with what is before a final `*`."""
    if pattern.endswith("*"):
        return [name for name in load_controls() if name.startswith(pattern[:-1])]
    return [pattern] if pattern in load_controls() else []


def suggest_control(name: str) -> str:
    """Return the help for an unknown control."""
    number = name.rpartition(":")[2].strip().upper()
    same = [each.id for each in load_controls().values() if each.number in {number, f"A.{number}"}]
    otherwise = "write it like iso27001:A.8.13, ssdf:PS.2.1 or samm:I-SB-1-A"
    return f"did you mean `{same[0]}`?" if same else suggestion(name, load_controls(), otherwise)
