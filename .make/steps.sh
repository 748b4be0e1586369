# Sourced by .ci/run: runs steps until one fails, and ends with the durations by file, the totals of their tests and one verdict.
SIGHTLINE_TEST_RESULTS=$(mktemp -d)
export SIGHTLINE_TEST_RESULTS
title=

# Usage: step TITLE MAKE-ARGUMENTS… A failure ends the run.
step() {
    title=$1
    shift
    printf '\n::: %s (%ss)\n' "$title" "$SECONDS"
    make --no-print-directory "$@" || exit 1
    title=
}

# The time of each test of the last run stays in the cache, which outlives the checkout.
keep_results() {
    local kept=${XDG_CACHE_HOME:-$HOME/.cache}/sightline/ci-results
    { mkdir -p "${kept%/*}" && rm -rf "$kept" && mv "$SIGHTLINE_TEST_RESULTS" "$kept"; } || rm -rf "$SIGHTLINE_TEST_RESULTS"
}

finish() {
    local code=$?
    printf '\n::: durations and totals (`make test-all` runs the deselected tests)\n'
    .venv/bin/python -m tests.support.totals "$SIGHTLINE_TEST_RESULTS" --by-file || code=1
    keep_results
    if [ "$code" -eq 0 ]; then
        echo "::: passed after ${SECONDS}s"
    else
        echo "::: FAILED after ${SECONDS}s: ${title:-the run did not finish}"
    fi
    exit "$code"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM
