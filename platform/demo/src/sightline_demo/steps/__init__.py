"""The steps of the demo. Each has a title and a function `run`, which prints progress and returns a `StepResult`."""
