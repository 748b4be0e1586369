"""Browser journeys in Python, with named steps that are timed and traced."""

from sightline_synthetics.journeys.model import Cause, Journey, StepResult, Verdict, Visit, journey

__all__ = ["Cause", "Journey", "StepResult", "Verdict", "Visit", "journey"]
