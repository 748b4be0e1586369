name: slo
# Validates SLOs and comments on the pull request; datadog.yml pushes from main.
# No keys are needed, because the changes are found by compiling both revisions.
# A fork's token is read-only, so its plan is only in the job's summary.
on:
  pull_request:
    paths: ["slo/**", "dashboards/**", "platform/core/**", "platform/datadog/**", "requirements.lock", ".github/workflows/slo.yml"]
permissions: {}
concurrency:
  group: slo-${{ github.ref }}
jobs:
  compile:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - run: make --no-print-directory .venv/.installed
      - run: .venv/bin/sightline slo validate slo/specs
      - run: .venv/bin/sightline slo compile slo/specs > slo.json
      - run: .venv/bin/sightline dashboards compile > dashboards.json
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: compiled
          path: |
            slo.json
            dashboards.json
  comment:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - run: make --no-print-directory .venv/.installed
      # If the repository has a history of the SLIs, the comment also shows which alerts would have paged.
      - if: hashFiles('slo/history.parquet') != ''
        run: .venv/bin/sightline slo backtest slo/specs --history slo/history.parquet --against "origin/$BASE" --json > backtest.json
        env:
          BASE: ${{ github.base_ref }}
      - run: |
          test ! -s backtest.json || set -- --backtest backtest.json
          .venv/bin/sightline slo comment slo/specs --against "origin/$BASE" "$@" > comment.md
          cat comment.md >> "$GITHUB_STEP_SUMMARY"
        env:
          BASE: ${{ github.base_ref }}
      - if: github.event.pull_request.head.repo.full_name == github.repository
        run: .venv/bin/sightline datadog comment comment.md --pull-request "$NUMBER"
        env:
          GITHUB_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
