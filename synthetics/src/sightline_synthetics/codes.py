"""The codes of findings about journeys and their runs."""

from sightline_core.codes import Code

UNUSABLE = Code(
    "SYN001",
    "journey cannot be loaded",
    "The file cannot be imported, pytest cannot collect it or lacks a fixture, or a name is used twice. "
    "The journeys and probes of the other files still run.",
    fix="Fix the code at the marked place. If the file has no journeys, start its name with `_`.",
)
FAILED = Code(
    "SYN002",
    "the target failed",
    "The site answered with an error, refused the connection, showed wrong content or none, or was too slow. "
    "The run counts as bad in SLOs and monitors.",
    fix="Open the evidence and the trace of the run. If the site has changed on purpose, change the journey.",
)
BROKEN = Code(
    "SYN003",
    "the run is inconclusive",
    "The journey's own code is wrong (`script_error`), or the runner could not work (`runner_fault`). "
    "The run counts as neither good nor bad.",
    fix="Fix the journey at the marked place, or give the runner more CPU and memory.",
)
FLAKY = Code(
    "SYN004",
    "the run passed only in its second try",
    "The first try failed without an error answer from the target, and a fresh browser passed. The run counts as good.",
    fix="Open the evidence of the first try. Usually the journey does not wait for something with `expect`.",
)
LEFT_OUT = Code(
    "SYN005",
    "test is left out",
    "pytest has found a test that does not run as a journey, so that nothing is monitored by it.",
    fix="Remove the reason that the message names. To run a test without Playwright, mark it `@pytest.mark.journey`.",
)
COLLECTED = Code(
    "SYN006",
    "tests run as journeys without a marker",
    "Tests in classes and subdirectories, and those with parameters or more fixtures, are journeys like any other: "
    "`serve` runs them every minute, and they get monitors. Releases that did not use pytest left them out.",
    fix="Mark a test, class or file `journey` if it is safe to repeat against the target, else `no_journey`.",
)
