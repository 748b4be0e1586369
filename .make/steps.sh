# Sourced by .ci/run and .make/test-all: runs steps, and ends with the totals of their tests and one verdict.
SIGHTLINE_TEST_RESULTS=$(mktemp -d)
export SIGHTLINE_TEST_RESULTS
failed_steps=

# Usage: step TITLE MAKE-ARGUMENTS… A failure is remembered, and the next step still runs.
step() {
    local title=$1
    shift
    printf '\n::: %s (%ss)\n' "$title" "$SECONDS"
    make --no-print-directory "$@" || failed_steps="${failed_steps:+$failed_steps; }$title"
}

stop_if_failed() { [ -z "$failed_steps" ] || exit 1; }

finish() {
    local code=$?
    [ -z "$failed_steps" ] || code=1
    printf '\n::: totals (`make test-all` runs the deselected tests)\n'
    .venv/bin/python -m tests.support.totals "$SIGHTLINE_TEST_RESULTS" || code=1
    rm -rf "$SIGHTLINE_TEST_RESULTS"
    if [ "$code" -eq 0 ]; then
        echo "::: passed after ${SECONDS}s"
    else
        echo "::: FAILED after ${SECONDS}s: ${failed_steps:-the run did not finish}"
    fi
    exit "$code"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM
