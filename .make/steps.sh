# Sourced by .ci/run: runs steps, and ends with the durations by file, the totals of their tests and one verdict.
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

# As `step`, on the CPU time that the following steps leave unused. `wait_for_step` prints its output.
background_step() {
    background_title=$1
    shift
    nice -n 19 make --no-print-directory --keep-going "$@" >"$SIGHTLINE_TEST_RESULTS/background.log" 2>&1 &
    background_pid=$!
}

wait_for_step() {
    printf '\n::: %s (%ss)\n' "$background_title" "$SECONDS"
    wait "$background_pid" || failed_steps="${failed_steps:+$failed_steps; }$background_title"
    background_pid=
    cat "$SIGHTLINE_TEST_RESULTS/background.log"
}

stop_if_failed() { [ -z "$failed_steps" ] || exit 1; }

# The time of each test of the last run stays in the cache, which outlives the checkout.
keep_results() {
    local kept=${XDG_CACHE_HOME:-$HOME/.cache}/sightline/ci-results
    { mkdir -p "${kept%/*}" && rm -rf "$kept" && mv "$SIGHTLINE_TEST_RESULTS" "$kept"; } || rm -rf "$SIGHTLINE_TEST_RESULTS"
}

finish() {
    local code=$?
    [ -z "${background_pid:-}" ] || kill "$background_pid" 2>/dev/null || true
    [ -z "$failed_steps" ] || code=1
    printf '\n::: durations and totals (`make test-all` runs the deselected tests)\n'
    .venv/bin/python -m tests.support.totals "$SIGHTLINE_TEST_RESULTS" --by-file || code=1
    keep_results
    if [ "$code" -eq 0 ]; then
        echo "::: passed after ${SECONDS}s"
    else
        echo "::: FAILED after ${SECONDS}s: ${failed_steps:-the run did not finish}"
    fi
    exit "$code"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM
